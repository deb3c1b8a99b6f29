import Checkers
package import Histories

/// How the parts of a judgement become findings and doubts.
extension CheckOutcome {
    /// Adds what those who recorded the history knew and its operations do not tell: its events
    /// `finding` and `doubt`.
    mutating func addRecorded(in history: History) {
        for event in history.events {
            let sentence = event["text"] ?? ""
            switch event.name {
            case Self.findingName:
                self.findings.append(
                    Finding(
                        kind: event["kind"] ?? "",
                        sentence: sentence,
                        detail: event["detail"] ?? "",
                        witness: []
                    )
                )
            case Self.doubtName: self.doubt(sentence)
            default: continue
            }
        }
    }

    mutating func add(_ verdict: Verdict) {
        switch verdict {
        case .valid: break
        case .invalid(let violation): self.add(violation)
        case .unknown(let undecided): self.doubt(undecided.sentence)
        }
    }

    mutating func add(_ report: GuaranteeReport?) {
        guard let report else { return }
        for violation in report.violations { self.add(violation) }
        for undecided in report.undecided { self.doubt(undecided.sentence) }
    }

    private mutating func add(_ violation: Violation) {
        let finding = Finding(violation)
        if !self.findings.contains(finding) { self.findings.append(finding) }
    }

    /// Adds a reason to doubt the run, once.
    mutating func doubt(_ sentence: String) {
        if !self.undecided.contains(sentence) { self.undecided.append(sentence) }
    }

    /// Members that hold different data at the same revision.
    mutating func compare(_ agreement: MemberAgreement?, isWanted: Bool) {
        guard let agreement else {
            if isWanted { self.doubt("The members' hashes could not be compared.") }
            return
        }
        switch agreement.agrees {
        case true?: return
        case false?:
            self.findings.append(agreement.difference)
        case nil:
            self.doubt(
                "The members' hashes cannot be compared, because they were compacted to different"
                    + " revisions: \(agreement.hashes)."
            )
        }
    }

    /// Doubts a run with too few successful operations, unless it shows a violation.
    mutating func weigh(_ sweep: SweepReport, least: Int, results: [ExpectationResult]) {
        guard sweep.ok < least else { return }
        if sweep.operations == 0 {
            self.doubt("The history contains no operations.")
        } else if sweep.ok == 0 {
            self.doubt("No operation in the history succeeded.")
        } else if self.findings.isEmpty, !results.contains(where: { $0.status == .violated }) {
            self.doubt(
                "Only \(Figures.quantity(sweep.ok, "operation")) succeeded. Holds requires at"
                    + " least \(Figures.count(least))."
            )
        }
    }
}

extension CheckOutcome {
    private static let findingName = "finding"
    private static let doubtName = "doubt"

    /// The event that tells a judge of something broken which no operation shows.
    package static func event(of finding: Finding, at time: Int64) -> LabEvent {
        LabEvent(
            time: time,
            name: Self.findingName,
            fields: [
                .init("kind", finding.kind), .init("text", finding.sentence),
                .init("detail", finding.detail),
            ]
        )
    }

    package static func doubt(_ sentence: String, at time: Int64) -> LabEvent {
        LabEvent(time: time, name: Self.doubtName, fields: [.init("text", sentence)])
    }
}

extension Finding {
    init(_ violation: Violation) {
        self.init(
            kind: violation.kind.rawValue,
            sentence: violation.sentence,
            detail: violation.detail,
            witness: violation.witness
        )
    }
}
