import EtcdClient
import Platform

extension Command {
    static let snapshot = Command(
        name: "snapshot",
        summary: "Save, inspect and restore snapshots",
        example: "snapshot save backup.db",
        commands: [
            .snapshotRestore(in: "snapshot"), .snapshotRotate, SnapshotSaving.command,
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
        example: "snapshot save backup.db",
        savesBackup: true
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
        let limit = SnapshotDownload.limit(of: invocation) ?? .year
        let version = try await Failure.with(.interrupted) {
            try await Interruption.cancelling {
                try await within(limit, status: .interrupted) {
                    try await save(from: connection.client(), to: path)
                }
            }
        }
        Console.print("Snapshot saved at \(path)")
        if !version.isEmpty { Console.print("Server version \(version)") }
        await SnapshotDownload.checkV2Keys(in: path, invocation, connection)
    }

    private static func save(from client: EtcdClient, to path: String) async throws -> String {
        guard let target = try OutputFile.replaceablePath(path) else {
            throw PlatformError("creating", path, reason: "it is not a regular file")
        }
        let file = try PendingFile(target)
        let version = try await SnapshotDownload.run(from: client, into: file)
        try file.commit()
        return version
    }
}
