/// Which members run and can reach each other at one moment, and so what can be expected of the cluster.
public struct Reachability: Hashable, Sendable {
    /// All voting members.
    public var members: [String]
    /// Those that have no process.
    public var down: Set<String> = []
    public var frozen: Set<String> = []
    public var silent: Set<Link> = []
    /// Whether a leader needs a majority; otherwise it only must not be cut off from all others.
    package var needsMajority = true

    /// A cluster in which everybody runs and hears everybody.
    public init(members: [String]) {
        self.members = members
    }

    /// The cluster at `time`, as far as its faults decide; times are those of the records.
    ///
    /// A member that ended by itself is in no record: add it to `down`.
    public init(members: [String], under faults: [FaultRecord], at time: Int64) {
        self.init(members: members)
        for fault in faults where fault.isInForce(at: time) { self.impair(by: fault) }
    }

    package mutating func impair(by fault: FaultRecord) {
        fault.fault.rules.impair(&self, resolved: fault.resolved)
    }

    public var running: [String] { self.members.filter { !self.down.contains($0) } }

    public var awake: [String] { self.running.filter { !self.frozen.contains($0) } }

    /// Those that could lead; none while there can be no leader, whatever the store does.
    ///
    /// Each is awake, and exchanges bytes both ways with so many others that they are a majority together.
    public var possibleLeaders: [String] { self.members.filter(self.reachesMajority) }

    /// Whether a member is awake and exchanges bytes with a majority, itself included if it votes.
    package func reachesMajority(_ member: String) -> Bool {
        guard !self.down.contains(member), !self.frozen.contains(member) else { return false }
        let reached = self.awake.count { self.hear(member, $0) }
        return self.needsMajority
            ? reached * 2 > self.members.count : reached >= min(2, self.awake.count)
    }

    /// Whether a member runs and yet hears nobody who could lead: what it says may be old.
    public func isCutOff(_ member: String) -> Bool {
        self.awake.contains(member)
            && !self.possibleLeaders.contains { self.hear(.member(member), .member($0)) }
    }

    /// Whether a member can serve clients: it is awake, and reaches them and somebody who could lead.
    public func canServe(_ member: String) -> Bool {
        self.awake.contains(member) && self.hear(.member(member), .clients)
            && self.possibleLeaders.contains { self.hear(.member(member), .member($0)) }
    }

    /// Whether bytes pass between two members both ways, whatever else they go through.
    public func hear(_ one: String, _ other: String) -> Bool {
        self.hear(.member(one), .member(other))
    }

    private func hear(_ one: LinkEnd, _ other: LinkEnd) -> Bool {
        let link = Link(from: one, to: other)
        return !self.silent.contains(link) && !self.silent.contains(link.reversed)
    }
}

extension FaultRecord {
    public var start: Int64 { self.effectiveStart ?? self.requestedStart }

    /// The time at which its first target stopped serving.
    package var onset: Int64 { self.fault.rules.beginsAtRequest ? self.requestedStart : self.start }

    /// Nil while it lasts, as does one that the lab failed to undo.
    public var end: Int64? { self.isStuck ? nil : self.effectiveEnd ?? self.requestedEnd }

    /// Whether it was injected and not yet healed; never true of a fault that did not take effect.
    ///
    /// The time of an early end is unknown, so the store is excused until the heal.
    fileprivate func isInForce(at time: Int64) -> Bool {
        (self.outcome != .ineffective || self.earlyEnd != nil) && self.start <= time
            && time < self.end ?? .max
    }
}
