/// What the lab knows about a cluster at one moment.
package struct ObservedCluster: Codable, Sendable, Hashable {
    package enum Role: String, Codable, Sendable {
        case voter
        /// A learner, or a member of a system without etcd's API.
        case nonVoter
        /// A service that runs beside the members.
        case dependency
    }

    package enum Process: String, Codable, Sendable {
        case absent, starting, running, unknown
    }

    /// What a member does for its clients.
    package enum Service: String, Codable, Sendable {
        case leader, follower
        /// It answers, but has no leader.
        case leaderless
        case down
        /// It does not answer the lab, but may serve others.
        case unknown

        package var serves: Bool { self == .leader || self == .follower }
        package var answers: Bool { self.serves || self == .leaderless }
    }

    package enum Settings: String, Codable, Sendable {
        case current
        /// A restart would bring the new settings, and nothing else.
        case outdated
        /// A restart would also bring another release, or fail for lack of a program.
        case outdatedWithOtherProgram
    }

    /// An entry of a log; as in an election, the log with the higher last entry is the newer one.
    package struct LogPosition: Codable, Sendable, Hashable, Comparable {
        package let term: UInt64
        package let index: UInt64

        package init(term: UInt64, index: UInt64) {
            self.term = term
            self.index = index
        }

        package static func < (left: Self, right: Self) -> Bool {
            (left.term, left.index) < (right.term, right.index)
        }
    }

    package struct Member: Codable, Sendable, Hashable {
        package let name: String
        package var role: Role
        package var process = Process.running
        package var service = Service.follower
        package var settings = Settings.current
        /// Whether ssh works; a member may serve without it.
        package var isHostReachable = true
        /// Whether it had data, and has none now.
        package var lacksData = false
        /// Whether its next start would bring a release that does not fit the cluster.
        package var hasUnfitRelease = false
        /// Whether an operator has stopped it on purpose.
        package var wasStopped = false
        /// The length of its log; 0 if that is unknown.
        package var logIndex: UInt64 = 0
        /// The last entry in its files; nil unless the lab has read them.
        package var lastEntry: LogPosition?
        /// The reason why its files yield no last entry; nil unless the lab has tried to read them.
        package var logDamage: String?

        /// A healthy member.
        package init(_ name: String, role: Role = .voter) {
            self.name = name
            self.role = role
        }

        var hasProcess: Bool { self.process == .starting || self.process == .running }
        /// Whether neither it nor its host answers.
        package var isLost: Bool { !self.isHostReachable && !self.service.answers }
    }

    package var members: [Member]
    /// The voters that the store lists and the record does not, as after `etcdctl member add`.
    package var unrecordedVoters: [Service]
    /// False for a system of which the lab does not know how many members it needs.
    package var needsOnlyMajority = true

    package init(_ members: [Member], unrecordedVoters: [Service] = []) {
        self.members = members
        self.unrecordedVoters = unrecordedVoters
    }

    package subscript(name: String) -> Member? { self.members.first { $0.name == name } }

    package var voters: [Member] { self.members.filter { $0.role == .voter } }

    package mutating func change(_ names: [String], _ change: (inout Member) -> Void) {
        for index in self.members.indices where names.contains(self.members[index].name) {
            change(&self.members[index])
        }
    }
}
