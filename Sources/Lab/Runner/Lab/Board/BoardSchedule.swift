import Clusters
package import Faults

/// Turns the events of a cluster into a schedule that repeats them on a fresh one.
///
/// All times are on the monotonic clock. It does no I/O.
package struct BoardSchedule: Sendable {
    private struct Step {
        var fault: Fault
        var members: [String]
        var time: Range<Int64>
    }

    private static let second: Int64 = 1_000_000_000
    /// The longest time without a fault that a schedule by hand keeps.
    private static let pauseMax = 5 * Self.second
    private static let precision = Self.second / 10

    private let start: Int64
    private var leaders: [(time: Int64, member: String)]
    private var stops: [(member: String, start: Int64, end: Int64?)]

    /// `leader` and `down` describe the cluster at `start`.
    package init(start: Int64, leader: String, down: [String] = []) {
        self.stops = down.map { ($0, start, nil) }
        self.start = start
        self.leaders = [(.min, leader)]
    }

    package mutating func take(_ event: SupervisorEvent) {
        switch event {
        case .leader(let change): self.leaders.append((change.time, change.member))
        case .member(let event) where event.kind == .stopping:
            self.stops.append((event.member, event.time, nil))
        case .member(let event) where event.kind == .started:
            for index in self.stops.indices where self.stops[index].member == event.member {
                self.stops[index].end = self.stops[index].end ?? event.time
            }
        default: break
        }
    }

    /// The schedule of these faults, and of the members that were stopped by hand, up to `now`.
    ///
    /// With `loadStart`, times count from it. Otherwise the schedule begins after two seconds, and long
    /// pauses are shortened. `omitted` are the restores of backups that the schedule does not take.
    package func schedule(
        of records: [FaultRecord],
        loadStart: Int64?,
        now: Int64
    ) -> (schedule: FaultSchedule, end: Int64, omitted: [Fault]) {
        let all = self.steps(of: records, now: now)
        var origin = loadStart ?? (all.first?.time.lowerBound ?? now) - 2 * Self.second
        var (steps, omitted) = ([ScheduledFault](), [Fault]())
        var end = origin
        for (index, step) in all.enumerated() {
            if loadStart == nil { origin += max(0, step.time.lowerBound - end - Self.pauseMax) }
            end = max(end, step.time.upperBound)
            // With a role, two faults that overlap could meet on one member, and the second is refused.
            let isAlone = all.indices.allSatisfy {
                $0 == index || all[$0].fault.link != nil || !all[$0].time.overlaps(step.time)
            }
            let fault = self.repeatable(step, mayUseRole: isAlone)
            if case .restore(let file, _) = fault.operation,
                !steps.contains(where: { $0.fault.operation == .backup(file: file) })
            {
                omitted.append(step.fault)
                continue
            }
            let at = Self.rounded(step.time.lowerBound - origin)
            let length = max(Self.precision, Self.rounded(step.time.upperBound - origin) - at)
            let lasts = !fault.isInstant && !fault.runsToCompletion
            steps.append(ScheduledFault(at: at, fault: fault, duration: lasts ? length : nil))
        }
        return (FaultSchedule(steps), Self.rounded(end - origin), omitted)
    }

    private func steps(of records: [FaultRecord], now: Int64) -> [Step] {
        func time(_ start: Int64, _ end: Int64?) -> Range<Int64> {
            max(start, self.start)..<max(start, self.start, end ?? now)
        }
        var steps = records.filter { $0.outcome != .ineffective && $0.end ?? now > self.start }.map
        {
            Step(fault: $0.fault, members: $0.resolved, time: time($0.requestedStart, $0.end))
        }
        // `tern stop` and `tern restart` leave no record. Faults and operations stop members too.
        for stop in self.stops {
            let isExplained = records.contains {
                $0.resolved.contains(stop.member)
                    && $0.requestedStart <= stop.start && stop.start <= $0.effectiveEnd ?? .max
            }
            guard !isExplained, let fault = try? Fault(words: ["stop", stop.member]) else {
                continue
            }
            steps.append(
                Step(fault: fault, members: [stop.member], time: time(stop.start, stop.end))
            )
        }
        return steps.sorted { $0.time.lowerBound < $1.time.lowerBound }
    }

    /// A fault without the details that hold only for this cluster: its leader, revisions and paths.
    private func repeatable(_ step: Step, mayUseRole: Bool) -> Fault {
        let fault = step.fault
        switch fault.operation {
        case .compact: return fault.with(.compact(revision: nil))
        case .add(nil, let isLearner):
            return fault.with(.add(name: step.members.first, isLearner: isLearner))
        case .backup, .restore:
            return fault.mappingPaths { String($0.split(separator: "/").last ?? "backup.db") }
        case .some: return fault
        case nil:
            let leader = self.leaders.last { $0.time <= step.time.lowerBound }?.member ?? ""
            guard mayUseRole, fault.targets == [.member(leader)] else { return fault }
            var words = fault.description.split(separator: " ").map(String.init)
            guard let index = words.dropFirst().firstIndex(of: leader) else { return fault }
            words[index] = Target.leader.description
            return (try? Fault(parsing: words.joined(separator: " "))) ?? fault
        }
    }

    private static func rounded(_ time: Int64) -> Int64 {
        (max(0, time) + Self.precision / 2) / Self.precision * Self.precision
    }
}
