import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

@Suite struct DigestTests {
    /// Each report is a member, whose service is its first letter, a position and a digest.
    private func evaluation(
        _ reports: [(String, Int64, String)],
        rosters: [[String]] = []
    ) -> RunEvaluation {
        var history = History()
        history.header = [.init("system", "toy")]
        history.events = rosters.map { names in
            let entries = names.map {
                RosterEvent.Entry(
                    member: $0,
                    isLearner: false,
                    kind: String($0.prefix(1)),
                    version: ""
                )
            }
            return RosterEvent(entries: entries).event(at: 0)
        }
        for (index, (member, position, digest)) in reports.enumerated() {
            let service = String(member.prefix(1))
            let state = StateDigest(
                member: member,
                service: service,
                position: position,
                digest: digest
            )
            history.events.append(state.event(at: Int64(index + 1) * 1_000_000_000))
        }
        return RunEvaluation(of: history, against: Expectations())
    }

    private func status(_ reports: (String, Int64, String)...) -> RunStatus? {
        self.evaluation(reports).results.first { $0.name == .digests }?.status
    }

    @Test func `different digests for one position are a violation with a time and members`() throws
    {
        let evaluation = self.evaluation([("a1", 64, "x"), ("a1", 128, "y"), ("a2", 64, "z")])
        let violation = try #require(evaluation.outcome.violations.first)
        #expect(evaluation.status == .violated && violation.kind == .membersDiffer)
        #expect(violation.time == 3_000_000_000 && violation.detail.contains(/64, a1 .* and a2/))
    }

    @Test func `a member must agree with itself`() {
        #expect(self.status(("a1", 64, "x"), ("a1", 0, "0"), ("a1", 64, "y")) == .violated)
    }

    @Test func `services are not compared with each other`() {
        #expect(self.status(("a1", 64, "x"), ("b1", 64, "y"), ("a2", 64, "x")) == .holds)
    }

    @Test func `digests without a shared position prove nothing`() {
        #expect(self.status(("a1", 63, "x"), ("a2", 64, "y")) == .inconclusive)
        #expect(self.status() == nil)
    }

    @Test func `position 0 is no shared position`() {
        #expect(
            self.status(("a1", 0, "0"), ("a2", 0, "0"), ("a1", 63, "x"), ("a2", 64, "y"))
                == .inconclusive
        )
    }

    @Test func `the check needs two members of a service that have applied something`() throws {
        let runs: [[(String, Int64, String)]] = [
            [("a1", 0, "0"), ("a2", 0, "0")], [("a1", 0, "0"), ("a2", 0, "0"), ("a1", 64, "x")],
            [("a1", 64, "x"), ("b1", 64, "y")],
        ]
        for reports in runs {
            let result = try #require(
                self.evaluation(reports).results.first { $0.name == .digests }
            )
            #expect(result.status == .holds && !result.isApplicable)
        }
    }

    @Test func `digests at position 0 may differ`() {
        #expect(
            self.status(
                ("a1", 0, "p"),
                ("a2", 0, "q"),
                ("a1", 64, "x"),
                ("a2", 64, "x"),
                ("a1", 0, "r")
            ) == .holds
        )
    }

    @Test func `a run names the members that it has not compared`() throws {
        // a3 has other positions, a4 gives no digest, a5 is new, and the service b has no digests.
        let first = ["a1", "a2", "a3", "a4", "b1", "b2"]
        let evaluation = self.evaluation(
            [("a1", 64, "x"), ("a2", 64, "x"), ("a3", 65, "y")],
            rosters: [first, first + ["a5"]]
        )
        let sentence = "No digest of a3 or a4 or a5 was compared with another member's."
        let result = try #require(evaluation.results.first { $0.name == .digests })
        #expect(result.status == .holds && result.sentence == sentence)
        #expect(evaluation.caveats.map(\.sentence) == [sentence])
        #expect(
            DigestComparison(of: evaluation.analysis.history).coverage
                == ["a1": true, "a2": true, "a3": false, "a4": false]
        )
    }

    @Test func `a run that has compared all members names none`() {
        let evaluation = self.evaluation(
            [("a1", 64, "x"), ("a2", 64, "x")],
            rosters: [["a1", "a2"]]
        )
        #expect(evaluation.caveats.isEmpty)
    }
}
