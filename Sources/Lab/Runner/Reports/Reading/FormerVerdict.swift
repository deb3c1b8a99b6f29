import Checkers
import Faults
import Foundation
import Histories
import Verdicts

extension Expectations {
    /// The expectations for a simulated run that does not record how its members' clocks ran: all
    /// that can be checked without the clocks.
    static var simulated: Expectations {
        var expectations = Expectations.undeclared
        expectations.clockDriftMax = 0.999_999
        return expectations
    }
}

/// The `verdict.json` of a run whose history lacks its expectations, because it was recorded
/// before the header had the field `expected`.
struct FormerVerdict: Decodable {
    private struct Run: Decodable {
        var id: String
        var experiment: String
        var workload: String
        var cluster: String
        var store: String
        var lab: String
        var seed: String
        var startedAt: String
    }

    private struct Promise: Decodable {
        var name: String
        var expected: String
    }

    private struct Violation: Decodable {
        var kind: String
        var sentence: String
    }

    private var reproduce: String
    private var run: Run
    private var promises: [Promise]
    private var violations: [Violation]
    private var undecided: [String]

    private enum CodingKeys: String, CodingKey {
        case reproduce, run, violations, undecided
        case promises = "expectations"
    }

    /// Reads a file's text; nil when it is no verdict.
    init?(_ text: String) {
        guard let read = try? JSONDecoder().decode(Self.self, from: Data(text.utf8)) else {
            return nil
        }
        self = read
    }

    /// The run's expectations; nil for a simulation, which records none.
    var expectations: Expectations? {
        guard !self.promises.isEmpty else { return nil }
        var expectations = Expectations()
        func limit(_ name: String) -> String? {
            let text = self.promises.first { $0.name == name }?.expected
            return text.map { $0.hasPrefix("at most ") ? String($0.dropFirst(8)) : $0 }
        }
        expectations.linearizable = limit("linearizable") != nil
        expectations.watch = limit("watch") != nil
        expectations.lease = limit("lease") != nil
        expectations.lostAcks = limit("lostAcks").flatMap { Int($0) }
        expectations.newLeaderWithin = limit("newLeaderWithin").flatMap { try? SpanText.parse($0) }
        expectations.writeOutage = limit("writeOutage").flatMap { try? SpanText.parse($0) }
        return expectations
    }

    /// What was said of the run and no history shows: doubts, and what was seen inside simulated members.
    ///
    /// What the checkers find is found again, if it is still there.
    var known: CheckOutcome {
        let violations = self.violations.map {
            Histories.Violation(name: $0.kind, sentence: $0.sentence)
        }
        return CheckOutcome(
            violations: violations.filter {
                $0.kind == .other && !Self.foundAgain.contains($0.name)
            },
            undecided: self.undecided.map { Undecided(.unspecified, $0) }
        )
    }

    /// Names that former versions gave to what the checkers found.
    private static let foundAgain = [
        "linearizability", "acknowledged-writes", "watch-guarantees",
        "lease-guarantees",
    ]

    var details: RunDetails {
        var details = RunDetails()
        details.id = self.run.id
        details.experiment = self.run.experiment
        details.rerunCommand = self.reproduce
        details.seed = UInt64(self.run.seed) ?? 0
        details.cluster = self.run.cluster
        details.store = self.run.store
        details.lab = self.run.lab
        details.workload = self.run.workload
        details.startedAt = self.run.startedAt
        return details
    }
}
