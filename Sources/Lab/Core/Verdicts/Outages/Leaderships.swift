import Checkers
import Faults
import Histories

/// The leaders of a run, one for each term that had one, and the elections between them.
///
/// An election runs from the loss of a leader to the first evidence of a leader in a higher term.
/// There are two kinds of evidence: the members' status, which the lab polls, and the term in the
/// header of a write or a linearizable read, which needs a leader with a quorum.
struct Leaderships {
    /// A Raft term.
    ///
    /// Terms start again after a restore, so they are ordered by epoch first.
    struct Term: Hashable, Comparable {
        var epoch: Int
        var number: Int64

        static func < (one: Term, other: Term) -> Bool {
            (one.epoch, one.number) < (other.epoch, other.number)
        }
    }

    /// One member's time as the leader of one term.
    struct Leadership {
        var member: String
        var term: Term
        /// From its first sighting to the end of its last.
        var seen: Range<Int64>
        /// From its loss to the first evidence of its successor, or to the end of the run; nil when
        /// it leads to the end.
        var vacancy: Range<Int64>?

    }

    /// How long a leader has to outlast a fault for a later election not to be due to that fault, in
    /// nanoseconds.
    ///
    /// A leader that thaws may serve a few requests before a candidate deposes it.
    private static let survivalMin: Int64 = 1_000_000_000

    /// In order of time, and so of terms.
    private(set) var all: [Leadership] = []

    private let history: History
    private let setup: RecordedSetup
    private let timeline: RunTimeline
    private let end: Int64
    /// The times of the faults on the links of clients.
    private let clientFaults: [Range<Int64>]
    /// For each member, when the faults that hit it were requested, ascending.
    private var hits: [String: [Int64]] = [:]
    /// For each member, the times in which the faults kept it from a majority, ascending.
    private var disabled: [String: [Range<Int64>]] = [:]
    /// For each term, the latest call of a request that a quorum served in it.
    private var lastServed: [Term: Int64] = [:]

    init(history: History, timeline: RunTimeline, faults: [FaultRecord], end: Int64) {
        self.history = history
        self.setup = RecordedSetup(of: history)
        self.timeline = timeline
        self.end = end
        let members = timeline.members.map(\.name)
        self.clientFaults = faults.filter {
            $0.fault.link != nil && !$0.ends.allSatisfy(members.contains)
        }
        .map { $0.window(until: end) }
        for fault in faults.sorted(by: { $0.requestedStart < $1.requestedStart }) {
            for member in fault.hit { self.hits[member, default: []].append(fault.requestedStart) }
        }
        self.noteDisabled(under: faults)
        for operation in history.operations where self.needsQuorum(operation) {
            self.lastServed[self.term(of: operation)] = operation.call
        }
        for span in timeline.leaders where !span.member.isEmpty {
            let term = Term(epoch: span.epoch, number: span.term)
            if let last = self.all.last, last.member == span.member, last.term == term {
                self.all[self.all.count - 1].seen = last.seen.lowerBound..<span.time.upperBound
            } else {
                self.all.append(Leadership(member: span.member, term: term, seen: span.time))
            }
        }
        for index in self.all.indices { self.all[index].vacancy = self.vacancy(after: index) }
        for fault in faults where fault.isLeaderTransfer { self.noteTransfer(fault) }
    }

    /// Every loss of a leader, ascending.
    func elections(under majority: MajorityTime) -> [Election] {
        self.all.enumerated().compactMap { index, leader in
            guard let time = leader.vacancy else { return nil }
            let successor = self.all[(index + 1)...].first
            return Election(
                oldLeader: leader.member,
                newLeader: successor?.member,
                term: successor?.term.number,
                time: time,
                counted: majority.pieces(of: time),
                isCutShort: majority.touchesRestore(time)
            )
        }
    }

    /// The first leader among a fault's targets, between its request and its effect.
    func leader(hitBy fault: FaultRecord) -> String? {
        let first = self.all.countInFront { $0.seen.upperBound < fault.requestedStart }
        let last = fault.isOperation ? fault.window(until: self.end).upperBound : fault.start
        return self.all[first...].prefix { $0.seen.lowerBound <= last }.map(\.member)
            .first(where: fault.hit.contains)
    }

    private mutating func noteDisabled(under faults: [FaultRecord]) {
        // An instant fault is over when it is known to have taken effect, and a leader that gets a
        // signal other than SIGKILL leads until it steps down.
        let lasting = faults.filter { record in
            guard case .signal(let number) = record.fault.process?.effect else {
                return !record.fault.isInstant
            }
            return number == 9
        }
        let changes = Reachability.changes(under: lasting, members: self.timeline.voters(at:))
        for (index, (time, cluster)) in changes.enumerated() {
            let stop = index + 1 < changes.count ? changes[index + 1].time : .max
            let able = cluster.possibleLeaders
            for member in cluster.members where !able.contains(member) {
                var start = time
                if let last = self.disabled[member]?.last, last.upperBound == time {
                    start = last.lowerBound
                    self.disabled[member]?.removeLast()
                }
                self.disabled[member, default: []].append(start..<stop)
            }
        }
    }

    private mutating func noteTransfer(_ fault: FaultRecord) {
        let window = fault.window(until: self.end)
        let first = self.all.countInFront { $0.seen.upperBound < window.lowerBound }
        for index in self.all.indices.dropFirst(first).dropLast() {
            let leader = self.all[index]
            guard leader.seen.lowerBound <= window.upperBound else { return }
            // The loss is known only to within one poll.
            guard let vacancy = leader.vacancy, vacancy.upperBound >= window.lowerBound,
                vacancy.lowerBound <= window.upperBound, self.fatalFault(of: leader) == nil,
                !self.timeline.dies(leader.member, at: leader.seen.upperBound)
            else { continue }

            self.all[index].vacancy =
                max(vacancy.lowerBound, window.lowerBound)..<vacancy.upperBound
            return
        }
    }

    private func term(of operation: Operation) -> Term {
        Term(epoch: self.timeline.epoch(at: operation.ret), number: operation.term)
    }

    private func needsQuorum(_ operation: Operation) -> Bool {
        guard operation.outcome == .ok else { return false }
        let kind = self.history.operationClass(operation)
        return kind == .write || kind == .read
    }

    private func vacancy(after index: Int) -> Range<Int64>? {
        let leader = self.all[index]
        let next = self.all[(index + 1)...].first?.seen.lowerBound
        let loss = self.fatalFault(of: leader) ?? self.observedLoss(of: leader, next: next)
        guard let next else { return loss < self.end ? loss..<self.end : nil }
        return loss..<self.firstService(above: leader.term, within: loss..<next)
    }

    /// When faults took a leader from its majority for good; nil when it survived all that did.
    ///
    /// A leader that is frozen or cut off cannot know that it is lost, and claims its old term until
    /// it hears of a higher one.
    private func fatalFault(of leader: Leadership) -> Int64? {
        let times = self.disabled[leader.member] ?? []
        let last = leader.seen.upperBound
        guard let time = times[..<times.countInFront { $0.lowerBound <= last }].last,
            time.upperBound > leader.seen.lowerBound
        else { return nil }
        let start = max(time.lowerBound, leader.seen.lowerBound)
        guard time.upperBound < last else { return start }
        if self.timeline.dies(leader.member, at: last) { return nil }
        let hasServed = self.lastServed[leader.term].map { $0 >= start } ?? true
        let hits = self.hits[leader.member] ?? []
        let nextHit = hits[hits.countInFront { $0 < time.upperBound }...].first ?? .max
        let hasOutlasted =
            last - time.upperBound >= Self.survivalMin || nextHit <= last
            || self.lastServed[leader.term] ?? .min >= time.upperBound + LoadRequests.waitMin
        return last == self.end || hasServed && hasOutlasted ? nil : start
    }

    /// When a leader stopped serving, stepped down or lost its process.
    private func observedLoss(of leader: Leadership, next: Int64?) -> Int64 {
        let last = leader.seen.upperBound
        // In a cluster that the lab does not run, only the last response dates the failure.
        if self.history.isOfExistingCluster, last < self.end,
            let served = self.lastServed[leader.term]
        {
            return min(last, max(served, leader.seen.lowerBound))
        }
        guard last < self.end, !self.timeline.dies(leader.member, at: last) else { return last }
        if let stall = self.firstUnserved(by: leader) { return stall }
        guard last == next else { return last }
        // The whole election fell between two polls.
        let served = self.lastServed[leader.term] ?? .min
        return min(last, max(last - LeaderTracker.pollInterval, served, leader.seen.lowerBound))
    }

    /// The call of the first request that waited in vain after a leader's last response.
    ///
    /// A stalled leader keeps its title until the followers' election timeout has passed.
    private func firstUnserved(by leader: Leadership) -> Int64? {
        guard let served = self.lastServed[leader.term] else { return nil }
        let last = leader.seen.upperBound
        // A request that may not have reached the leader says nothing about it.
        let start = self.clientFaults.lazy.filter { $0.lowerBound < last }.map(\.upperBound)
            .reduce(max(served, leader.seen.lowerBound), max)
        let operations = self.history.operations
        let timeout = self.setup.clientTimeout
        let waits = operations[operations.countInFront { $0.call <= start }...]
            .prefix { $0.call < last - LoadRequests.waitMin }
            .filter {
                $0.wait(timeout: timeout).count >= LoadRequests.waitMin && self.reachesQuorum($0)
            }
        // Without requests near its end, the leader may have recovered meanwhile.
        guard
            waits.contains(where: { last - $0.wait(timeout: timeout).upperBound < Self.survivalMin }
            )
        else { return nil }
        return waits.first?.call
    }

    /// Whether a request needs the leader, and went to a member that the faults left with a majority.
    private func reachesQuorum(_ operation: Operation) -> Bool {
        guard operation.member >= 0,
            operation.kind == .lease
                || [.write, .read].contains(self.history.operationClass(operation))
        else { return false }
        let member = self.history.members[Int(operation.member)]
        // The member behind an apiserver is unknown.
        if self.setup.apiservers.contains(member) { return false }
        let times = self.disabled[member] ?? []
        return times[times.countInFront { $0.upperBound <= operation.call }...].first?.contains(
            operation.call
        ) != true
    }

    /// The first response of a quorum in a higher term to a request of that time, or the time's end.
    private func firstService(above term: Term, within time: Range<Int64>) -> Int64 {
        var first = time.upperBound
        let operations = self.history.operations
        for operation in operations[operations.countInFront { $0.call < time.lowerBound }...] {
            guard operation.call < first else { break }
            if self.term(of: operation) > term, self.needsQuorum(operation) {
                first = max(time.lowerBound, min(first, operation.ret))
            }
        }
        return first
    }
}
