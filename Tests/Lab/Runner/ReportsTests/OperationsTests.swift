import Foundation
import Reports
import Results
import ResultText
import Testing

@Suite struct OperationsTests {
    private let report = OperationsRun.report()

    @Test func `the checks do not deny the rollback`() {
        let lines = self.report.result.lines
        #expect(
            lines.contains { $0.contains("earlier writes, apart from the rollback by a restore") },
            "\(lines)"
        )
    }

    @Test func `the verdict gives the cost of the restore`() {
        #expect(
            self.report.sentence == "Holds: 2 of 2 expectations met in 200 operations. "
                + "The fault took effect and was healed. All 6 cluster operations completed. "
                + "The store of n2 went from etcd 3.5.16 to ternd (as etcd 3.6.14). "
                + "The restore rolled back 20 acknowledged writes spanning 1.90 s, which is not a violation. "
                + "Service resumed 3.00 s after the request. "
                + "1 watcher silently missed the rollback."
        )
    }

    @Test func `verdict.json has the restore, the roster and the catch-up times`() throws {
        let data = Data(self.report.text(as: .json).utf8)
        let json = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        let restore = try #require((json["restores"] as? [[String: Any]])?.first)
        #expect(restore["revision"] as? Int == 101 && restore["lostWrites"] as? Int == 20)
        #expect(restore["timeToResume"] as? Int == 3_002_000_000)
        let watcher = try #require((restore["silentWatchers"] as? [[String: Any]])?.first)
        #expect(watcher["reached"] as? Int == 121 && watcher["skippedRevisions"] as? Int == 20)
        let roster = try #require(json["roster"] as? [[String: Any]])
        #expect(roster.map { $0["member"] as? String } == ["n1", "n2", "n2", "n3", "n4", "n4"])
        #expect(
            roster[4]["role"] as? String == "learner" && roster[4]["from"] as? Int == 1_100_000_000
        )
        #expect((json["faults"] as? [[String: Any]])?.first?["catchUp"] as? Int == 850_000_000)
    }

    @Test(arguments: [ReportForm.html, .markdown])
    func `a report has the restore and the time to catch up`(_ form: ReportForm) {
        let text = self.report.text(as: form)
        let shown = [
            "Restore at 13.000 s", "after 3.00 s", "of 1 that resumed", "client c2", "atch-up",
            "Catch-up: 0.9 s", "12.000–15.000 s", "new cluster", "from the request at 12.000 s",
            "under 0.1 s after it", "ault or operation",
            "acknowledged over 1.90 s",
        ]
        for part in shown { #expect(text.contains(part), "no \(part)") }
        let outages = self.report.faultRows.compactMap { $0["write outage"] }
        #expect(outages.contains { $0.contains(/3\.\d s; under 0.1 s after it/) }, "\(outages)")
        // After a backup, no member has to catch up.
        let rows = text.split(separator: "\n").filter { $0.contains("Full redundancy: kept") }
        #expect(rows.contains { $0.contains("backup") && !$0.contains("Catch-up") })
        #expect(text.contains("&lt;k") && !text.contains("<k>"))
    }

    @Test func `the figures of a fault that a restore overlaps are not measurable`() throws {
        let report = OperationsRun.report(pausesDuringRestore: true)
        for form in [ReportForm.html, .markdown] {
            // The election, both outages, and the note.
            #expect(report.text(as: form).ranges(of: "not measurable").count == 4)
            #expect(!self.report.text(as: form).contains("not measurable"))
        }
        let data = Data(report.text(as: .json).utf8)
        let json = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        let faults = try #require(json["faults"] as? [[String: Any]])
        let pause = try #require(faults.first { $0["fault"] as? String == "pause n1" })
        #expect(pause["writeOutage"] is NSNull)
        #expect((pause["leadership"] as? [String: Any])?["timeToNewLeader"] is NSNull)
        #expect(
            pause["notMeasurable"] as? [String] == ["timeToNewLeader", "writeOutage", "readOutage"]
        )
    }

    @Test func `tern check reports the watches of a history with a restore`() throws {
        let data = Data(CheckText(RunRecord(ofFile: self.report.history)).json.utf8)
        let json = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        #expect((json["watch"] as? [String: Any])?["judged"] as? Int == 3)
    }

    @Test func `the timeline shows absent members, learners and stores`() {
        let text = self.report.text(as: .html)
        let shown = [
            "n3 was not a member for 10.8 s", "n4: learner, etcd 3.5.16",
            "n2: ternd (as etcd 3.6.14)", #"class="epoch""#, #"class="operation""#,
        ]
        for part in shown { #expect(text.contains(part), "no \(part)") }
        #expect(!DemoRun.report(.holds).text(as: .html).contains(#"class="absent""#))
    }
}
