import Faults
import Histories
import LabEvents

/// A unit gave up restarting its member.
package struct StartLimit: Sendable {
    package let member: String
    package let time: Int64
    /// Whether a step was to start or remove the member anyway; the heal after the load is no step.
    package let isPlanned: Bool

    /// Those from the start of the load on, ascending.
    static func all(
        in history: History,
        _ timeline: ClusterTimeline,
        faults: [FaultRecord]
    ) -> [StartLimit] {
        let load = timeline.start(of: .load) ?? .min
        let lastHeal = timeline.start(of: .recovery) ?? .max
        let events = history.events(of: MemberStateEvent.self).filter {
            $0.event.isAtStartLimit && $0.time >= load
        }
        return events.sorted { $0.time < $1.time }.map { time, event in
            let isStartedByStep = faults.contains { step in
                guard step.resolved.contains(event.member), step.requestedStart <= time,
                    time <= step.end ?? .max
                else { return false }
                return step.fault.has(.restartsMembers)
                    || step.fault.process != nil && step.fault.isInstant
                    || step.fault.keepsDown && step.requestedEnd ?? .max < lastHeal
            }
            let isPlanned = isStartedByStep || faults.haveDamaged(event.member, at: time)
            return StartLimit(member: event.member, time: time, isPlanned: isPlanned)
        }
    }
}
