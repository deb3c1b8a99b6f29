import Checkers
import Faults
import Foundation
import Histories
import Reports
import Testing
import Timelines
import Verdicts

@Suite struct PageTests {
    @Test(arguments: [DemoRun.Variant.holds, .violated, .inconclusive])
    func `the page is well formed`(_ variant: DemoRun.Variant) {
        let page = Self.scan(DemoRun.report(variant).text(as: .html))
        #expect(page.errors == [])
    }

    @Test func `hostile keys stay text`() {
        for variant in SmallRun.Variant.allCases {
            let text = SmallRun.report(variant).text(as: .html)
            let page = Self.scan(text)
            #expect(page.errors == [])
            #expect(!text.contains(SmallRun.key))
            let bold = page.elements.filter { $0.name == "b" }
            #expect(bold.allSatisfy { $0.text.hasPrefix("Stale read.") })
            #expect(page.elements.filter { $0.name == "script" }.count == 3)
        }
    }

    @Test func `what users wrote is no markup of the summary`() {
        let promise = ExpectationResult(
            name: CheckName(key: "a_b_"),
            observed: .remark("[four](https://example.com) www.example.com \\*"),
            status: .holds,
            evidence: "*one* ~~two~~ `three` &amp; <b>"
        )
        var details = RunDetails()
        details.rerunCommand = "tern run 'a\r\n# b\r<b>'"
        let text = RunReport(
            history: SmallRun.history(),
            outcome: CheckOutcome(
                undecided: ["zero", "# one", "  - two", "3. three", "4 four"].map {
                    Undecided(.unspecified, $0)
                }
            ),
            faults: [],
            expectations: [promise],
            details: details
        ).text(as: .markdown)
        #expect(text.contains("\n- \\# one\n- \\- two\n- 3\\. three\n- 4 four\n"))
        #expect(text.contains("\n\n    tern run 'a\n    # b\n    <b>'\n\n"))
        for escaped in [
            #"a\_b\_"#, #"\*one\* \~\~two\~\~ \`three\` &amp;amp; &lt;b>"#,
            #"\[four](https\://example.com) www\.example.com \\\*"#,
        ] {
            #expect(text.contains("| \(escaped) "))
        }
    }

    @Test func `nothing in the page points to the network`() {
        var report = DemoRun.report(.violated).text(as: .html)
        let page = Self.scan(report)
        let references = ["src", "href", "srcset", "action", "poster", "data", "xlink:href"]
        for element in page.elements {
            for name in references {
                guard let target = element.attributes[name] else { continue }
                let isLocal =
                    target.hasPrefix("#") || target.hasPrefix("./") || target == "data:,"
                #expect(isLocal, "<\(element.name) \(name)=\"\(target)\">")
            }
            #expect(!(element.attributes["style"] ?? "").contains("url("))
        }
        report = report.replacingOccurrences(of: "http://www.w3.org/2000/svg", with: "")
        let style = page.elements.filter { $0.name == "style" }.map(\.text).joined()
        let script = page.elements.filter { $0.name == "script" }.map(\.text).joined()
        for word in ["@import", "url(", "http", "@font-face"] { #expect(!style.contains(word)) }
        for word in ["fetch(", "XMLHttpRequest", "import(", "WebSocket", "sendBeacon"] {
            #expect(!script.contains(word))
        }
    }

    @Test func `the page says everything that was asked of it`() {
        let page = Self.scan(DemoRun.report(.violated).text(as: .html))
        let ids = page.elements.compactMap { $0.attributes["id"] }
        let sections = [
            "expectations", "violation", "outages", "timeline", "probes", "errors", "members",
            "experiment", "artefacts", "rerun",
        ]
        for section in sections { #expect(ids.contains(section), "no \(section)") }
        #expect(Set(ids).count == ids.count)
        let first = page.elements.filter { $0.name == "section" }.prefix(3).map {
            $0.attributes["id"]
        }
        #expect(first == ["timeline", "events", "findings"])
        #expect(page.elements.filter { $0.name == "h1" }.count == 1)
        for table in page.elements where table.name == "th" {
            #expect(table.attributes["scope"] != nil)
        }
    }

    @Test(arguments: [Int64(0), -1_000_000_000])
    func `answers about leases are put in order by their times alone`(start: Int64) {
        var history = History()
        for (time, revision) in [(start, Int64(9)), (start + 20, 3)] {
            let id = history.invoke(
                process: 0,
                member: history.member("n1"),
                label: 0,
                lease: LeaseRequest(.keepAlive, id: 7),
                at: time
            )
            let answer = LeaseAnswer(revision: revision, term: 2, id: 7)
            history.complete(id, with: answer, at: time + 10)
        }
        let finding = Violation(name: "lease-early-expiry", sentence: "It ended.", witness: [0, 1])
        let report = RunReport(
            history: history,
            outcome: CheckOutcome(violations: [finding]),
            faults: [],
            details: RunDetails()
        )
        let page = report.text(as: .html)
        #expect(page.contains("so A must be ordered before B.</p>"))
    }

    @Test func `the timeline, the table and the summary say the same of an outage`() throws {
        let report = SmallRun.report()
        let outage = try #require(report.outages.first)
        #expect(outage.writeOutage?.counted.length == SmallRun.nanoseconds(1.055))
        #expect(outage.readOutage?.counted.length == SmallRun.nanoseconds(1.502))
        let page = report.text(as: .html)
        let summary = report.text(as: .markdown)
        for (name, length) in [("writes", "up to 1.2 s"), ("reads", "up to 1.6 s")] {
            #expect(page.contains("no \(name) for \(length)"))
            #expect(page.contains("<td class=\"nw\">\(length)"))
            #expect(summary.contains("| \(length)"))
        }
    }

    @Test func `a page of 300,000 operations stays below 5 MB and says what it leaves out`() {
        let demo = DemoRun.report(.holds)
        var history = demo.history
        history.operations = demo.history.operations.flatMap { operation in
            (0..<32).map { (copy: Int64) in
                var other = operation
                if other.ret != .max { other.ret += copy * 37_000 }
                return other
            }
        }
        let report = RunReport(
            history: history,
            outcome: demo.outcome,
            faults: demo.faults,
            details: demo.details
        )
        #expect(report.counts.total > 300_000)
        let text = report.text(as: .html)
        #expect(text.utf8.count < 5_000_000)
        #expect(text.contains("only the slowest operation is shown"))
        #expect(text.contains("\"operationCount\":\(history.operations.count),"))
    }

    @Test func `long texts and many rows are cut, and the cuts are named`() {
        let small = SmallRun.report()
        var details = small.details
        details.experimentText = String(repeating: "x", count: 10_000_000)
        details.members = (0..<40).map { index in
            MemberPage(
                name: "n\(index)",
                arguments: [String(repeating: "y", count: 1_000_000)],
                unit: String(repeating: "u", count: 1_000_000),
                logTail: Array(repeating: String(repeating: "z", count: 100_000), count: 300)
            )
        }
        let faults = (0..<1_000).map { index in
            var fault = small.faults[0]
            fault.id = index + 1
            return fault
        }
        let report = RunReport(
            history: small.history,
            outcome: CheckOutcome(),
            faults: faults,
            details: details
        )
        let text = report.text(as: .html)
        #expect(text.utf8.count < 5_000_000)
        #expect(text.contains("700 more rows omitted"))
        #expect(text.contains("25 more members omitted"))
        #expect(text.contains("… (truncated)"))
    }

    private static func scan(_ text: String) -> MarkupScanner {
        var scanner = MarkupScanner(text)
        scanner.run()
        return scanner
    }
}
