package import Launchers
package import ClusterModel
package import Faults
package import Platform

package struct ClusterStatus: Codable, Hashable, Sendable {
    package var name: String
    package var directory: String
    /// The members' store; in a mixed cluster, the default of the cluster file.
    package var storeKind: StoreKind
    /// The store's version, when known.
    package var version: String?
    /// Whether the lab's proxies carry its traffic.
    package var links: LinkMode
    /// What secures it, in words.
    package var security: String
    package var supervisor: ProcessIdentity
    /// The process that ends the members should the supervisor be killed.
    package var guardian: ProcessIdentity?
    /// Whether it ends together with the run that started it.
    package var isOwnedByRun: Bool
    /// The moment of this status, monotonic nanoseconds.
    package var time: Int64
    /// A sentence for each second cluster or leader among the members.
    package var conflicts: [String]
    /// The id that most members have; leader, term and revision are those of that cluster.
    package var clusterID: UInt64?
    /// Who leads; empty while nobody does.
    package var leader: String
    /// The leader's term; without a leader, the highest term of any member.
    package var term: UInt64
    /// The highest revision anybody has.
    package var revision: Int64
    /// The members, in the order of the cluster file.
    package var members: [MemberStatus]
    package var activeFaults: [FaultRecord]
    /// Directives of the units that a process launcher cannot honour.
    package var unsupportedDirectives: [String]
    /// The dependencies and the instances of programs; nil if there are none.
    package var services: [MemberSnapshot]?
    /// True if the store does not report leaders, terms or Raft indexes; otherwise nil.
    package var lacksLeader: Bool?
    /// The name of its system; nil for a store.
    package var system: String?
    /// Whether that system declares terms.
    package var systemHasTerms: Bool?
    /// The term that its leader reports; `term` only numbers the leaders of a system.
    package var systemTerm: Int64?
    /// The members of which that system needs a majority; nil if it declares no quorum.
    package var systemVoters: [String]?
    /// Whether the members' names resolve in its network; nil if it needs no names.
    package var hasHostNames: Bool?
    /// The network between its zones and its sync time, in words.
    package var conditions: String?
    /// The current step of a long operation.
    package var progress: String?
    /// A line for each problem of the backups; nil if none is known.
    package var backupWarning: String?
    /// A sentence for each difference between the units that should run and those that do.
    package var unitWarnings: [String]?
    /// The members that only the store lists; nil if none is known.
    package var unknownMembers: [UnknownMember]?
    /// A sentence with the cause if the lab cannot tell whether there is a quorum.
    package var cannotSee: String?

    /// Whether the members have etcd's URLs, status and metrics.
    package var hasEtcdAPI: Bool { self.system == nil }
    package var hasRevisions: Bool { self.hasEtcdAPI }
    package var reportsLeader: Bool { self.lacksLeader != true }
    /// Whether the members report the leader that they follow, and their log indexes.
    package var hasRaftStatus: Bool { self.hasEtcdAPI && self.reportsLeader }
    package var hasTerms: Bool { self.systemHasTerms ?? self.hasRaftStatus }
    /// Whether it is known to serve with a majority of its voters, and only then.
    package var hasQuorums: Bool { self.hasRaftStatus || self.systemVoters != nil }

    /// The term to show; nil if the members report none.
    package var reportedTerm: Int64? {
        self.hasRaftStatus ? Int64(clamping: self.term) : self.systemTerm
    }

    /// The members' processes, and then the services.
    package var processes: [MemberSnapshot] { self.members.map(\.process) + (self.services ?? []) }

    package subscript(name: String) -> MemberStatus? {
        self.members.first { $0.process.member == name }
    }
}

package struct MemberStatus: Codable, Hashable, Sendable {
    package var process: MemberSnapshot
    /// What clients connect to.
    package var clientURL: String
    /// Where its process really listens for clients.
    package var listenClientURL: String
    /// What it last said about itself; nil when it was never asked, or has no process.
    package var observation: MemberObservation?
    package var isLeader: Bool
    /// Whether it answers with another cluster id.
    package var isForeign: Bool
    /// How many log entries its state is behind the furthest member; nil when it does not answer.
    package var lag: UInt64?
    package var logPath: String
    package var store: MemberStore
    package var isLearner: Bool
    /// True if it does not answer and the leader's member list lacks it; otherwise nil.
    package var isRemoved: Bool?
    package var zone: String?
    package var peerURL: String
    package var dataDirectory: String

    var removalText: String? {
        guard self.isRemoved == true else { return nil }
        let name = self.process.member
        return "\(name) was removed from the cluster's member list; add it again with"
            + " tern replace \(name), or delete it with tern remove \(name)"
    }
}
