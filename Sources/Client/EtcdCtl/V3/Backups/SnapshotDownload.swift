import DataDirectories
import EtcdAPI
import EtcdClient
import GRPCTransport
import Platform
import StorePlatform

/// The transfer of a member's snapshot into a file.
enum SnapshotDownload {
    static let hashBytes = 32

    static func limit(of invocation: Invocation) -> Duration? {
        invocation.isGiven(.commandTimeout) ? invocation.duration(.commandTimeout) : nil
    }

    /// Returns the version of the stored form, which members tell from 3.6 on.
    static func run(
        from client: EtcdClient,
        into file: borrowing PendingFile,
        onBytes: (Int) -> Void = { _ in }
    ) async throws -> String {
        let progress = ProgressLine("fetching the snapshot")
        defer { progress.end() }
        let digest = Digest(.sha256)
        var (version, size, tail) = ("", 0, [UInt8]())
        // A stream is not tried again elsewhere; this moves on to a member that has a leader.
        if client.endpoints.count > 1 { _ = try await client.status() }
        var pieces = try await client.snapshot().makeAsyncIterator()
        do {
            while let piece = try await pieces.next() {
                try file.write(piece.blob)
                size += piece.blob.count
                onBytes(piece.blob.count)
                progress.show(size, of: UInt128(size) + UInt128(piece.remainingBytes))
                if version.isEmpty { version = piece.version }
                tail += piece.blob
                tail.dropLast(self.hashBytes).withUnsafeBytes(digest.update)
                tail = tail.suffix(self.hashBytes)
            }
        } catch let error as EtcdClientError where size > 0 && error.code == .unavailable {
            throw Failure(interruptedBy: error)
        }
        guard tail == digest.finish() else {
            throw Failure(
                "the \(size) bytes received do not end with their SHA-256 checksum",
                .interrupted
            )
        }
        return version
    }

    /// Warns if the cluster has v2 keys or users and the file has none, as when etcd sent it.
    static func checkV2Keys(
        in path: String,
        areKnown: Bool = false,
        _ invocation: Invocation,
        _ connection: Connection
    ) async {
        guard (try? Backup(path))?.hasV2Store == false else { return }
        if !areKnown, await !V2Glance(invocation, connection).hasData { return }
        Console.note(
            """
            Warning: this member's snapshots omit its v2 keys; back up a member that runs a \
            current ternd, or copy the data directory with `\(invocation.program) backup`
            """
        )
    }
}
