import Assessments
import Documents
import Faults
import Histories
import LabEvents
import Results
import ResultText
import TerminalText
import Timelines
import Verdicts

/// The figures of a fault that its row shows on demand, each with its meaning.
struct EventDetails {
    private let row: FaultOutage
    private let report: RunReport
    private let words: TimeWords

    init(_ row: FaultOutage, in report: RunReport) {
        self.row = row
        self.report = report
        self.words = report.timeWords
    }

    /// What was asked for, where the row's title and interval differ from it.
    var request: [Fact] {
        let fault = self.report.faults[self.row.fault]
        let requested = self.report.clock.window(fault.requestedStart, fault.requestedEnd)
        var facts: [Fact] = []
        if fault.rowTitle != fault.shortTitle {
            facts.append(Fact(name: "Step", value: fault.rowTitle))
        }
        if requested != self.report.effectiveTime(of: fault) {
            facts.append(Fact(name: "Requested", value: requested))
        }
        return facts
    }

    /// `hasKills` says that a container's limit killed a member meanwhile.
    func figures(hasKills: Bool) -> [Fact] {
        let errors = self.errors.joined(separator: "; ")
        return [self.catchUp, self.redundancy(hasKills: hasKills), self.lostWrites, self.terms]
            .compactMap(\.self) + [Fact(name: "Errors", value: errors)]
    }

    /// The most frequent first.
    private var errors: [String] {
        let all = self.row.errors
        if all.isEmpty { return [self.report.history.operations.isEmpty ? "-" : "none"] }
        var parts = all.prefix(3).map { error in
            let meaning = error.outcome == .info ? "unknown" : "failed"
            return "\(Figures.count(error.count)) \(meaning): \(ErrorName.text(error.error))"
        }
        if all.count > 3 { parts.append(Figures.quantity(all.count - 3, "more error type")) }
        return parts
    }

    private var catchUp: Fact? {
        let steps = self.words.times.steps
        let step = steps[self.row.fault]
        guard
            step.catchUp != nil || step.needsCatchUp && steps.contains(where: { $0.catchUp != nil })
        else { return nil }
        return Fact(
            name: "Catch-up",
            value: self.words.catchUp(step),
            note:
                "The time from the end of the fault, or from a member's start in an operation, until the member had applied the leader's commit index."
        )
    }

    /// Nil for a system, whose catch-up the lab does not see.
    private func redundancy(hasKills: Bool) -> Fact? {
        guard self.report.history.hasEtcdAPI else { return nil }
        let value =
            switch self.report.overview.events[self.row.fault].redundancy {
            case .kept: hasKills ? "lost by the kill" : "kept"
            case .restored(let time): self.words.polledTime(Bounds(exactly: time))
            case .reduced: "fewer voters"
            case .notObserved: "not observed"
            }
        return Fact(
            name: "Full redundancy",
            value: value,
            note:
                "The time from the request to heal, or from the start of a restart or an operation, until the affected voters had caught up."
        )
    }

    /// Nil for a system, in which the lab does not see the event that lost a write.
    private var lostWrites: Fact? {
        guard self.report.history.hasEtcdAPI else { return nil }
        let count = self.report.overview.events[self.row.fault].lostWrites
        return Fact(
            name: "Writes lost",
            value: count.map { Figures.count($0) } ?? "unknown",
            note:
                "The acknowledged writes that a restore rolled back; the cause of any other loss is unknown."
        )
    }

    private var terms: Fact? {
        guard self.report.history.subject.hasTerms else { return nil }
        return Fact(
            name: "New terms",
            value: self.row.termsBurnt?.description ?? "unknown",
            note: "The terms that began in its elections."
        )
    }
}
