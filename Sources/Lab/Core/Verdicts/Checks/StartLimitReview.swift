import Faults
import Histories
import LabEvents
import Timelines

/// Names the members whose units gave up at their start limit.
///
/// In production nobody would start them again, so the lab's start is no recovery unless a step planned it.
struct StartLimitReview {
    private(set) var doubt: Undecided?
    /// On the members that a step planned to start again, or to remove.
    private(set) var remarks: [String] = []

    init(of course: RunCourse) {
        let load = course.timeline.start(of: .load) ?? .min
        let limits = course.history.events(of: MemberStateEvent.self).filter {
            $0.event.isAtStartLimit && $0.time >= load
        }.map { (time: $0.time, member: $0.event.member) }
        func clause(planned: Bool) -> String? {
            let own = limits.filter {
                Self.isPlanned($0.member, at: $0.time, in: course) == planned
            }
            guard let first = own.first else { return nil }
            let names = Set(own.map(\.member)).sorted()
            return "\(names.joined(separator: ", ")) reached the start limit of"
                + " \(names.count == 1 ? "its unit" : "their units") at \(course.clock.moment(first.time))"
        }
        self.doubt = clause(planned: false).map {
            Undecided(.noRecovery, "\($0), after which only a manual start helps.")
        }
        self.remarks =
            clause(planned: true).map {
                ["\($0), during a step that was to start or remove members."]
            } ?? []
    }

    /// Whether a step decides when the member runs again; the heal after the load is no step.
    private static func isPlanned(_ member: String, at time: Int64, in course: RunCourse) -> Bool {
        let lastHeal = course.timeline.start(of: .recovery) ?? .max
        return course.faults.haveDamaged(member, at: time)
            || course.faults.contains { step in
                let end = step.end ?? .max
                guard step.resolved.contains(member), step.requestedStart <= time, time <= end
                else { return false }
                return step.fault.has(.restartsMembers) || step.fault.process?.effect == .restart
                    || step.fault.keepsDown && step.requestedEnd ?? .max < lastHeal
            }
    }
}
