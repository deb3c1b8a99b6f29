package import Faults
import Synchronization

/// Keeps faults apart that the schedule keeps apart, however late one of them starts or ends.
///
/// Otherwise a busy machine would kill a member that is still down, or two members where the schedule
/// kills one at a time. Faults are known by their index in the schedule.
package final class FaultQueue: Sendable {
    private struct Entry {
        let index: Int
        var fault: Fault
        /// Whether the probes of its effect have ended.
        var isProbed = false
    }

    private let steps: [ScheduledFault]
    /// The faults that wait or are in force, in the order in which they came, with their targets as far as known.
    private let entries = Mutex<[Entry]>([])
    /// The moments at which faults were started or skipped.
    private let starts = Mutex<[Int: ContinuousClock.Instant]>([:])
    private let missed = Mutex<[Int]>([])

    package init(_ schedule: FaultSchedule) {
        self.steps = schedule.steps
    }

    package func enter(_ index: Int) {
        self.entries.withLock { $0.append(Entry(index: index, fault: self.steps[index].fault)) }
    }

    /// Enters a fault unless it would have to wait; then it returns the step that is in the way.
    package func tryToEnter(_ index: Int, trigger: String? = nil) -> ScheduledFault? {
        let fault = self.steps[index].fault
        let entry = Entry(index: index, fault: trigger.map(fault.triggered(by:)) ?? fault)
        return self.entries.withLock { entries in
            if let obstacle = self.obstacle(to: entry, among: entries[...]) {
                return self.steps[obstacle.index]
            }
            entries.append(entry)
            return nil
        }
    }

    /// Notes the members that a fault has hit, so that it holds up no fault on others.
    package func note(_ record: FaultRecord, of index: Int) {
        guard record.fault.link == nil else { return }
        self.entries.withLock { entries in
            guard let position = entries.firstIndex(where: { $0.index == index }) else { return }
            entries[position].fault = record.fault.aimed(at: record.resolved.map(Target.member))
            entries[position].isProbed = true
        }
    }

    /// Whether a fault that has entered may start.
    package func isClear(_ index: Int) -> Bool {
        !self.awaitsCrashPoint(index)
            && self.entries.withLock { entries in
                guard let own = entries.firstIndex(where: { $0.index == index }) else {
                    return true
                }
                return self.obstacle(to: entries[own], among: entries[..<own]) == nil
            }
    }

    /// The steps that were still waiting at the end of the load, in the schedule's order.
    var missedSteps: [ScheduledFault] {
        self.missed.withLock { $0.sorted() }.map { self.steps[$0] }
    }

    func noteMiss(of index: Int) {
        self.missed.withLock { $0.append(index) }
    }

    func noteStart(of index: Int) {
        self.starts.withLock { $0[index] = $0[index] ?? .now }
    }

    /// Whether it is maintenance that starts while the previous fault may wait for its crash point.
    private func isTrigger(_ index: Int) -> Bool {
        guard index > 0, self.steps[index].fault.has(.triggersCrashPoints),
            let point = self.steps[index - 1].fault.process?.point
        else { return false }
        let earlier = self.steps[index - 1]
        return self.steps[index].at - earlier.at < point.waitMax(isOptional: earlier.isOptional)
    }

    /// A trigger keeps its distance from the start of its fault, however late that is.
    private func awaitsCrashPoint(_ index: Int) -> Bool {
        guard self.isTrigger(index) else { return false }
        let distance = self.steps[index].at - self.steps[index - 1].at
        return self.starts.withLock { $0[index - 1] }.map { .now < $0 + .nanoseconds(distance) }
            ?? true
    }

    func leave(_ index: Int) {
        self.noteStart(of: index)
        self.entries.withLock { $0.removeAll { $0.index == index } }
    }

    /// An optional fault that waits for its member to be added does not pass that delay on.
    private func obstacle(to entry: Entry, among earlier: ArraySlice<Entry>) -> Entry? {
        let joining = earlier.compactMap(\.fault.addedMember)
        return earlier.first { other in
            let isPassed =
                self.steps[entry.index].mayOvertake && self.steps[other.index].mayOvertake
                && other.fault.namedMembers.contains(where: joining.contains)
            return !isPassed && self.areApart(other, entry)
        }
    }

    /// Whether `second` must wait for `first`, which has entered before it.
    private func areApart(_ first: Entry, _ second: Entry) -> Bool {
        if abs(first.index - second.index) == 1, self.isTrigger(max(first.index, second.index)) {
            return false
        }
        let (one, other) = (self.steps[first.index], self.steps[second.index])
        let mayOverlap = one.mayOvertake && other.mayOvertake
        // The time that the lab needs to find a function and hold a thread is not known in advance.
        if mayOverlap, one.fault.has(.actsOnlyAtPoint), !first.isProbed, one.at == other.at,
            one.fault.targets == other.fault.targets
        {
            return true
        }
        // A link fault with a condition cannot wait for one with a time, and their rules combine.
        // Two with conditions stay apart, or one event would start them all.
        if mayOverlap, one.fault.link != nil, other.fault.link != nil,
            (one.condition == nil) != (other.condition == nil)
        {
            return false
        }
        // The time of a step with a condition is not known in advance.
        if one.condition != nil || other.condition != nil {
            return first.fault.mayCollide(with: second.fault)
        }
        // A fault that has waited for a leader may find a later operation in progress.
        if one.fault.runsToCompletion, other.mayOvertake { return Self.ends(one, before: other) }
        guard Self.ends(one, before: other) || Self.ends(other, before: one) else { return false }
        return !mayOverlap || first.fault.mayCollide(with: second.fault)
    }

    /// An operation takes as long as it takes: other faults start on time and overlap it.
    ///
    /// Only the next operation waits for it, and a fault that names the member that it adds.
    private static func ends(_ one: ScheduledFault, before other: ScheduledFault) -> Bool {
        guard one.fault.runsToCompletion else {
            return one.fault.isInstant ? one.at < other.at : one.end ?? .max <= other.at
        }
        guard one.at <= other.at else { return false }
        if let name = one.fault.addedMember, other.fault.namedMembers.contains(name) {
            return true
        }
        return other.fault.runsToCompletion
    }
}

extension ScheduledFault {
    /// Whether it waits for a late step of the same sort only if the two may collide.
    fileprivate var mayOvertake: Bool {
        self.isOptional && !self.fault.runsToCompletion && self.fault.crashPoint?.group == nil
    }
}
