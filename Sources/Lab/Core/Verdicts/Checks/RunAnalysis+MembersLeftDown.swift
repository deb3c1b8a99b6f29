import Faults
import Histories
import LabEvents
import Timelines

extension RunAnalysis {
    /// A doubt for each member of a system's services that stays down or keeps exiting.
    ///
    /// No final read need go through them, so no other check would notice.
    func membersLeftDown(_ services: MemberServices) -> [Undecided] {
        guard let load = self.timeline.start(of: .load), let end = self.timeline.start(of: .final),
            !self.history.events(of: Undecided.self).contains(where: {
                $0.event.reason == .noRecovery
            })
        else { return [] }
        let roster = self.history.events(of: RosterEvent.self).last?.event.entries ?? []
        let subjects = self.timeline.voters(at: end)
        let crashed = self.history.crashes.map(\.event.member)
        let lastHeal = self.faults.compactMap(\.end).max() ?? load
        let changes = self.history.events(of: MemberStateEvent.self).filter { $0.time < end }
        return roster.map(\.member).compactMap { member in
            guard services.service(of: member) != nil, !self.faults.haveDamaged(member, at: end)
            else { return nil }
            let state = changes.last { $0.event.member == member }?.event.state
            let exits = self.exits.filter { $0.process == member && $0.selfFencing == nil }
            // A service beside the one under test may be a job that finishes.
            let mayFinish = !subjects.contains(member) && !crashed.contains(member)
            if state == .failed || state == .exited, !mayFinish {
                return Undecided(
                    .noRecovery,
                    "\(member) exited and stayed down; see logs/\(member).log."
                )
            }
            guard exits.count(where: { lastHeal < $0.time && $0.time < end }) > 1 else {
                return nil
            }
            return Undecided(
                .noRecovery,
                "\(member) kept exiting without a fault; see logs/\(member).log."
            )
        }
    }
}
