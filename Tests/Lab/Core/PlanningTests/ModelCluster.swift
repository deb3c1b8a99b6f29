import Basics
import Planning

/// Hosts and members as they really are, each member on a host of its own.
///
/// Its rules use none of the planner's.
struct ModelCluster {
    struct Member {
        let name: String
        var isRunning = true
        var hasData = true
        var isPoweredOn = true
        var hasSSH = true
        /// Whether a firewall keeps the lab's requests from it, and no others.
        var isHidden = false
        /// Whether it is cut off from its peers.
        var isIsolated = false
        var isOutdated = false
        var hasUnfitRelease = false
        var wasStopped = false

        var votes: Bool { self.isRunning && !self.isIsolated }
        var isReachable: Bool { self.isPoweredOn && self.hasSSH }
        var answers: Bool { self.isRunning && !self.isHidden }
    }

    struct Violation: Error, CustomStringConvertible {
        let description: String
    }

    var members: [Member]
    /// The voters that were added by hand, and never start.
    var strangers = 0
    private(set) var leader: String?
    private(set) var elections = 0

    init(size: Int) {
        self.members = (1...size).map { Member(name: "n\($0)") }
        self.elect()
    }

    var hasQuorum: Bool {
        self.members.count(where: \.votes) * 2 > self.members.count + self.strangers
    }

    subscript(name: String) -> Member? { self.members.first { $0.name == name } }

    mutating func change(_ name: String, _ change: (inout Member) -> Void) {
        for index in self.members.indices where self.members[index].name == name {
            change(&self.members[index])
        }
        self.elect()
    }

    mutating func elect() {
        guard self.hasQuorum else { return self.leader = nil }
        guard self.leader.flatMap({ self[$0]?.votes }) != true else { return }
        self.leader = self.members.first(where: \.votes)?.name
        self.elections += 1
    }

    var observation: ObservedCluster {
        let members = self.members.map { real in
            var member = ObservedCluster.Member(real.name)
            member.isHostReachable = real.isReachable
            member.process = !real.isReachable ? .unknown : real.isRunning ? .running : .absent
            if !real.answers {
                member.service = member.process == .absent ? .down : .unknown
            } else if real.name == self.leader {
                member.service = .leader
            } else {
                member.service = real.votes && self.hasQuorum ? .follower : .leaderless
            }
            guard real.isReachable else { return member }
            member.settings = real.isRunning && real.isOutdated ? .outdated : .current
            member.lacksData = !real.hasData
            member.hasUnfitRelease = real.hasUnfitRelease
            member.wasStopped = real.wasStopped
            return member
        }
        return ObservedCluster(
            members,
            unrecordedVoters: .init(repeating: .down, count: self.strangers)
        )
    }

    mutating func start(_ name: String, isForced: Bool) throws(Violation) {
        guard let member = self[name], member.isReachable, !member.isRunning else { return }
        guard member.hasData else {
            throw Violation(description: "\(name) was started without its data")
        }
        guard !member.hasUnfitRelease || isForced else {
            throw Violation(description: "\(name) was started on a release that does not fit")
        }
        self.change(name) {
            ($0.isRunning, $0.isOutdated, $0.wasStopped) = (!$0.hasUnfitRelease, false, false)
        }
    }

    mutating func stop(_ name: String, mayEndQuorum: Bool) throws(Violation) {
        let hadQuorum = self.hasQuorum
        self.change(name) { if $0.isReachable { $0.isRunning = false } }
        guard self.hasQuorum || !hadQuorum || mayEndQuorum else {
            throw Violation(description: "stopping \(name) ended the quorum")
        }
    }

    /// Throws if the store or the lab would refuse it, or if it loses more than it must.
    mutating func follow(_ remedy: Remedy) throws(Violation) {
        func require(_ condition: Bool, _ problem: String) throws(Violation) {
            if !condition { throw Violation(description: "\(remedy) \(problem)") }
        }
        switch remedy {
        case .remove(let names):
            try require(self.hasQuorum, "needs a quorum")
            try require(
                !names.contains { self[$0]?.answers == true },
                "removes a member that answers"
            )
            self.members.removeAll { names.contains($0.name) }
        case .replace(let name, let others):
            try require(self.hasQuorum, "needs a quorum")
            self.members.removeAll { others.contains($0.name) }
            try require(self.members.allSatisfy { $0.votes || $0.name == name }, "needs all others")
            self.members = self.members.map { $0.name == name ? Member(name: name) : $0 }
        case .forceNewCluster(let name, let dropsLostHosts):
            try require(self[name].map { $0.hasData && $0.isReachable } == true, "has no files")
            try require(dropsLostHosts || self.members.allSatisfy(\.isReachable), "is refused")
            try require(!self.hasQuorum, "gives up a quorum")
            try self.refound()
        case .restoreBackup:
            try require(!self.members.contains { $0.hasData && $0.isReachable }, "ignores a copy")
            try self.refound()
        }
        self.elect()
    }

    private mutating func refound() throws(Violation) {
        if let other = self.members.first(where: { !$0.isReachable && $0.answers }) {
            throw Violation(description: "\(other.name) goes on as a second cluster")
        }
        self.members = self.members.filter(\.isReachable).map { Member(name: $0.name) }
        self.strangers = 0
    }

    mutating func suffer(by random: inout SeededRandom) {
        let name = self.members[random.below(self.members.count)].name
        switch random.below(10) {
        case 0: self.change(name) { $0.isRunning = false }
        case 1: self.change(name) { ($0.isRunning, $0.hasData) = (false, false) }
        case 2: self.change(name) { ($0.isRunning, $0.isPoweredOn) = (false, false) }
        case 3: self.change(name) { $0.isPoweredOn = true }
        case 4: self.change(name) { $0.hasSSH.toggle() }
        case 5: self.change(name) { $0.isHidden.toggle() }
        case 6: self.change(name) { $0.isIsolated.toggle() }
        case 7: self.change(name) { $0.hasUnfitRelease.toggle() }
        case 8 where self.hasQuorum && self.strangers == 0:
            self.strangers = 1
            self.elect()
        default:
            for index in self.members.indices { self.members[index].isOutdated = true }
        }
    }
}
