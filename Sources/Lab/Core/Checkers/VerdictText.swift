package import Basics
package import Histories

package struct VerdictText: Sendable {
    private let report: SweepReport
    private let wording: Wording
    private let isTruncated: Bool
    private let checks: CheckerResults

    package init(history: History, checks: CheckerResults) {
        self.report = checks.sweep
        self.checks = checks
        self.wording = Wording(history: history)
        self.isTruncated = history.isTruncated
    }

    /// A few lines: the verdict in a sentence, the witnesses, the counts.
    package var text: String {
        var lines: [String] = []
        switch self.report.verdict {
        case .valid where self.checks.outcomes[.lock] != nil:
            lines.append("valid: revisions are distinct and follow real-time order.\(self.cut)")
        case .valid where self.isTruncated:
            lines.append(
                "valid up to the truncated last line: the history before it is linearizable."
            )
        case .valid:
            lines.append("valid: the history is linearizable.")
        case .invalid(let violation):
            lines.append(
                "invalid (\(violation.name)): \(violation.sentence)\(self.cut)"
            )
            lines += self.evidence(of: violation)
        case .unknown(let undecided):
            lines.append("unknown: \(undecided.sentence)\(self.cut)")
            lines += self.named("undecided", undecided.operations)
        }
        lines += self.guaranteeLines
        lines.append(self.counts)
        return lines.joined(separator: "\n")
    }

    /// The violations and the doubts that `text` states.
    package var stated: CheckOutcome {
        let reports = self.checks.reports.map(\.1)
        var stated = CheckOutcome(
            violations: reports.flatMap(\.violations),
            undecided: reports.flatMap(\.undecided)
        )
        switch self.report.verdict {
        case .valid: break
        case .invalid(let violation): stated.violations.append(violation)
        case .unknown(let undecided): stated.undecided.append(undecided)
        }
        return stated
    }

    private var cut: String {
        self.isTruncated ? " (The last line is truncated and was skipped.)" : ""
    }

    /// One object with the same content, and with more fields.
    package func json(with more: [(String, JSONText)] = []) -> String {
        var fields: [(String, JSONText)] = []
        switch self.report.verdict {
        case .valid: fields.append(("verdict", .string("valid")))
        case .invalid(let violation):
            fields.append(("verdict", .string("invalid")))
            fields += Self.fields(of: violation)
        case .unknown(let undecided):
            fields += [
                ("verdict", .string("unknown")), ("sentence", .string(undecided.sentence)),
                ("operations", .integers(undecided.operations)),
            ]
        }
        fields += [
            ("operations_total", .integer(self.report.operations)),
            ("ok", .integer(self.report.ok)), ("failed", .integer(self.report.failed)),
            ("unknown", .integer(self.report.unknown)),
            ("highest_revision", .integer(self.report.highestRevision)),
            ("gaps", .integer(self.report.gaps)), ("truncated", .boolean(self.isTruncated)),
        ]
        return JSONText.object(fields + self.guaranteeFields + more).compact()
    }

    static func fields(of violation: Violation) -> [(String, JSONText)] {
        [
            ("kind", .string(violation.name)), ("sentence", .string(violation.sentence)),
            ("detail", .string(violation.detail)), ("witness", .integers(violation.witness)),
        ]
    }

    /// What the verdict rests on.
    package var counts: String {
        let canary = self.wording.history.operations.count(where: \.isCanary)
        let outcomes =
            "\(self.report.operations) operations: \(self.report.ok) ok, \(self.report.failed) failed, "
            + "\(self.report.unknown) unknown"
            + (canary > 0 ? ", with \(canary) of the canary" : "")
        let history = self.wording.history
        guard history.subject.hasRevisions, history.operations.first?.kind != .values else {
            return "\(outcomes)."
        }
        return "\(outcomes); highest revision \(self.report.highestRevision), "
            + "with \(self.report.gaps) created by operations with an unknown outcome."
    }

    /// A line for each violation and each doubt, or one that says that all is well.
    private var guaranteeLines: [String] {
        self.checks.reports.flatMap { name, report -> [String] in
            var lines = report.violations.map {
                "invalid (\($0.name)): \($0.sentence)\n  \($0.detail)"
            }
            lines += report.undecided.map { "unknown (\(name)): \($0.sentence)" }
            let kept =
                switch name {
                case .watch: "watches met their guarantees"
                case .lease: "leases met their guarantees"
                case .lock: "lock acquisitions were exclusive, with rising fencing revisions"
                case .users: "requests were served or denied according to their users' permissions"
                }
            if lines.isEmpty { lines = ["valid: \(report.judged) \(kept)."] }
            // The first line of the text already has the lock checker's first result.
            if name == .lock, report.verdict != .valid, report.verdict == self.report.verdict {
                lines.removeFirst()
            }
            return lines + (report.note.map { ["  \($0)"] } ?? [])
        }
    }

    /// The same as fields of an object.
    private var guaranteeFields: [(String, JSONText)] {
        self.checks.reports.map { name, report in
            let violations = report.violations.map { JSONText.object(Self.fields(of: $0)) }
            return (
                name.rawValue,
                .object(
                    [
                        ("judged", .integer(report.judged)), ("violations", .array(violations)),
                        ("undecided", .strings(report.undecided.map(\.sentence))),
                    ] + (report.note.map { [("note", .string($0))] } ?? [])
                )
            )
        }
    }

    package func evidence(of violation: Violation) -> [String] {
        self.wording.evidence(of: violation)
    }

    /// A line for each operation that shows a violation.
    package func witnesses(_ operations: [OperationID]) -> [String] {
        self.named("witness", operations)
    }

    private func named(_ role: String, _ operations: [OperationID]) -> [String] {
        operations.map { "  \(role): \(self.wording.operation($0))" }
    }
}

extension Verdict {
    /// The exit status that says it: 0 holds, 1 violated, 2 inconclusive.
    package var exitCode: Int32 {
        switch self {
        case .valid: 0
        case .invalid: 1
        case .unknown: 2
        }
    }
}
