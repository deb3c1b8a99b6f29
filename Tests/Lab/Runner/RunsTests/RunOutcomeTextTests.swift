import Experiments
import Faults
import Histories
import LabEvents
import Reports
import Runs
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
            MemberStateEvent(.killed, of: "n1").event(at: second),
            MemberStateEvent(.started, of: "n1").event(at: 8 * second),
        ]
        return history
    }

    /// The terminal's lines for a run with restores at these seconds, and no write from 1.51 s to 8.03 s.
    private func lines(restoring seconds: Range<Int64>...) throws -> [String] {
        var history = self.history
        history.events.removeLast(3)
        for (index, time) in seconds.enumerated() {
            let end = time.upperBound * 1_000_000_000
            let record = FaultRecord(
                id: index + 1,
                fault: try Fault(parsing: "restore a.db --bump-revision 9 --mark-compacted"),
                resolved: ["n1"],
                requestedStart: time.lowerBound * 1_000_000_000,
                requestedEnd: end,
                effectiveStart: end,
                effectiveEnd: end
            )
            history.events.append(FaultStateEvent(record, origin: 0).event(at: end))
        }
        let key = history.symbols.intern("a")
        let put = Transaction(success: [.put(key: key, value: key, lease: 0, wantsPrevious: false)])
        for (index, milliseconds) in [900, 1_500, 1_510, 8_040].enumerated() {
            let time = Int64(milliseconds) * 1_000_000
            let id = history.invoke(process: 0, member: 1, label: 0, transaction: put, at: time)
            let answer = TransactionAnswer(revision: Int64(index + 2), term: 0, results: [.init()])
            history.complete(id, with: answer, at: index == 2 ? 8_030_000_000 : time + 1)
        }
        let report = RunReport(
            RunEvaluation(of: history, against: .undeclared),
            details: RunDetails()
        )
        let text = RunOutcomeText(report, directory: RunDirectory(existing: "/runs/x")).short
        return text.split(separator: "\n").map { $0.split(separator: " ").joined(separator: " ") }
    }

    @Test func `a run with only a restore has a table of operations`() throws {
        let lines = try self.lines(restoring: 1..<8)
        #expect(!lines.contains { $0.contains("No fault") }, "\(lines)")
        for start in [
            "OPERATION NEW", "restore a.db new cluster up to 6.6 s", "… after the restore ",
        ] {
            #expect(lines.contains { $0.hasPrefix(start) }, "\(lines)")
        }
    }

    @Test func `of two restores in one outage, only the second has figures`() throws {
        let lines = try self.lines(restoring: 1..<4, 5..<8)
        #expect(lines.count { $0.contains("new cluster not measurable") } == 1, "\(lines)")
        #expect(lines.count { $0.hasPrefix("… after the restore") } == 1, "\(lines)")
    }

    @Test func `the terminal says verdict, outages, report and the command`() {
        var expectations = Expectations.undeclared
        expectations.linearizable = false
        expectations.operationsMin = 0
        expectations.newLeaderWithin = 5_000_000_000
        var details = RunDetails()
        details.rerunCommand = "tern run quick --seed 7"
        details.store = "etcd 3.5.16"
        let report = RunReport(
            RunEvaluation(of: self.history, against: expectations),
            details: details
        )
        let text = RunOutcomeText(report, directory: RunDirectory(existing: "/runs/x")).short
        let lines = text.split(separator: "\n").map(String.init)
        #expect(lines.last?.hasPrefix("Holds: ") == true)
        #expect(text.hasSuffix(" The store was etcd 3.5.16."))
        #expect(text.contains("The longest time without a leader was 2.0 s, within 5s"))
        #expect(text.contains("NEW LEADER  WRITE OUTAGE  READ OUTAGE  RECOVERY\n"))
        #expect(text.contains("kill @leader → n1  2.0 s  "))
        let detailed = RunOutcomeText(report, directory: RunDirectory(existing: "/runs/x")).detailed
        #expect(detailed.hasSuffix(" The store was etcd 3.5.16."))
        #expect(detailed.contains("kill @leader → n1  2.0 s (n2, term 3)"))
        #expect(
            text.contains("\nreport  /runs/x/report.html\nrerun   tern run quick --seed 7\n")
        )
    }
}
