package import Histories
package import Results
import TerminalText

/// Test cases as JUnit XML.
///
/// A CI system follows a case by its name, so no name may depend on what happened in a run.
/// Jenkins adds up the times of the suites, and GitLab those of the cases, so only one of each has a time.
/// GitLab shows only the body of `failure`, `error` and `skipped`, so the caveats are a skipped case.
package struct JUnitDocument {
    package enum Result {
        case passed
        /// Passed, with the counts that the result rests on.
        case met(evidence: String)
        case failure(String)
        case error(String)
        case skipped(String)
    }

    package typealias TestCase = (String, Result)

    private let experiment: String
    private let overall: [TestCase]
    /// In nanoseconds.
    package var duration: Int64 = 0
    /// The name of the store that ran; empty if it is unknown.
    package var store = ""
    /// The further suites by name; an empty one is left out.
    package var suites: [(String, [TestCase])] = []
    /// The output of the first suite.
    package var remarks: [String] = []

    /// The cases of `overall` and the caveats form the first suite, `run`.
    package init(experiment: String, overall: [TestCase], caveats: [String]) {
        self.experiment = experiment
        let text = caveats.joined(separator: "\n")
        self.overall = overall + [("caveats", caveats.isEmpty ? .passed : .skipped(text))]
    }

    package var text: String {
        let name = Self.escape("tern \(self.experiment)")
        let seconds = Figures.fixed(Double(self.duration) / 1e9, 3)
        let output = (self.store.isEmpty ? [] : ["Store: \(self.store)"]) + self.remarks
        let suites =
            [self.suite("run", self.overall, seconds: seconds, output: output)]
            + self.suites.filter { !$1.isEmpty }.map { self.suite($0, $1) }
        let tally = Self.tally(self.overall + self.suites.flatMap(\.1))
        return """
            <?xml version="1.0" encoding="UTF-8"?>
            <testsuites name="\(name)" \(tally) time="\(seconds)">
            \(suites.joined(separator: "\n"))
            </testsuites>

            """
    }

    private func suite(
        _ name: String,
        _ cases: [TestCase],
        seconds: String = "0",
        output: [String] = []
    ) -> String {
        let className = Self.escape("tern.\(self.experiment).\(name)")
        var lines = [
            "  <testsuite name=\"\(Self.escape(name))\" \(Self.tally(cases)) skipped=\"\(Self.skipped(cases))\" time=\"\(seconds)\">"
        ]
        if !self.store.isEmpty {
            lines.append(
                "    <properties><property name=\"store\" value=\"\(Self.escape(self.store))\"/></properties>"
            )
        }
        lines += cases.enumerated().map { position, test in
            let head =
                "    <testcase classname=\"\(className)\" name=\"\(Self.escape(test.0))\" time=\"\(position == 0 ? seconds : "0")\""
            switch test.1 {
            case .passed: return "\(head)/>"
            case .met(let text): return "\(head)>\n      \(self.output(text))\n    </testcase>"
            case .failure(let text): return self.element(head, "failure", text)
            case .error(let text): return self.element(head, "error", text)
            case .skipped(let text): return self.element(head, "skipped", text)
            }
        }
        if !output.isEmpty { lines.append("    " + self.output(output.joined(separator: "\n"))) }
        return (lines + ["  </testsuite>"]).joined(separator: "\n")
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
