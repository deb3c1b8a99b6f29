import Faults
import Histories
import Lab
import Reports
import Testing
import Verdicts

@Suite struct RunOutcomeTextTests {
    /// n1 leads and is killed at 1 s; n2 leads from 3 s on.
    private var history: History {
        var history = History()
        for name in ["n1", "n2", "n3"] { _ = history.member(name) }
        let second: Int64 = 1_000_000_000
        let record = FaultRecord(
            id: 1,
            fault: .kill(.leader, signal: 9),
            resolved: ["n1"],
            requestedStart: second,
            requestedEnd: 8 * second,
            effectiveStart: second,
            effectiveEnd: 8 * second
        )
        let fault = record.fields(phase: .healed).map { LabEvent.Field($0.name, $0.value) }
        history.events = [
            .init(time: 0, name: "leader", fields: [.init("member", "n1"), .init("term", "2")]),
            .init(
                time: 3 * second,
                name: "leader",
                fields: [.init("member", "n2"), .init("term", "3")]
            ),
            .init(time: 8 * second, name: "fault", fields: fault),
        ]
        return history
    }

    @Test func `the terminal says verdict, outages, report and the command`() {
        var expectations = Expectations.unspoken
        expectations.operationsMin = 0
        expectations.newLeaderWithin = 5_000_000_000
        var details = RunDetails()
        details.rerunCommand = "tern run quick --seed 7"
        let report = RunReport(Judgement(of: self.history, held: expectations), details: details)
        let text = RunOutcomeText.text(report, directory: RunDirectory(existing: "/runs/x"))
        let lines = text.split(separator: "\n").map(String.init)
        #expect(lines[0].hasPrefix("Holds: "))
        #expect(text.contains("newLeaderWithin: expected at most 5s, observed 2s"))
        #expect(text.contains("NEW LEADER       WRITE OUTAGE  READ OUTAGE  RECOVERY\n"))
        #expect(text.contains("kill @leader → n1  2s (n2, term 3)"))
        #expect(
            lines.suffix(2) == ["report  /runs/x/report.html", "rerun   tern run quick --seed 7"]
        )
    }
}
