import Faults
import Histories
import LabEvents

/// The time that members took to catch up after faults.
package struct CatchUps: Sendable {
    private let timeline: ClusterTimeline
    private let states: ClusterStates
    /// For each member, the times of its `caughtUp` events, ascending.
    private let times: [String: [Int64]]

    init(history: History, _ timeline: ClusterTimeline, _ states: ClusterStates) {
        self.timeline = timeline
        self.states = states
        self.times = Dictionary(grouping: history.events(of: CatchUpEvent.self), by: \.event.member)
            .mapValues { $0.map(\.time).sorted() }
    }

    /// The first time from `start` on at which a member had caught up.
    package func next(of member: String, from start: Int64) -> Int64? {
        let times = self.times[member] ?? []
        return times[times.countInFront { $0 < start }...].first
    }

    /// See `FaultOutage.catchUp`; `reach` is the start of the next fault after this one.
    func time(after fault: FaultRecord, reach: Int64) -> Int64? {
        guard !self.times.isEmpty, let end = fault.end else { return nil }
        var required: [Int64?] = []
        var optional: [Int64] = []
        if fault.fault.isInstant {
            let window = fault.window(until: end)
            for member in fault.hit {
                guard let start = self.timeline.starts(of: member, in: window).last else {
                    continue
                }
                required.append(self.time(of: member, seenFrom: start, countedFrom: start))
            }
        } else {
            // A member can catch up before the lab has confirmed that the fault is healed.
            let request = min(fault.requestedEnd ?? end, end)
            let disabled = self.disabled(by: fault)
            for member in Set(fault.hit + disabled) where self.timeline.isPresent(member, at: end) {
                let time = self.time(of: member, seenFrom: request, countedFrom: end)
                if disabled.contains(member) {
                    required.append(time)
                } else if let time, end + time <= reach {
                    optional.append(time)
                }
            }
        }
        return required.contains(nil) ? nil : (required.compactMap(\.self) + optional).max()
    }

    /// See `FaultOutage.needsCatchUp`.
    func isNeeded(after fault: FaultRecord, window: Range<Int64>) -> Bool {
        guard fault.fault.isInstant else { return !self.disabled(by: fault).isEmpty }
        return fault.hit.contains { !self.timeline.starts(of: $0, in: window).isEmpty }
    }

    /// Nil if the member was not seen to catch up, or another failure delayed it.
    private func time(of member: String, seenFrom: Int64, countedFrom start: Int64) -> Int64? {
        guard let time = self.next(of: member, from: seenFrom) else { return nil }
        guard time > start else { return 0 }
        let setbacks = self.states.periods(within: start..<time) { $0.isImpaired(member) }
        return setbacks.isEmpty ? time - start : nil
    }

    /// The members that a fault alone stops, pauses or separates from the leader's side.
    private func disabled(by fault: FaultRecord) -> [String] {
        let voters = self.timeline.voters(at: fault.start)
        let cluster = Reachability(members: voters, under: [fault], at: fault.start)
        let stopped = cluster.down.union(cluster.frozen).sorted()
            .filter { name in self.timeline.members.contains { $0.name == name } }
        return stopped + (cluster.possibleLeaders.isEmpty ? [] : voters.filter(cluster.isCutOff))
    }
}
