import Checkers
import Faults
import Histories
import LabEvents
import Reports
import Results
import ResultText
import TerminalText
import Testing

/// How recorded times, names and values are displayed, and that JSON keeps them.
@Suite struct DisplayTests {
    private let report = StaleReadRun.report()

    @Test(arguments: [ReportForm.html, .markdown])
    func `times count from the start of the load`(_ form: ReportForm) {
        let text = self.report.text(as: form)
        for shown in ["4.000–5.000 s", "4.100000 s", "4.900000 s", "after 2.60 s of setup"] {
            #expect(text.contains(shown), "no \(shown)")
        }
        for recorded in ["6.600–", "6.700000 s", "7.500000 s"] { #expect(!text.contains(recorded)) }
    }

    @Test func `the terminal shows the checker's times since the start of the load`() {
        let text = self.report.result.lines.joined(separator: "\n")
        #expect(text.contains("called at 4.100000 s") && text.contains("called at 4.900000 s"))
    }

    @Test(arguments: [ReportForm.html, .markdown, .junit])
    func `a harness delay has its time since the start of the load`(_ form: ReportForm) {
        var history = StaleReadRun.history(isStale: false)
        let delay = LabDelay(place: "client c1", time: 7_600_000_000, length: 700_000_000)
        history.events.append(delay.event)
        let text = StaleReadRun.report(history).text(as: form)
        #expect(text.contains("700 ms at 5.000 s") && !text.contains("7.600 s"))
    }

    @Test func `a time in a crash log is not moved to the load's clock`() {
        var history = StaleReadRun.history(isStale: false)
        var crash = MemberCrash(member: "n1")
        crash.signal = 11
        crash.log = ["panic: it took 3.500 s"]
        history.events.append(crash.event(at: 7_600_000_000))
        #expect(StaleReadRun.report(history).text(as: .markdown).contains("it took 3.500 s"))
    }

    @Test func `the timeline's axis has its zero at the start of the load`() throws {
        let page = self.report.text(as: .html)
        #expect(page.contains(/<text x="0(\.0)?" y="11" text-anchor="start">0(\.0)? s</))
    }

    @Test(arguments: [ReportForm.html, .markdown])
    func `names and values are displayed for people`(_ form: ReportForm) {
        let text = self.report.text(as: form)
        for shown in [
            "client c5 → n1", "deadline exceeded (reported by the client)", "resource exhausted",
            "ternd (as etcd 3.6.14)", "1 more error type",
            form == .html ? "write &quot;a&quot; = &quot;1.2&quot;" : #"write "a" = "1.2""#,
        ] {
            #expect(text.contains(shown), "no \(shown)")
        }
        for raw in ["client 22", "deadlineExceeded", "tern 3.6.14", "1.2~", "1.2\\~", "types"] {
            #expect(!text.contains(raw), "\(raw) is shown")
        }
    }

    @Test func `JSON keeps the recorded times, names and values`() {
        let text = self.report.text(as: .json)
        for recorded in ["6600000000", "deadlineExceeded", "\"tern 3.6.14\"", "1.2~~~~"] {
            #expect(text.contains(recorded), "no \(recorded)")
        }
    }

    @Test func `a last write that times out at another member is no outage`() {
        var history = StaleReadRun.history(isStale: false)
        let key = history.symbols.intern("b")
        let id = history.invoke(
            process: 3,
            member: 1,
            label: 0,
            transaction: Transaction(success: [
                .delete(key: key, rangeEnd: nil, wantsPrevious: false)
            ]),
            at: 6_701_000_000
        )
        history.complete(id, outcome: .info, error: 0, at: 7_701_000_000)
        #expect(!StaleReadRun.report(history).text(as: .html).contains("no writes for"))
    }

    /// With only one read, its wait is all that is known of the latency.
    @Test(arguments: [80, 640] as [Int64])
    func `a single slow read is not drawn as an outage`(_ wait: Int64) {
        var history = StaleReadRun.history(isStale: false)
        history.events.removeLast()
        let read = history.operations.count - 1
        history.operations[read].call = 7_497_000_000
        history.operations[read].ret = 7_497_000_000 + wait * 1_000_000
        let page = StaleReadRun.report(history).text(as: .html)
        let titles = page.matches(of: /<title>no serializable reads(?: for )?([^<]*)/)
        #expect(titles.map { String($0.1) } == [])
    }

    @Test func `an ordinary pause is not drawn, even at a fault`() {
        var history = SmallRun.history()
        // Every step of 100 ms has an acknowledged write.
        let write = history.operations[0]
        history.operations = [(1_990, 1_995), (1_996, 2_060), (2_061, 2_070), (2_071, 2_080)].map {
            var operation = write
            (operation.call, operation.ret) = (Int64($0) * 1_000_000, Int64($1) * 1_000_000)
            return operation
        }
        let page = RunReport(
            history: history,
            outcome: CheckOutcome(),
            faults: SmallRun.report().faults,
            details: RunDetails()
        ).text(as: .html)
        #expect(page.matches(of: /no writes for ([^<]*)/).map { String($0.1) } == [])
    }

    @Test func `serializable reads have a lane when there are any`() throws {
        let page = self.report.text(as: .html)
        #expect(page.contains(">serializable reads</text>") && page.contains("\"s\":[0,"))
        #expect(!SmallRun.report().text(as: .html).contains(">serializable reads</text>"))
    }

    @Test(arguments: [
        ("tern 3.6.14", "ternd (as etcd 3.6.14)", "ternd"), ("tern", "ternd", "ternd"),
        ("etcd 3.5.16", "etcd 3.5.16", "etcd 3.5.16"),
    ])
    func `a store has a long and a short name`(
        _ recorded: String,
        _ long: String,
        _ short: String
    ) {
        #expect(StoreName.text(recorded) == long)
        #expect(StoreName.text(recorded, short: true) == short)
    }
}
