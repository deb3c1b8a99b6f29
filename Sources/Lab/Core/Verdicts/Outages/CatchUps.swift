import Checkers
import Faults
import Histories

/// The time that members took to catch up after faults.
struct CatchUps {
    private let timeline: RunTimeline
    /// For each member, the times of its `caughtUp` events, ascending.
    private var times: [String: [Int64]] = [:]
    /// For each member, the faults that disabled it, by their start, with the latest end so far.
    private var setbacks: [String: [(start: Int64, latestEnd: Int64)]] = [:]

    init(history: History, timeline: RunTimeline, faults: [FaultRecord]) {
        self.timeline = timeline
        for event in history.events {
            guard let member = CatchUpEvent(event)?.member else { continue }
            self.times[member, default: []].append(event.time)
        }
        guard !self.times.isEmpty else { return }
        self.times = self.times.mapValues { $0.sorted() }
        for fault in faults.sorted(by: { $0.start < $1.start }) where !fault.fault.isInstant {
            for member in self.disabled(by: fault) {
                let latest = max(self.setbacks[member]?.last?.latestEnd ?? .min, fault.end ?? .max)
                self.setbacks[member, default: []].append((fault.start, latest))
            }
        }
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
        let times = self.times[member] ?? []
        guard let time = times[times.countInFront { $0 < seenFrom }...].first else { return nil }
        guard time > start else { return 0 }
        let setbacks = self.setbacks[member] ?? []
        let last = setbacks[..<setbacks.countInFront { $0.start < time }].last
        if last?.latestEnd ?? .min > start { return nil }
        return self.timeline.dies(member, in: start + 1..<time) ? nil : time - start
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
