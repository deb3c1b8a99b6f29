import EtcdAPI
import MVCC
import ReplicaCore
import V2

extension Backup {
    /// The state of a cluster that a backup records, without any key.
    package struct Inspection: Hashable, Sendable {
        package let bytes: Int
        /// The size of the database without its free pages.
        package let bytesInUse: Int
        /// The names of the raised alarms, such as `NOSPACE`.
        package let alarms: [String]
        /// The number of member records.
        package let members: Int
        /// The records that call a voter a learner.
        package private(set) var falseLearners = 0
        /// The records of members that Raft does not know.
        package private(set) var unknownMembers = 0
        package let revision: Int64
        /// The revision of the last compaction; 0 if there was none.
        package let compactRevision: Int64
        /// The approximate size of the v2 store; 0 if it has no keys, users or roles.
        package let v2Bytes: Int

        fileprivate init(_ rows: DatabaseRows, _ v2: V2Store?) throws {
            let cluster = try ClusterModel(rows: rows)
            self.bytes = rows.bytes
            self.bytesInUse = min(rows.bytes, try rows.defragmentedBytes())
            self.alarms = cluster.alarmNames
            self.members = cluster.members.count
            self.v2Bytes = v2.map { $0.hasContent ? $0.bytes : 0 } ?? 0
            var store = rows
            self.revision = RevisionBump.latest(in: &store)
            self.compactRevision = RevisionBump.compacted(in: &store)
            let (voters, learners) = MemberRows.configuration(rows)
            // etcd 3.4 records no configuration, and a restore can leave that of the former cluster.
            guard !voters.isEmpty, voters.allSatisfy({ cluster.member($0) != nil }) else { return }
            self.falseLearners = cluster.learners.count { voters.contains($0.id) }
            self.unknownMembers = cluster.members.count { !(voters + learners).contains($0.id) }
        }
    }

    package func inspect() throws -> Inspection {
        if self.hasHash { try self.checkHash() }
        return try Inspection(self.rows, self.v2Store())
    }

    /// The names of the raised alarms, without reading the keys.
    package func alarms() throws -> [String] { try ClusterModel(rows: self.rows).alarmNames }
}

extension ClusterModel {
    fileprivate var alarmNames: [String] {
        Set(self.alarms.map { $0.type == .noSpace ? "NOSPACE" : "CORRUPT" }).sorted()
    }
}
