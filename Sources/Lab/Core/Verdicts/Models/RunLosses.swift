import Checkers
import Faults
import Histories
import LabEvents
import Timelines

/// The writes that a run's collections lacked at the end, or before a step that may have brought them back.
struct RunLosses: LostElements {
    let final: FinalElements
    private(set) var lost: [OperationID]
    private(set) var loss: Violation?
    private(set) var doubt: Undecided?

    init(of analysis: RunAnalysis) {
        let history = analysis.history
        self.final = FinalElements(of: history, leader: analysis.finalLeader)
        (self.lost, self.loss, self.doubt) = (self.final.lost, self.final.loss, self.final.doubt)
        for (end, event) in history.events(of: InterimReadEvent.self) {
            let reads = FinalElements(
                of: history,
                leader: analysis.intactLeader(from: event.lastRound, to: end),
                interim: .init(step: event.step, start: event.start, time: event.lastRound...end)
            )
            self.lost = Set(self.lost + reads.lost).sorted()
            self.loss = [self.loss, reads.loss].compactMap(\.self).min {
                $0.witness[0] < $1.witness[0]
            }
            if self.loss?.witness == reads.loss?.witness, self.lost.count > reads.lost.count {
                self.loss?.sentence += " More are missing from the final reads."
            }
            self.doubt = self.doubt ?? reads.doubt
        }
    }
}

extension RunAnalysis {
    /// The member that led during all final reads; nil if that is unknown.
    ///
    /// A cluster with two claimants has not recovered.
    fileprivate var finalLeader: String? {
        let hasRecovered = !self.history.events(of: Undecided.self).contains {
            [.noRecovery, .faultNotHealed].contains($0.event.reason)
        }
        guard hasRecovered, let start = self.timeline.start(of: .final) else { return nil }
        let end = self.history.events(of: ProgressEvent.self).last?.time ?? self.duration
        return self.intactLeader(from: start, to: end)
    }

    /// A leader on a damaged disk does not count, because it may still be copying its data from the others.
    fileprivate func intactLeader(from start: Int64, to end: Int64) -> String? {
        let span = self.timeline.leaders.first {
            $0.time.contains(start) && $0.time.upperBound >= end
        }
        guard let leader = span?.member, !self.faults.haveDamaged(leader, at: start) else {
            return nil
        }
        return leader
    }
}
