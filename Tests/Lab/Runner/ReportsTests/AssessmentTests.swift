import Assessments
import Faults
import Foundation
import Histories
import LabEvents
import Reports
import Testing
import Timelines
import Verdicts

@Suite struct AssessmentTests {
    @Test(arguments: [
        ("n1=a n2=a n3=b", ["Losing zone a loses the quorum: it has 2 of 3 voters."]),
        (
            "n1=a n2=b n3=c n9=c",
            ["Losing any one zone leaves a quorum: none has more than 1 of 3 voters."]
        ),
        ("n1=a", []),
    ])
    func `zones are assessed by their voters`(_ zones: String, _ findings: [String]) {
        #expect(AssessedRun(["zones": zones]).report().findings == findings)
    }

    @Test func `full redundancy counts from the heal, and needs every voter`() throws {
        var run = AssessedRun()
        try run.fault("pause n2", on: ["n2"], 1_000..<3_000)
        #expect(run.report().overview.events[0].redundancy == .notObserved)
        run.add(CatchUpEvent(member: "n2"), at: 3_700)
        try run.fault("cut n2 n3", on: ["n2>n3", "n3>n2"], 5_000..<6_000)
        #expect(
            run.report().overview.events.map(\.redundancy) == [
                .restored(after: 700_000_000), .kept,
            ]
        )
        try run.fault("pause n3", on: ["n3"], 2_000..<4_000)
        #expect(run.report().overview.events[0].redundancy == .notObserved)
    }

    @Test func `a replacement restores redundancy only when it votes`() throws {
        var run = AssessedRun()
        try run.fault("replace n3", on: ["n3"], 1_000..<5_000)
        run.add(VotersEvent(members: ["n1", "n2", "n3"]), at: 0)
        run.add(VotersEvent(members: ["n1", "n2"]), at: 1_100)
        run.add(MemberStateEvent(.exited, of: "n3"), at: 1_200)
        run.add(MemberStateEvent(.started, of: "n3"), at: 2_000)
        run.add(CatchUpEvent(member: "n3"), at: 3_000)
        #expect(run.report().overview.events[0].redundancy == .reduced)
        run.add(VotersEvent(members: ["n1", "n2", "n3"]), at: 4_500)
        #expect(run.report().overview.events[0].redundancy == .restored(after: 3_500_000_000))
    }

    @Test func `a count of lost writes needs the checks, or a restore`() {
        #expect(OperationsRun.report().overview.events.compactMap(\.lostWrites) == [20])
        let counts = [(SmallRun.Variant.holds, 0), (.holds, 2), (.violated, 0)].map {
            variant,
            lost in
            let small = SmallRun.report(variant)
            let check = ExpectationResult(
                name: .lostAcks,
                expected: .count(5),
                observed: .count(lost),
                status: .holds
            )
            return RunReport(
                history: small.history,
                outcome: small.outcome,
                faults: small.faults,
                expectations: small.expectations + [check],
                details: small.details
            ).overview.events[0].lostWrites
        }
        #expect(counts == [0, nil, nil])
    }

    @Test func `an event's row tells when its outage came, and how slow requests were`() throws {
        var run = AssessedRun()
        try run.fault("pause n2", on: ["n2"], 1_000..<3_000)
        let late = run.report(hang: 3_000..<4_000).faultRows[0]
        #expect(late["write outage"] == "up to 1.1 s; after the heal")
        #expect(
            run.report(hang: 1_000..<2_000).faultRows[0]["write outage"]
                == "up to 1.1 s; 1.0 s while a member got no request"
        )
        let slow = run.report(slow: 1_000..<3_000).faultRows[0]
        #expect(slow["write outage"] == "none")
        #expect(slow["notes"]?.hasPrefix("writes took 80.0 ms") == true)
    }

    @Test func `a request without a response waited for the client timeout`() {
        let analysis = AssessedRun(["clientTimeout": "5000000000"]).report(hang: 4_000..<9_000)
            .evaluation.analysis
        #expect(analysis.failedRequests.total.text == "25.0%")
        #expect(analysis.writes.outages.map(\.time.count) == [5_002_000_000])
    }

    @Test func `apiservers have figures of their own, and are no members`() throws {
        var run = AssessedRun([
            "clientTimeout": "5000000000", "apiservers": "api1 api2",
            "components": "api1 api2 manager",
        ])
        try run.fault("pause n2", on: ["n2"], 1_000..<9_700)
        try run.fault("kill api1 api2", on: ["api1", "api2"], 15_000..<17_000)
        run.add(LeaderEvent(member: "n3", term: 3), at: 15_100)
        run.add(ComponentEvent(.acquiredLease, of: "manager"), at: 0)
        #expect(run.report().findings.contains("manager kept its lease."))
        run.add(ComponentEvent(.lostLease, of: "manager"), at: 8_000)
        run.add(ComponentEvent(.restarted, of: "manager"), at: 9_000)
        let report = run.report(through: ["api1", "api2"], hang: 7_000..<9_000)
        #expect(report.timeline.members.map(\.name) == ["n1", "n2", "n3"])
        #expect(report.outages.map(\.lateFailedRequests?.total.text) == ["25.0%", nil])
        #expect(report.outages[0].recoveryTime == 0)
        #expect(
            report.findings.prefix(3) == [
                "manager lost its lease and exited at 8.000 s.",
                "No controller-manager was active for over 11.9 s, from 8.000 s.",
                "api1 still failed 50.0% of its requests after the first 5 s of pause n2.",
            ]
        )
        #expect(report.text(as: .markdown).contains(#/manager +\| not held +\| 1 +\| 0 +\| 1/#))
        #expect(
            report.boardJSON.contains("lost the lease")
                && report.boardJSON.contains("after its first 5 s")
        )
    }

    @Test func `one waiting request is an outage at a member and at an apiserver`() {
        let run = AssessedRun(["apiservers": "api1"])
        let counts = ["n1", "api1"].map {
            run.report(through: [$0], hang: 4_000..<4_300).evaluation.analysis.writes.outages.count
        }
        #expect(counts == [1, 1])
        let long = AssessedRun(["apiservers": "api1", "clientTimeout": "5000000000"])
        #expect(
            long.report(through: ["api1"], hang: 4_000..<9_000).evaluation.analysis.writes.outages
                .count == 1
        )
    }

    @Test func `a fault on an instance has a takeover instead of an outage`() throws {
        var run = AssessedRun()
        let lines: [(ProgramEvent.Kind, String, Int64)] = [
            (.claim, "app1", 500), (.act, "app1", 1_010), (.claim, "app2", 3_000),
            (.act, "app2", 3_400), (.act, "app2", 9_100),
        ]
        for (kind, instance, time) in lines {
            run.add(ProgramEvent(kind, of: instance, at: 0, text: "x"), at: time)
        }
        try run.fault("pause app1", on: ["app1"], 1_000..<5_000)
        try run.fault("pause app1", on: ["app1"], 6_000..<7_000)
        try run.fault("pause app2", on: ["app2"], 8_000..<9_000)
        let report = run.report()
        #expect(
            report.faultRows.map { $0["takeover"] } == [
                "app2 took over after 2.4 s", "no holder was lost", "app2 led again after 1.1 s",
            ]
        )
        #expect(report.clusterOutages.isEmpty)
        #expect(report.text(as: .markdown).ranges(of: "| app2 took over").count == 1)
        #expect(
            report.text(as: .html).contains("#3 pause app2")
                && report.boardJSON.contains("#97 pause app2")
        )
    }

    @Test(arguments: [ReportForm.html, .markdown])
    func `samples, round trips and steps that were not run are shown as text`(_ form: ReportForm) {
        var run = AssessedRun(["zones": "n1=<u> n2=<u> n3=b"])
        var sample = SampleEvent(member: "n1")
        sample.database = 504_315_936
        run.add(sample, at: 1_000)
        (sample.database, sample.alarms) = (2_100_000_000, ["<u>"])
        run.add(sample, at: 3_000)
        run.add(
            RoundTripEvent(zones: ["<u>", "b"], configured: 10_000_000, measured: 13_000_000),
            at: 0
        )
        run.add(
            RoundTripEvent(zones: ["b", "c"], configured: 1_000_000, measured: 2_500_000),
            at: 0
        )
        run.add(UnsupportedEvent(step: "slow-disk <u>", reason: "no FUSE <u>"), at: 0)
        var details = RunDetails()
        (details.title, details.description) = ("My title <u>", "My purpose <u>")
        let report = RunReport(run.report().evaluation, details: details)
        #expect(report.overview.findings.map(\.kind) == [.zoneQuorum, .alarm, .roundTrip])
        let text = report.text(as: form)
        for part in [
            "504 MB", "grew to 2.1 GB", "b–c 2.50 ms", "not run: no FUSE", "My title", "My purpose",
        ] {
            #expect(text.contains(part), "no \(part)")
        }
        #expect(!text.contains("<u>"))
        #expect(text.contains("line sampled m0") == (form == .html))
    }
}
