import Documents
import Histories
package import Results

/// `junit.xml`: a test case for each expectation and one for each probe of each fault.
///
/// A violated expectation is a failure. What is inconclusive, a failed probe among it, is an *error*:
/// JUnit's word for a test that came to no result. It is not *skipped*, which CI systems show as
/// success. The sentence stands in the body too, because some of them drop the attribute `message`.
extension RunResult {
    private typealias TestCase = (String, JUnitDocument.Result)

    package func junitXML(experiment: String, duration: Int64, rerunCommand: String) -> String {
        JUnitDocument(
            experiment: experiment,
            duration: duration,
            suites: [
                ("expectations", self.expectationCases(rerunCommand: rerunCommand)),
                ("faults", self.faults.flatMap(Self.cases)),
            ],
            remarks: self.remarks.filter { $0.kind != .caveat }.map(\.text) + self.caveats
        ).text
    }

    /// A violation or a doubt that no expectation states gets a case of its own, so that a bad run
    /// never looks like a good one.
    private func expectationCases(rerunCommand: String) -> [TestCase] {
        let rerun = rerunCommand.isEmpty ? "" : "\nReproduce: \(rerunCommand)"
        var cases = self.checks.map { check -> TestCase in
            let failure =
                "\(check.explanation) Expected \(check.expected), observed \(check.observed).\(rerun)"
            return ("\(check.title) \(check.expected)", .init(check, failure: failure))
        }
        for (position, violation) in self.violations.enumerated()
        where !self.isStated(violation: position) {
            cases.append((violation.kind, .failure(violation.explanation)))
        }
        let unstated = self.doubts.indices.first {
            !self.doubts[$0].isOfProbe && !self.isStated(doubt: $0)
        }
        if let unstated { cases.append(("decided", .error(self.doubts[unstated].sentence))) }
        return cases
    }

    private static func cases(of fault: ProbedFault) -> [TestCase] {
        fault.probes.map { probe in
            let title = "#\(fault.id) \(fault.title)" + (probe.name.map { ", \($0)" } ?? "")
            return switch probe.outcome {
            case .passed: (title, .passed)
            case .skipped: (title, .skipped(probe.detail))
            case .failed: (title, .error(probe.detail.isEmpty ? "The probe failed." : probe.detail))
            }
        }
    }
}
