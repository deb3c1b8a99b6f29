import Checkers
import Faults
import Histories

/// The downtime that cluster operations cause on purpose.
///
/// The store is not responsible for it.
struct PlannedDowntime {
    /// For each time that an operation stopped or added a member, a `stop` fault with the same effect.
    private(set) var stops: [FaultRecord] = []
    /// The times in which a restore was in progress.
    private(set) var restores: [Range<Int64>] = []

    init(history: History, timeline: RunTimeline, faults: [FaultRecord], end: Int64) {
        let operations = faults.filter(\.isOperation)
        var requests: [String: [Int64]] = [:]
        for event in history.events where !operations.isEmpty && event.name == "member" {
            guard let member = event["member"], ["stopping", "killed"].contains(event["state"])
            else { continue }
            requests[member, default: []].append(event.time)
        }
        for operation in operations {
            let window = operation.window(until: end)
            if operation.isRestore { self.restores.append(window) }
            for member in operation.hit {
                let joins = timeline.roles(of: member).map(\.time.lowerBound)
                for start in (requests[member] ?? []) + joins where window.contains(start) {
                    self.addStop(of: member, from: start, until: window.upperBound, timeline)
                }
            }
        }
        for time in timeline.restores where !self.restores.contains(where: { $0.contains(time) }) {
            self.restores.append(Self.downtime(around: time, timeline))
        }
    }

    /// Adds the time until the member runs again, at most until the operation's end.
    private mutating func addStop(
        of member: String,
        from start: Int64,
        until end: Int64,
        _ timeline: RunTimeline
    ) {
        let spans = timeline.spans(of: member)
        let later = spans[spans.countInFront { $0.time.upperBound <= start }...]
            .prefix { $0.time.lowerBound < end }
        guard let down = later.firstIndex(where: { $0.state == .down || $0.state == .starting })
        else { return }
        let ready = later[down...].first { $0.state == .running }?.time.lowerBound
        self.stops.append(
            FaultRecord(
                id: 0,
                fault: .stop(.member(member)),
                resolved: [member],
                requestedStart: start,
                requestedEnd: ready ?? end
            )
        )
    }

    /// For a restore without a fault record: from the first stop to the last member's readiness.
    private static func downtime(around time: Int64, _ timeline: RunTimeline) -> Range<Int64> {
        var (start, stop) = (time, time + 1)
        for (_, spans) in timeline.members {
            let later = spans[spans.countInFront { $0.time.upperBound <= time }...]
                .prefix { $0.state != .running }
            guard let first = later.first, let last = later.last, first.time.contains(time) else {
                continue
            }
            (start, stop) = (min(start, first.time.lowerBound), max(stop, last.time.upperBound))
        }
        return start..<stop
    }
}
