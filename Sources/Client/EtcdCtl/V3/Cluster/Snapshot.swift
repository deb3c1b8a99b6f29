import EtcdAPI
import EtcdClient
import Platform
import StorePlatform

extension Command {
    static let snapshot = Command(
        name: "snapshot",
        summary: "Save, inspect and restore snapshots",
        example: "snapshot save backup.db",
        commands: [
            .snapshotRestore(in: "snapshot"), SnapshotSaving.command,
            .snapshotStatus(in: "snapshot"),
        ]
    )
}

private enum SnapshotSaving {
    static let command = Command(
        name: "save",
        abbreviation: "s",
        operands: "FILE",
        summary: "Save a snapshot of a member's backend to a file",
        details: """
            The file is renamed into place after it is complete, verified and synced. There \
            is no timeout unless --command-timeout is set.
            """,
        example: "snapshot save backup.db"
    ) { invocation in
        let path = try invocation.one("snapshot save expects one argument <filename>")
        let connection = try Connection(invocation)
        // All members of a lab's cluster are named without the user's doing.
        guard connection.endpoints.count == 1 || connection.endpoints == Invocation.labEndpoints
        else {
            let all = connection.endpoints.joined(separator: " ")
            throw Failure(
                "snapshot must be requested to one selected node, not multiple [\(all)]",
                .interrupted
            )
        }
        let limit =
            invocation.isGiven(.commandTimeout) ? invocation.duration(.commandTimeout) : .year
        let version = try await Failure.with(.interrupted) {
            try await Interruption.cancelling {
                try await within(limit, status: .interrupted) {
                    try await save(from: connection.client(), to: path)
                }
            }
        }
        Console.print("Snapshot saved at \(path)")
        if !version.isEmpty { Console.print("Server version \(version)") }
        if await V2Glance(invocation, connection).hasKeys {
            Console.note(
                """
                Warning: snapshots do not include v2 keys; `\(invocation.program) backup` \
                copies them
                """
            )
        }
    }

    private static let hashBytes = 32

    /// Returns the version of the stored form, which members tell from 3.6 on.
    private static func save(from client: EtcdClient, to path: String) async throws -> String {
        guard let target = try OutputFile.replaceablePath(path) else {
            throw PlatformError("creating", path, reason: "it is not a regular file")
        }
        let file = try PendingFile(target)
        let progress = ProgressLine("fetching the snapshot")
        defer { progress.end() }
        let digest = Digest(.sha256)
        var (version, size, tail) = ("", 0, [UInt8]())
        // A stream is not tried again elsewhere; this moves on to a member that has a leader.
        if client.endpoints.count > 1 { _ = try await client.status() }
        var pieces = try await client.snapshot().makeAsyncIterator()
        while let piece = try await pieces.next() {
            try file.write(piece.blob)
            size += piece.blob.count
            progress.show(size, of: UInt128(size) + UInt128(piece.remainingBytes))
            if version.isEmpty { version = piece.version }
            tail += piece.blob
            tail.dropLast(self.hashBytes).withUnsafeBytes(digest.update)
            tail = tail.suffix(self.hashBytes)
        }
        guard tail == digest.finish() else {
            throw Failure(
                "the \(size) bytes received do not end with their SHA-256 checksum",
                .interrupted
            )
        }
        try file.commit()
        return version
    }
}
