import Faults
import Histories
import LabEvents

/// When each step of a run was active.
struct StepTimes: Sendable {
    /// In order of their requests.
    let faults: [FaultRecord]
    /// The times in which each could keep the cluster from serving.
    let effects: [Range<Int64>]
    /// The starts of their windows, ascending.
    private let starts: [Int64]
    private let end: Int64

    init(
        _ faults: [FaultRecord],
        in history: History,
        _ timeline: ClusterTimeline,
        until end: Int64
    ) {
        let failures = history.failureTimes
        self.faults = faults
        self.end = end
        self.effects = faults.map {
            Self.effect(of: $0, failure: failures[$0.id], timeline, until: end)
        }
        self.starts = faults.map { $0.window(until: end).lowerBound }.sorted()
    }

    /// An operation that the lab gave up at `failure` has no end, but its effect is over when its members run again.
    private static func effect(
        of fault: FaultRecord,
        failure: Int64?,
        _ timeline: ClusterTimeline,
        until end: Int64
    ) -> Range<Int64> {
        var stop = fault.window(until: end).upperBound
        if fault.isOperation, let failure {
            let absences = fault.hit.flatMap { member in
                timeline.spans(of: member).drop { $0.time.upperBound <= failure }
                    .prefix { $0.state != .running }
            }
            stop = absences.map(\.time.upperBound).reduce(failure, max)
        }
        return fault.onset..<max(fault.onset, stop)
    }

    /// A fault's `window`, except that a failed operation ends when its members run again.
    func window(of position: Int) -> Range<Int64> {
        let fault = self.faults[position]
        return fault.isOperation ? self.effects[position] : fault.window(until: self.end)
    }

    /// The effects of the steps that began after this one and before a time, and outlast that time.
    func laterSteps(than position: Int, before time: Int64) -> [Range<Int64>] {
        let later = self.faults.indices[(position + 1)...].prefix {
            self.faults[$0].requestedStart < time
        }
        return later.map { self.effects[$0] }.filter { $0.upperBound > time }
    }

    /// The start of the first step after the end of this one, or else the end of the run.
    func reach(of position: Int) -> Int64 {
        let window = self.window(of: position)
        let least = max(window.upperBound, window.lowerBound + 1)
        let next = self.starts[self.starts.countInFront { $0 < least }...].first
        return max(window.upperBound, min(next ?? self.end, self.end))
    }
}

extension FaultRecord {
    package func touches(_ names: [String]) -> Bool { self.ends.contains(where: names.contains) }
}
