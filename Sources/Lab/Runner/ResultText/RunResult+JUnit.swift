import Documents
import Histories
package import Results

/// `junit.xml`: a test case for each expectation, and a few for the run as a whole.
///
/// A violated expectation is a failure. What is inconclusive, a failed probe among it, is an *error*:
/// JUnit's word for a test that came to no result. It is not *skipped*, which CI systems show as
/// success. The sentence stands in the body too, because some of them drop the attribute `message`.
extension RunResult {
    package func junitXML(
        experiment: String,
        store: String,
        duration: Int64,
        rerunCommand: String
    ) -> String {
        let rerun = rerunCommand.isEmpty ? "" : "\nReproduce: \(rerunCommand)"
        // The first two have what no expectation states, so that a bad run never looks like a good one.
        var document = JUnitDocument(
            experiment: experiment,
            overall: [
                ("decided", self.otherDoubt), ("no other violation", self.otherViolations(rerun)),
                ("faults", self.faultProbes),
            ],
            caveats: self.caveats
        )
        (document.store, document.duration) = (store, duration)
        let expectations = self.checks.map { check -> JUnitDocument.TestCase in
            let failure =
                "\(check.explanation) Expected \(check.expected), observed \(check.observed).\(rerun)"
            return ("\(check.title) \(check.expected)", .init(check, failure: failure))
        }
        document.suites = [("expectations", expectations)]
        document.remarks = self.remarks.filter { $0.kind != .caveat }.map(\.text)
        return document.text
    }

    private var otherDoubt: JUnitDocument.Result {
        let unstated = self.doubts.indices.first {
            !self.doubts[$0].isOfProbe && !self.isStated(doubt: $0)
        }
        return unstated.map { .error(self.doubts[$0].sentence) } ?? .passed
    }

    private func otherViolations(_ rerun: String) -> JUnitDocument.Result {
        let lines = self.violations.enumerated().filter { !self.isStated(violation: $0.offset) }
            .map { "\($1.kind): \($1.explanation)" }
        return lines.isEmpty ? .passed : .failure(lines.joined(separator: "\n") + rerun)
    }

    /// One case for all faults, because the seed and the leaders decide which there are.
    private var faultProbes: JUnitDocument.Result {
        guard !self.faults.isEmpty else { return .skipped("No fault was injected.") }
        func lines(_ outcome: ProbedFault.Probe.Outcome) -> [String] {
            self.faults.flatMap { fault in
                fault.probes.filter { $0.outcome == outcome }.map { probe in
                    let name = probe.name.map { ", \($0)" } ?? ""
                    let detail = probe.detail.isEmpty ? "" : ": \(probe.detail)"
                    return "#\(fault.id) \(fault.title)\(name)\(detail)"
                }
            }
        }
        let failed = lines(.failed)
        guard failed.isEmpty else { return .error(failed.joined(separator: "\n")) }
        let evidence =
            self.faults.map { "#\($0.id) \($0.title)" }
            + lines(.skipped).map { "Not probed: \($0)" }
        return .met(evidence: evidence.joined(separator: "\n"))
    }
}
