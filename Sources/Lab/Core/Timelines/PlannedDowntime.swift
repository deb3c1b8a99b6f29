import Faults
import Histories
import LabEvents

/// The times in which the lab's steps kept each member from running.
///
/// Such a time begins with the lab's signal, and lasts until the member is started again, or until its unit
/// gives up. An exit of the member's own, a kill by a container's limits or a signal from outside begins none.
struct PlannedDowntime {
    private static let promptExit: Int64 = 2_000_000_000

    /// Ascending, by member.
    private(set) var times: [String: [Range<Int64>]] = [:]

    init(in history: History, _ timeline: ClusterTimeline, faults: [FaultRecord]) {
        let changes = Dictionary(
            grouping: history.events(of: MemberStateEvent.self),
            by: \.event.member
        )
        let evictions = history.events(of: ContainerEvent.self).filter { $0.event.cause != nil }
        let damage = faults.filter { $0.fault.has(.discardsData) || $0.fault.kind.damagesDisk }
        let limits = StartLimit.all(in: history, timeline, faults: faults).filter { !$0.isPlanned }
        for (member, spans) in timeline.members {
            let events = changes[member, default: []]
            let evicted = evictions.filter { $0.event.member == member }.map(\.time).sorted()
            let signalled = Self.afterSignals(events, evictions: evicted)
            let holds = faults.filter { $0.fault.keepsDown && $0.resolved.contains(member) }
                .map(\.requestedStart).sorted()
            let failures = limits.filter { $0.member == member }.map(\.time)
            var planned = timeline.stops[member, default: []].flatMap(signalled.parts)
            for span in spans where span.state == .down || span.state == .paused {
                let time = span.time
                let failure = failures[failures.countInFront { $0 < time.lowerBound }...].first
                let end = min(time.upperBound, failure ?? .max)
                let isDamaged =
                    span.state == .down && damage.haveDamaged(member, at: time.lowerBound)
                if isDamaged {
                    planned.append(time)
                } else {
                    planned += signalled.parts(of: time.lowerBound..<end)
                }
                // A step can keep a member down that had already ended by itself.
                let hold = holds[holds.countInFront { $0 <= time.lowerBound }...].first
                if let hold, span.state == .down, hold < time.upperBound {
                    planned.append(hold..<time.upperBound)
                }
            }
            self.times[member] = planned.merged
        }
    }

    /// The times from each signal of a step until the member runs again.
    private static func afterSignals(
        _ events: [(time: Int64, event: MemberStateEvent)],
        evictions: [Int64]
    ) -> [Range<Int64>] {
        var times: [Range<Int64>] = []
        var processStart = Int64.min
        var signal: Int64?
        var otherSignal: Int64?
        for (time, event) in events {
            switch event.state {
            case .killed where !event.asksToStop && event.signal ?? 9 != 9: otherSignal = time
            case .exited:
                // A process can survive such a signal, so only a prompt exit is the step's.
                if let sent = otherSignal, time - sent <= Self.promptExit {
                    signal = signal ?? sent
                }
            case .killed, .stopping, .paused:
                let isEvicted = evictions.count(in: processStart..<max(processStart, time + 1)) > 0
                let isStep = !event.isExternal && (event.state == .paused || !isEvicted)
                if isStep { signal = signal ?? time }
            case .started, .running:
                if let start = signal, start < time { times.append(start..<time) }
                signal = nil
                if event.state == .started { processStart = time }
            default: break
            }
        }
        return (times + (signal.map { [$0..<Int64.max] } ?? [])).merged
    }
}
