import Backends
import Glibc
import NIOCore
import PeerTransport
import Platform

/// A database that a peer sends, built beside the member's own and then given the name under which a
/// start finds it.
///
/// Two attempts at one snapshot may overlap: a leader that was cut off is not known to be gone when
/// its successor sends. Each writes a file of its own, and the name is the later one's.
final class SnapshotInlet: SnapshotSink {
    private let path: String
    private let directory: String
    private let thread: WorkThread
    private let loop: any EventLoop
    private let checking: @Sendable (LMDBBuild) throws -> Void
    private let built: (LMDBBuild, _ receivedBytes: Int) -> Void
    private let aborted: () -> Void
    private let descriptor: Int32
    private let body: SnapshotBody
    /// The build, once it has taken the name from the file of `descriptor`.
    private var named: LMDBBuild?
    private var receivedBytes = 0
    private var isOpen = true

    /// Makes the file, in place of an earlier attempt's.
    ///
    /// - Parameters:
    ///   - database: The file.
    ///   - directory: Where it is.
    ///   - thread: Where everything that may take long is done.
    ///   - loop: Where everything else is.
    ///   - checking: Throws if the member could not go on with what was built.
    ///   - built: Takes what was built, before the sender hears that it has arrived.
    ///   - aborted: Called instead of `built` if the attempt fails.
    /// - Throws: When the file cannot be made.
    init(
        _ database: ReceivedDatabase,
        directory: String,
        on thread: WorkThread,
        loop: any EventLoop,
        checking: @escaping @Sendable (LMDBBuild) throws -> Void,
        built: @escaping (LMDBBuild, _ receivedBytes: Int) -> Void,
        aborted: @escaping () -> Void
    ) throws(PlatformError) {
        let path = database.path
        self.path = path
        self.directory = directory
        self.thread = thread
        self.loop = loop
        self.checking = checking
        self.built = built
        self.aborted = aborted
        unlink(path)
        self.descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard self.descriptor >= 0 else { throw PlatformError("creating", path) }
        self.body = SnapshotBody(database, self.descriptor)
    }

    func write(_ bytes: ByteBuffer) -> EventLoopFuture<Void> {
        self.receivedBytes += bytes.readableBytes
        return self.work { [body = self.body] in try body.write(bytes) }
    }

    func finish() -> EventLoopFuture<Void> {
        self.work { [body = self.body, checking = self.checking] in
            let build = try body.finish()
            try checking(build)
            return build
        }.assumeIsolated().flatMapThrowing { (build: LMDBBuild) in
            try self.checkName()
            try build.move(to: self.path)
            self.named = build
        }.flatMap {
            self.work { [directory = self.directory] in try Files.syncDirectory(directory) }
        }.flatMapThrowing {
            try self.checkName()
            if let build = self.named { self.built(build, self.receivedBytes) }
            self.close()
        }.nonisolated()
    }

    func abort() {
        guard self.isOpen else { return }
        if self.hasName { unlink(self.path) }
        self.close()
        self.aborted()
    }

    private func close() {
        self.isOpen = false
        // Giving back the room of a large file takes a while.
        self.thread.run { [body = self.body, build = self.named.take()] in
            withExtendedLifetime(build) { body.close() }
        }
    }

    /// On the loop, where a later attempt would take the name, or this one be given up.
    private func checkName() throws(PlatformError) {
        guard self.isOpen, self.hasName else {
            throw PlatformError("receiving", self.path, reason: "superseded by another attempt")
        }
    }

    private var hasName: Bool {
        if let build = self.named { return !build.isUnlinked }
        var status = stat()
        return fstat(self.descriptor, &status) == 0 && status.st_nlink > 0
    }

    private func work<Value: Sendable>(
        _ body: @escaping @Sendable () throws -> Value
    ) -> EventLoopFuture<Value> {
        let promise = self.loop.makePromise(of: Value.self)
        self.thread.run { promise.completeWith(Result { try body() }) }
        return promise.futureResult
    }
}
