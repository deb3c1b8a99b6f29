import Backends
import Glibc
import NIOCore
import PeerTransport
import Platform

/// A database that a peer sends, written to the name under which it does not count yet, and then built
/// anew beside the member's own.
///
/// Two attempts at one snapshot may overlap: a leader that was cut off is not known to be gone when
/// its successor sends. Each writes a file of its own, and the name is the later one's.
final class SnapshotInlet: SnapshotSink {
    private let path: String
    private let directory: String
    private let thread: WorkThread
    private let loop: any EventLoop
    private let building: @Sendable () throws -> LMDBBuild
    private let built: (LMDBBuild) -> Void
    private let aborted: () -> Void
    private let descriptor: Int32
    private var isOpen = true

    /// Makes the file, in place of an earlier attempt's.
    ///
    /// - Parameters:
    ///   - path: The file.
    ///   - directory: Where it is.
    ///   - thread: Where everything that may take long is done.
    ///   - loop: Where everything else is.
    ///   - building: Builds a database of the whole file, or says why none can be made of it.
    ///   - built: Takes what was built, before the sender hears that it has arrived.
    ///   - aborted: Called instead of `built` if the attempt fails.
    /// - Throws: When the file cannot be made.
    init(
        path: String,
        directory: String,
        on thread: WorkThread,
        loop: any EventLoop,
        building: @escaping @Sendable () throws -> LMDBBuild,
        built: @escaping (LMDBBuild) -> Void,
        aborted: @escaping () -> Void
    ) throws(PlatformError) {
        self.path = path
        self.directory = directory
        self.thread = thread
        self.loop = loop
        self.building = building
        self.built = built
        self.aborted = aborted
        unlink(path)
        self.descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard self.descriptor >= 0 else { throw PlatformError("creating", path) }
    }

    func write(_ bytes: ByteBuffer) -> EventLoopFuture<Void> {
        let descriptor = self.descriptor
        let path = self.path
        return self.work {
            try Files.write(Array(bytes.readableBytesView), to: descriptor, path: path)
        }
    }

    func finish() -> EventLoopFuture<Void> {
        let descriptor = self.descriptor
        let path = self.path
        let directory = self.directory
        let building = self.building
        return self.work {
            guard fsync(descriptor) == 0 else { throw PlatformError("syncing", path) }
            try Files.syncDirectory(directory)
            return try building()
        }.assumeIsolated().flatMapThrowing { build in
            // On the loop, where a later attempt would take the name, or this one be given up.
            guard self.isOpen, Self.hasName(descriptor) else {
                throw PlatformError("receiving", path, reason: "superseded by another attempt")
            }
            self.close()
            self.built(build)
        }.nonisolated()
    }

    func abort() {
        guard self.isOpen else { return }
        if Self.hasName(self.descriptor) { unlink(self.path) }
        self.close()
        self.aborted()
    }

    private func close() {
        self.isOpen = false
        let descriptor = self.descriptor
        // Giving back the room of a large file takes a while.
        self.thread.run { Files.close(descriptor) }
    }

    private static func hasName(_ descriptor: Int32) -> Bool {
        var status = stat()
        return fstat(descriptor, &status) == 0 && status.st_nlink > 0
    }

    private func work<Value: Sendable>(
        _ body: @escaping @Sendable () throws -> Value
    ) -> EventLoopFuture<Value> {
        let promise = self.loop.makePromise(of: Value.self)
        self.thread.run { promise.completeWith(Result { try body() }) }
        return promise.futureResult
    }
}
