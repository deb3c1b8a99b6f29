import LabEvents
import Launchers
import Faults
package import Supervision

/// What happened to a cluster since a board began, as far as the records of its faults do not say it.
///
/// All times are on the monotonic clock. It does no I/O.
package struct BoardJournal: Sendable {
    /// A fault on named members, and the time for which it held them.
    struct Step {
        var fault: Fault
        var time: Range<Int64>
        var seed: UInt64?
    }

    private let start: Int64
    private let down: [String]
    private let paused: [String]
    private var leaders: [(time: Int64, member: String)]
    /// The stops, starts and resumptions of members.
    private var events: [MemberEvent] = []
    /// When each operation failed, by number; its record has no end, since it cannot be undone.
    private var failures: [Int: Int64] = [:]

    /// `leader`, `down` and `paused` describe the cluster at `start`.
    package init(start: Int64, leader: String, down: [String] = [], paused: [String] = []) {
        self.start = start
        self.down = down
        self.paused = paused
        self.leaders = [(.min, leader)]
    }

    package mutating func take(_ event: SupervisorEvent, now: Int64) {
        switch event {
        case .leader(let change): self.leaders.append((change.time, change.member))
        case .member(let event) where [.stopping, .started, .running].contains(event.kind):
            self.events.append(event)
        case .fault(let record) where record.isOperation && record.isStuck:
            self.failures[record.id] = self.failures[record.id] ?? now
        default: break
        }
    }

    /// Empty if there was none.
    func leader(at time: Int64) -> String { self.leaders.last { $0.time <= time }?.member ?? "" }

    /// Whether a member that led at `start` kept the leadership until `end`.
    func led(_ member: String, from start: Int64, to end: Int64) -> Bool {
        self.leaders.allSatisfy { $0.time <= start || $0.time > end || $0.member == member }
    }

    /// These faults and the stops by hand up to `now`, in order, and the faults that failed.
    func steps(of records: [FaultRecord], now: Int64) -> (steps: [Step], failed: [FaultRecord]) {
        var (steps, failed) = ([Step](), [FaultRecord]())
        for record in records where self.end(of: record) ?? now > self.start {
            if record.outcome == .ineffective || record.isOperation && record.outcome != .effective
            {
                failed.append(record)
            } else {
                steps += self.steps(of: record, now: now)
            }
        }
        // `tern stop` and `tern restart` leave no record.
        let stops =
            self.down.map { ($0, self.start) }
            + self.events.filter { $0.kind == .stopping }.map { ($0.member, $0.time) }
        for (member, time) in stops
        where !records.contains(where: { self.explains($0, stopOf: member, at: time) }) {
            let end = self.first([.started], of: member, after: time) ?? now
            steps.append(Step(fault: .stop(.member(member)), time: self.period(time, end)))
        }
        return (steps.sorted { $0.time.lowerBound < $1.time.lowerBound }, failed)
    }

    /// One step for each group of members that came back together.
    private func steps(of record: FaultRecord, now: Int64) -> [Step] {
        let fault = record.namedFault(leader: self.leader(at: record.requestedStart))
        let end = record.end ?? now
        var groups: [(members: [Target], end: Int64)] = []
        for member in record.resolved {
            let release = self.release(of: member, from: record) ?? end
            guard release > self.start else { continue }
            let index = groups.firstIndex { abs($0.end - release) < BoardSchedule.precision }
            if let index {
                groups[index].members.append(.member(member))
            } else {
                groups.append(([.member(member)], release))
            }
        }
        func step(_ fault: Fault, _ end: Int64) -> Step {
            Step(fault: fault, time: self.period(record.requestedStart, end), seed: record.seed)
        }
        if record.resolved.isEmpty { return [step(fault, end)] }
        return groups.map {
            step(
                $0.members.count == record.resolved.count ? fault : fault.aimed(at: $0.members),
                $0.end
            )
        }
    }

    /// When a member came back although the fault that held it went on.
    private func release(of member: String, from record: FaultRecord) -> Int64? {
        let isPause = record.fault.has(.freezes)
        guard isPause || record.fault.keepsDown else { return nil }
        if record.effectiveStart ?? .max < self.start, !(self.down + self.paused).contains(member) {
            return self.start
        }
        let kinds: [MemberEvent.Kind] = isPause ? [.running, .stopping, .started] : [.started]
        let time = self.first(kinds, of: member, after: record.requestedStart)
        return time.flatMap { $0 < record.requestedEnd ?? .max ? $0 : nil }
    }

    private func explains(_ record: FaultRecord, stopOf member: String, at time: Int64) -> Bool {
        let end = record.effectiveEnd ?? (record.isStuck ? self.end(of: record) : nil)
        guard record.resolved.contains(member), record.requestedStart <= time, time <= end ?? .max
        else { return false }
        // A heal may restart a member, whatever the fault.
        if record.fault.has(.restartsMembers) || time >= record.requestedEnd ?? .max {
            return true
        }
        return record.fault.keepsDown && time < self.release(of: member, from: record) ?? .max
    }

    private func end(of record: FaultRecord) -> Int64? {
        guard record.isOperation, record.isStuck else { return record.end }
        return self.failures[record.id] ?? record.requestedStart
    }

    private func first(_ kinds: [MemberEvent.Kind], of member: String, after time: Int64) -> Int64?
    {
        self.events.first { $0.member == member && $0.time >= time && kinds.contains($0.kind) }?
            .time
    }

    private func period(_ start: Int64, _ end: Int64) -> Range<Int64> {
        max(start, self.start)..<max(start, self.start, end)
    }
}
