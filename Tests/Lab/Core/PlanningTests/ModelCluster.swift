import Basics
import Planning

/// Hosts and members as they really are, each member on a host of its own.
///
/// Its rules use none of the planner's.
struct ModelCluster {
    /// The members as an operator or a host knows them.
    struct Record: Equatable {
        var number = 1
        var names: [String] = []
    }

    struct Member {
        let name: String
        var record = Record()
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
        /// The number of writes in its log.
        var writes: UInt64 = 0
        var hasReadableLog = true

        var votes: Bool { self.isRunning && !self.isIsolated }
        var isReachable: Bool { self.isPoweredOn && self.hasSSH }
        var answers: Bool { self.isRunning && !self.isHidden }
    }

    /// A voter that was added by hand.
    enum Stranger {
        case neverStarted, running, stopped
    }

    struct Violation: Error, CustomStringConvertible {
        let description: String
    }

    var members: [Member]
    /// The hosts of former members.
    private(set) var retired: [Member] = []
    /// Whether no member can start with the settings of the file.
    var hasBadSettings = false
    var strangers: [Stranger] = [] { didSet { self.elect() } }
    private(set) var leader: String?
    private(set) var elections = 0

    init(size: Int) {
        let record = Record(names: (1...size).map { "n\($0)" })
        self.members = record.names.map { Member(name: $0, record: record) }
        self.elect()
    }

    var hasQuorum: Bool { self.isQuorum(withMembers: self.members.count(where: \.votes)) }

    private func isQuorum(withMembers count: Int) -> Bool {
        (count + self.strangers.count { $0 == .running }) * 2
            > self.members.count + self.strangers.count
    }

    /// The store refuses a removal that would end its quorum.
    mutating func removeStrangers() -> Bool {
        guard self.hasQuorum, self.members.count(where: \.votes) * 2 > self.members.count else {
            return false
        }
        self.strangers = []
        return true
    }

    mutating func stopStrangers() {
        self.strangers = self.strangers.map { $0 == .running ? .stopped : $0 }
    }

    subscript(name: String) -> Member? { self.members.first { $0.name == name } }

    mutating func change(_ name: String, _ change: (inout Member) -> Void) {
        for index in self.members.indices where self.members[index].name == name {
            change(&self.members[index])
        }
        for index in self.retired.indices where self.retired[index].name == name {
            change(&self.retired[index])
            self.retired[index].isRunning = false
        }
        self.elect()
    }

    var hosts: [Member] { self.members + self.retired }

    /// The newest record that an operator finds, starting from the hosts of the one that they remember.
    func refreshed(_ cached: Record) -> Record {
        let found = self.hosts.filter { $0.isReachable && cached.names.contains($0.name) }.map(
            \.record
        )
        guard let newer = found.max(by: { $0.number < $1.number }), newer.number > cached.number
        else {
            return cached
        }
        return self.refreshed(newer)
    }

    mutating func publish(_ record: Record, to names: [String]) {
        for name in names { self.change(name) { if $0.isReachable { $0.record = record } } }
    }

    /// With a quorum, a client also writes.
    mutating func elect() {
        guard self.hasQuorum else { return self.leader = nil }
        let writes = (self.members.map(\.writes).max() ?? 0) + 1
        for index in self.members.indices where self.members[index].votes {
            self.members[index].writes = writes
        }
        guard self.leader.flatMap({ self[$0]?.votes }) != true else { return }
        self.leader = self.members.first(where: \.votes)?.name
        self.elections += 1
    }

    var observation: ObservedCluster { self.observation(of: self.members.map(\.name)) }

    /// What the lab sees with a record of these members; only one that answers can name the others.
    func observation(of names: [String]) -> ObservedCluster {
        let known = self.hosts.filter { names.contains($0.name) }
        let others: [ObservedCluster.Service] =
            self.members.filter { !names.contains($0.name) }.map { _ in .unknown }
        let members = known.map { real in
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
            unrecordedVoters: self.strangers.map { $0 == .neverStarted ? .down : .unknown }
                + (known.contains(where: \.answers) ? others : [])
        )
    }

    /// Adds what the lab reads in the members' files.
    func addLogs(to observation: inout ObservedCluster) {
        for real in self.hosts where real.isReachable && real.hasData && real.hasReadableLog {
            observation.change([real.name]) { $0.lastEntry = .init(term: 1, index: real.writes) }
        }
    }

    /// The member that the lab can reach, and that has writes which all of these lack.
    func newerCopy(than names: [String], among known: [String]) -> String? {
        let writes = self.hosts.filter { names.contains($0.name) }.map(\.writes).max() ?? 0
        return self.members.first {
            known.contains($0.name) && $0.isReachable && $0.hasData && $0.writes > writes
        }?.name
    }

    mutating func start(_ name: String, isForced: Bool) throws(Violation) {
        guard let member = self[name], member.isReachable, !member.isRunning else { return }
        guard member.hasData else {
            throw Violation(description: "\(name) was started without its data")
        }
        guard !member.hasUnfitRelease || isForced else {
            throw Violation(description: "\(name) was started on a release that does not fit")
        }
        let fails = member.hasUnfitRelease || self.hasBadSettings
        self.change(name) { ($0.isRunning, $0.isOutdated, $0.wasStopped) = (!fails, false, false) }
    }

    mutating func stop(_ name: String, mayEndQuorum: Bool) throws(Violation) {
        let hadQuorum = self.hasQuorum
        self.change(name) { if $0.isReachable { $0.isRunning = false } }
        guard self.hasQuorum || !hadQuorum || mayEndQuorum else {
            throw Violation(description: "stopping \(name) ended the quorum")
        }
    }

    /// Returns false if the store or a host refuses.
    mutating func perform(_ change: MembershipChange, isForced: Bool) throws(Violation) -> Bool {
        let name = change.member
        guard self.hasQuorum else { return false }
        switch change {
        case .add: self.members.append(Member(name: name, isRunning: false))
        case .promote: return false
        case .remove:
            guard self.members.map(\.name) != [name] else { return false }
            self.retire([name])
        case .replace:
            guard self[name]?.isReachable == true, self.members.count > 1 else { return false }
            self.change(name) {
                ($0.isRunning, $0.hasData, $0.hasUnfitRelease) = (false, true, false)
            }
        }
        guard isForced || self.members.contains(where: { $0.hasData && $0.name != name }) else {
            throw Violation(description: "\(change) deleted the last copy")
        }
        guard isForced || self.hasQuorum else {
            throw Violation(description: "\(change) ended the quorum")
        }
        let others = self.members.filter { $0.name != name }
        let isConnected = others.allSatisfy(\.votes) && !self.strangers.contains(.neverStarted)
        guard isForced || change == .remove(name) || isConnected else {
            throw Violation(description: "the store rejects \(change) after it has begun")
        }
        try self.start(name, isForced: false)
        self.elect()
        return true
    }

    /// Starts the kept members as a new cluster.
    mutating func restore(
        from source: RestoreSource,
        keeping kept: [String],
        isForced: Bool
    ) throws(Violation) {
        if case .survivors(let names) = source {
            let sources = self.hosts.filter { names.contains($0.name) }
            guard sources.allSatisfy({ $0.hasData && $0.isReachable }) else {
                throw Violation(description: "not all of \(names) have files to restore")
            }
            guard isForced || !self.hasQuorum else {
                throw Violation(description: "the restore from \(names) gave up a quorum")
            }
            if !isForced, let newer = self.newerCopy(than: names, among: kept) {
                throw Violation(description: "the restore from \(names) lost writes of \(newer)")
            }
        }
        guard isForced || !self.isQuorum(withMembers: 0) else {
            throw Violation(description: "the voters added by hand go on as a second cluster")
        }
        let left = self.members.filter { !kept.contains($0.name) || !$0.isReachable }
        if let other = left.first(where: { $0.answers || $0.isRunning && !isForced }) {
            throw Violation(description: "\(other.name) goes on as a second cluster")
        }
        let restored = self.hosts.filter { kept.contains($0.name) }
        self.retire(left.map(\.name))
        self.retired.removeAll { kept.contains($0.name) }
        self.members = restored.map { Member(name: $0.name, record: $0.record) }
        self.strangers = []
    }

    /// The data stays on a host that cannot be reached.
    private mutating func retire(_ names: [String]) {
        for var member in self.members where names.contains(member.name) {
            (member.isRunning, member.hasData) = (false, member.hasData && !member.isReachable)
            self.retired.append(member)
        }
        self.members.removeAll { names.contains($0.name) }
    }

    private var mayAddStranger: Bool {
        self.hasQuorum && self.strangers.allSatisfy { $0 == .running }
    }

    mutating func suffer(by random: inout SeededRandom) {
        let name = self.hosts[random.below(self.hosts.count)].name
        switch random.below(14) {
        case 0: self.change(name) { $0.isRunning = false }
        case 1: self.change(name) { ($0.isRunning, $0.hasData) = (false, false) }
        case 2: self.change(name) { ($0.isRunning, $0.isPoweredOn) = (false, false) }
        case 3: self.change(name) { $0.isPoweredOn = true }
        case 4: self.change(name) { $0.hasSSH.toggle() }
        case 5: self.change(name) { $0.isHidden.toggle() }
        case 6: self.change(name) { $0.isIsolated.toggle() }
        case 7: self.change(name) { $0.hasUnfitRelease.toggle() }
        case 8 where self.mayAddStranger: self.strangers.append(.neverStarted)
        case 9 where self.mayAddStranger:
            self.strangers += Array(repeating: .running, count: 1 + random.below(2))
        case 10 where self.strangers.contains(.running): self.stopStrangers()
        case 11: self.change(name) { $0.hasReadableLog.toggle() }
        default:
            self.hasBadSettings = random.chance(0.3)
            for index in self.members.indices { self.members[index].isOutdated = true }
        }
    }
}
