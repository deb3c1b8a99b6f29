import Histories
import LabEvents
import Results
import Timelines

extension RunEvaluation {
    /// Sentences that follow the verdict: crashes, likely causes and next steps.
    package var remarks: [String] { self.remarksWithKinds.map(\.text) }

    var remarksWithKinds: [Remark] {
        guard self.hasRemarks else { return [] }
        let history = self.analysis.history
        func remarks(_ kind: Remark.Kind, _ texts: [String]) -> [Remark] {
            texts.map { Remark(kind, $0) }
        }
        // The sentence of a run that holds has its exits and its caveats.
        let holds = self.status == .holds
        var all = remarks(.fact, holds ? [] : self.analysis.exits.sentences + self.startLimitFacts)
        all += self.findings.checks.flatMap(\.remarks)
        all += remarks(.caveat, holds ? [] : self.caveatSentences)
        all += self.advice
        all += remarks(.omittedStep, UnsupportedEvent.remarks(on: history))
        all += remarks(.fact, AnomalyEvent.remarks(on: history))
        all += remarks(.fact, FaultDelayEvent.remarks(on: history, faults: self.analysis.faults))
        return all
    }

    /// A violated run does not list its doubts, but a unit that gave up may explain its violation.
    private var startLimitFacts: [String] {
        guard self.status == .violated, let check = self.findings[.unitsKeptStarting] else {
            return []
        }
        let stated = self.findings.checks.map(\.stated.doubt)
        return zip(check.doubts, check.doubtPositions).filter { !stated.contains($1) }.map(
            \.0.sentence
        )
    }
}
