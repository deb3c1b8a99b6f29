import Basics
package import Histories

/// The verdict on another tool's history, as text and as JSON.
package struct ImportedVerdict {
    private static let warningsMax = 10
    /// Jepsen's threads overtake each other between reading the clock and recording, but not this often.
    private static let operationsPerContradictionMin = 10

    package let outcome: CheckOutcome

    private let history: History
    private let summary: ImportedSummary

    package init(_ outcome: CheckOutcome, _ summary: ImportedSummary, of history: History) {
        self.outcome = outcome
        self.summary = summary
        self.history = history
    }

    /// The same history without a verdict, and without the figures that came with it.
    package func undecided(because doubt: Undecided) -> ImportedVerdict {
        ImportedVerdict(
            CheckOutcome(undecided: [doubt]),
            ImportedSummary(claim: ""),
            of: self.history
        )
    }

    /// The operations on registers count only if they can have influenced a result.
    private var checkedCount: Int {
        self.summary.registerWords?.history.operations.count ?? self.history.operations.count
    }

    private var ignoredFields: [String] { self.history.imported?.ignoredFields ?? [] }

    /// Nil if they are too rare to mention.
    private var timeContradictions: Int? {
        let count = self.history.imported?.contradictingTimes?.contradictions ?? 0
        let isFrequent = count * Self.operationsPerContradictionMin > self.history.operations.count
        return isFrequent ? count : nil
    }

    private var warnings: [String] {
        let fields = self.ignoredFields
        var lines = fields.prefix(Self.warningsMax).map {
            "warning: The check ignores the field \"\($0.prefix(40))\", which divides the operations into groups."
        }
        if fields.count > lines.count {
            lines.append("warning: The JSON output names \(fields.count - lines.count) more.")
        }
        if self.timeContradictions != nil, self.outcome.undecided.isEmpty {
            lines.append(
                "warning: The times of the records contradict their order. Sorted by time, they give the same verdict."
            )
        }
        return lines
    }

    package var text: String {
        let wording = Wording(history: self.history)
        var lines: [String] = []
        for violation in self.outcome.violations {
            lines.append("invalid (\(violation.name)): \(violation.sentence)")
            lines +=
                self.summary.registerWords?.evidence(of: violation)
                ?? wording.evidence(of: violation)
            lines.append("")
        }
        lines += self.outcome.undecided.map { "unknown: \($0.sentence)" }
        if lines.isEmpty { lines = ["valid: \(self.summary.claim)"] }
        lines += self.warnings + self.summary.remarks
        let count = self.checkedCount
        lines.append(count == 1 ? "1 operation was checked." : "\(count) operations were checked.")
        return lines.joined(separator: "\n")
    }

    /// A witness has the indexes of its invocations.
    package var json: String {
        var fields: [(String, JSONText)]
        switch self.outcome.verdict {
        case .valid: fields = [("verdict", .string("valid"))]
        case .unknown(let doubt):
            fields = [("verdict", .string("unknown")), ("sentence", .string(doubt.sentence))]
        case .invalid(var violation):
            violation.witness = violation.witness.map { Int(self.history.operations[$0].call) }
            fields = [("verdict", .string("invalid"))] + VerdictText.fields(of: violation)
        }
        fields.append(("operations_total", .integer(self.checkedCount)))
        if !self.ignoredFields.isEmpty {
            fields.append(("ignored_fields", .strings(self.ignoredFields)))
        }
        if let count = self.timeContradictions {
            fields.append(("time_contradictions", .integer(count)))
        }
        return JSONText.object(fields + self.summary.fields).compact()
    }
}
