import Launchers
import ClusterModel
import Clusters
import Platform

/// The `ternctl` program, which restores and converts data directories for both stores.
enum Ternctl {
    static func path() throws -> String {
        guard let found = StoreBinary.ternctl else {
            throw ControlError(
                "ternctl is neither beside tern nor in PATH; install it in the same directory as tern"
            )
        }
        return found
    }

    /// The JSON that describes a snapshot.
    static func inspect(_ snapshot: String) async throws -> String {
        try await LocalFiles().run(
            Self.path(),
            ["util", "snapshot", "inspect", snapshot, "--write-out", "json"]
        )
    }

    /// Restores a snapshot into a member's data directory and, if there is a second one, its WAL directory.
    static func restore(
        _ arguments: [String],
        as member: ResolvedMember,
        of cluster: ResolvedCluster,
        into directories: [String]
    ) async throws {
        var cluster = cluster
        for index in cluster.members.indices { cluster.members[index].isUnlisted = nil }
        var words = ["snapshot", "restore"] + arguments
        words += [
            "--initial-cluster", cluster.initialCluster, "--name", member.name,
            "--initial-advertise-peer-urls", "\(member.advertisePeerURL)",
        ]
        words += zip(["--data-dir", "--wal-dir"], directories).flatMap { [$0, $1] }
        _ = try await LocalFiles().run(Self.path(), words)
    }
}
