package import Histories
package import Results
import TerminalText

/// Test cases as JUnit XML.
package struct JUnitDocument {
    package enum Result {
        case passed
        /// Passed, with the counts that the result rests on.
        case met(evidence: String)
        case failure(String)
        case error(String)
        case skipped(String)
    }

    package var experiment: String
    /// In nanoseconds.
    package var duration: Int64
    package var suites: [(String, [(String, Result)])]
    /// The output of the first suite.
    package var remarks: [String] = []

    package init(
        experiment: String,
        duration: Int64,
        suites: [(String, [(String, Result)])],
        remarks: [String] = []
    ) {
        self.experiment = experiment
        self.duration = duration
        self.suites = suites
        self.remarks = remarks
    }

    package var text: String {
        let name = Self.escape("tern \(self.experiment)")
        let seconds = Figures.fixed(Double(self.duration) / 1e9, 3)
        return """
            <?xml version="1.0" encoding="UTF-8"?>
            <testsuites name="\(name)" \(Self.tally(self.suites.flatMap(\.1))) time="\(seconds)">
            \(self.suites.map { self.suite($0, $1, seconds) }.joined(separator: "\n"))
            </testsuites>

            """
    }

    private func suite(_ name: String, _ cases: [(String, Result)], _ seconds: String) -> String {
        let className = Self.escape("tern.\(self.experiment).\(name)")
        let bodies = cases.map { title, result in
            let head =
                "    <testcase classname=\"\(className)\" name=\"\(Self.escape(title))\" time=\"0\""
            switch result {
            case .passed: return "\(head)/>"
            case .met(let text): return "\(head)>\n      \(self.output(text))\n    </testcase>"
            case .failure(let text): return self.element(head, "failure", text)
            case .error(let text): return self.element(head, "error", text)
            case .skipped(let text): return self.element(head, "skipped", text)
            }
        }
        let hasRemarks = !self.remarks.isEmpty && name == self.suites.first?.0
        let remarks = hasRemarks ? ["    " + self.output(self.remarks.joined(separator: "\n"))] : []
        let lines =
            [
                "  <testsuite name=\"\(Self.escape(name))\" \(Self.tally(cases)) skipped=\"\(Self.skipped(cases))\" time=\"\(seconds)\">"
            ]
            + bodies + remarks + ["  </testsuite>"]
        return lines.joined(separator: "\n")
    }

    private func output(_ text: String) -> String {
        "<system-out>\(Self.escape(text))</system-out>"
    }

    private func element(_ head: String, _ kind: String, _ text: String) -> String {
        let body = Self.escape(text)
        return "\(head)>\n      <\(kind) message=\"\(body)\">\(body)</\(kind)>\n    </testcase>"
    }

    private static func skipped(_ cases: [(String, Result)]) -> Int {
        cases.count { if case .skipped = $0.1 { true } else { false } }
    }

    private static func tally(_ cases: [(String, Result)]) -> String {
        var failures = 0
        var errors = 0
        for (_, result) in cases {
            switch result {
            case .passed, .met, .skipped: continue
            case .failure: failures += 1
            case .error: errors += 1
            }
        }
        return "tests=\"\(cases.count)\" failures=\"\(failures)\" errors=\"\(errors)\""
    }

    private static func escape(_ text: String) -> String { Markup.escape(text) }
}

extension JUnitDocument.Result {
    package init(_ status: RunStatus, _ text: String) {
        self = status == .holds ? .passed : status == .violated ? .failure(text) : .error(text)
    }

    /// The result of an expectation; `failure` is the message of a violation.
    package init(_ check: RunResult.Check, failure: String) {
        self =
            switch check.status {
            case .holds where !check.isApplicable: .skipped("Not applicable: \(check.observed).")
            case .holds: check.evidence.isEmpty ? .passed : .met(evidence: check.evidence)
            case .violated: .failure(failure)
            case .inconclusive: .error(check.statement)
            }
    }
}
