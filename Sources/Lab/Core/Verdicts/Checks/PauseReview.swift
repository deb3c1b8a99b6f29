import Faults
import Histories
import LabEvents
import Timelines

/// Finds members that served requests while they were to be paused, between the probes of that fault.
struct PauseReview {
    private(set) var undecided: [Undecided] = []
    /// The pauses that another fault or a restart interrupted.
    private(set) var remarks: [String] = []

    init(of analysis: RunAnalysis) {
        let history = analysis.history
        // If the serving member is unknown, the pause's last probe checks its threads instead.
        // A client program may follow the leader, so another member may have answered.
        guard history.hasEtcdAPI else { return }
        // Elsewhere, a member may be resumed on purpose.
        guard analysis.timeline.start(of: .setup) != nil else {
            return
        }
        let starts = history.events(of: MemberStateEvent.self).filter { $0.event.state == .started }
        for pause in analysis.faults where pause.fault.has(.freezes) && pause.outcome == .effective
        {
            guard let start = pause.effectiveStart, let end = pause.requestedEnd else { continue }
            let during = history.operations[history.operations.countInFront { $0.call <= start }...]
                .prefix { $0.call < end }
            for (index, member) in history.members.enumerated()
            where pause.resolved.contains(member) {
                guard
                    let time = during.first(where: {
                        $0.member == index && $0.outcome == .ok && $0.ret < end
                    })?.ret
                else { continue }
                let sentence =
                    "\(member) served a request at \(analysis.clock.moment(time)), during \"\(pause.rowTitle)\"."
                let isExplained =
                    starts.contains {
                        $0.event.member == member && (start...time).contains($0.time)
                    }
                    || analysis.faults.contains {
                        $0.id != pause.id && $0.resolved.contains(member)
                            && $0.requestedStart <= time && $0.end ?? .max >= start
                    }
                if isExplained {
                    self.remarks.append(
                        "\(sentence) The figures of that fault include the time in which it ran."
                    )
                } else {
                    self.undecided.append(
                        Undecided(.environment, "\(sentence) It was resumed outside the lab.")
                    )
                }
            }
        }
    }
}
