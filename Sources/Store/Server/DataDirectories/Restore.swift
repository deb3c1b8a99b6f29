import Backends
import Basics
import MVCC
import Platform
import ReplicaCore
import Storage
import V2

/// Makes one member of a new cluster from a backup.
///
/// The database is written as etcd's, because both stores start on that.
package struct Restore: Sendable {
    package var name = "default"
    /// `NAME.etcd` when it is empty.
    package var dataDirectory = ""
    /// With the rest when it is empty.
    package var walDirectory = ""
    package var initialCluster = "default=http://localhost:2380"
    package var clusterToken = "etcd-cluster"
    package var peerURLs = "http://localhost:2380"
    package var checksHash = true
    /// Whether the backup's alarms are left out; etcd's restore keeps them.
    package var disarmsAlarms = false
    /// By how much the revision is raised, and then called compacted; 0 leaves both.
    ///
    /// The index of a v2 store rises by as much.
    package var revisionBump: UInt64 = 0

    package struct Outcome: Hashable, Sendable {
        package let dataDirectory: String
        package let memberID: UInt64
        package let clusterID: UInt64
    }

    package init() {}

    /// Writes the member's files, with only the v2 store in memory.
    ///
    /// When it throws, nothing of them is left.
    package func run(from path: String, progress: ProgressReport = { _ in }) throws -> Outcome {
        let urls = try MemberURL.list(self.peerURLs).get()
        let cluster = try InitialCluster(parsing: self.initialCluster)
        try cluster.check(self.name, advertising: urls)
        let (derived, members) = cluster.identified(self.name, token: self.clusterToken)
        var metadata = derived
        let data = self.dataDirectory.isEmpty ? "\(self.name).etcd" : self.dataDirectory
        let site = try RestoreSite(data, wal: self.walDirectory.isEmpty ? nil : self.walDirectory)

        let backup = try Backup(path)
        guard backup.hasHash || !self.checksHash else {
            throw DataError(
                "snapshot missing hash but --skip-hash-check=false: \(path) was truncated, "
                    + "or copied from a data directory"
            )
        }
        func checkHash() throws {
            if self.checksHash { try backup.checkHash { try progress($0 / 5) } }
        }
        // All slow steps come after the site is marked: a kill during one leaves no empty directory.
        // If it is marked already, a damaged backup must not displace the interrupted run's files.
        let wasMarked = site.isMarked
        if wasMarked { try checkHash() }
        try site.build { directory in
            if !wasMarked { try checkHash() }
            var (rows, v2) = (backup.rows, try backup.v2Store())
            if self.revisionBump > 0 {
                _ = try RevisionBump.apply(self.revisionBump, to: &rows)
                if let index = v2?.index { v2?.renumber(to: index &+ self.revisionBump) }
            }
            if self.disarmsAlarms {
                var alarms: [[UInt8]] = []
                try rows.walk(Bucket.alarm.bytes) { key, _ in alarms.append(key.array) }
                for key in alarms { rows.delete(.alarm, key.span) }
            }
            metadata.clusterID =
                Self.distinctClusterID(of: members.map(\.id), &rows, v2) ?? derived.clusterID
            var steps: [DiskStep] = []
            try ReplicaLog.restore(metadata, members: members, rows: &rows, v2: v2, into: &steps)
            try rows.write(to: directory.databasePath) { try progress((1 + 4 * $0) / 5) }
            // They end by syncing the directory that the database is in.
            try FileDisk(directory).perform(steps)
        }
        return Outcome(
            dataDirectory: data,
            memberID: metadata.nodeID,
            clusterID: metadata.clusterID
        )
    }

    /// A cluster ID that depends on the restored revision, if the members keep the IDs of the backup
    /// or it has a v2 store.
    ///
    /// With etcd's ID, a member that kept its old log or got another backup would join and serve other data.
    /// So would one that was restored by a tool that omits the v2 store.
    private static func distinctClusterID(
        of members: [UInt64],
        _ rows: inout DatabaseRows,
        _ v2: V2Store?
    ) -> UInt64? {
        let keepsID = members.contains { id in
            let key = Array(String(id, radix: 16).utf8)
            return rows.read(.members, key.span) { _ in }
        }
        guard keepsID || v2 != nil, members.count > 1 else { return nil }
        let revision = UInt64(clamping: RevisionBump.latest(in: &rows))
        return Identity.cluster(members + [revision] + (v2.map { [$0.index] } ?? []))
    }
}
