import Assessments
import ClusterModel
import Faults
import Histories
import LabEvents
import Reports
import Testing
import Timelines
import Verdicts

/// The figures and the advice for the endpoint of a control plane.
@Suite struct EndpointReportTests {
    private static let fault: Range<Int64> = 1_000..<18_000

    private func run(_ header: [String: String] = [:]) throws -> AssessedRun {
        let usual = [
            "apiservers": "api1 api2 api3", "components": "api1 api2 api3 endpoint",
            "endpointCheck": "tcp", "endpointTiming": "2000 3 2", "topology": "stacked",
        ]
        var run = AssessedRun()
        for (name, value) in usual.merging(header, uniquingKeysWith: { $1 }) {
            run.set(name, value)
        }
        run.add(AssessedStep("pause n3", .member, "A follower hangs"), at: 0)
        try run.fault("pause n3", on: ["n3"], Self.fault)
        return run
    }

    @Test func `a third of the requests fail, which is no outage`() throws {
        let report = try self.run().report(through: ["endpoint"], scattered: Self.fault)
        let analysis = report.evaluation.analysis
        #expect(abs(analysis.outages[0].failedRequests.application.share - 0.33) < 0.02)
        #expect(analysis.writes.outages.isEmpty)
        #expect(report.text(as: .markdown).contains("28.0% of all requests failed"))
        let answer = try #require(report.overview.review?.answers.last)
        #expect(answer.text.contains("TCP check took no apiserver out"))
    }

    @Test(
        arguments: [
            ([:], true), (["endpointCheck": "livez"], true), (["endpointCheck": "readyz"], false),
            (["topology": "external"], false), (["endpointTiming": "10000 3 2"], false),
        ] as [([String: String], Bool)]
    )
    func `another check is advised only where it would help`(
        _ header: [String: String],
        _ isAdvised: Bool
    ) throws {
        let report = try self.run(header).report(through: ["endpoint"], scattered: Self.fault)
        #expect(report.overview.review?.edits == (isAdvised ? [.setEndpointCheck(.readyz)] : []))
    }

    @Test(arguments: [false, true])
    func `the advised check has its condition`(_ refusesAnonymous: Bool) throws {
        let run = try self.run(refusesAnonymous ? ["anonymousAuth": "no"] : [:])
        let report = run.report(through: ["endpoint"], scattered: Self.fault)
        let advice = try #require(report.overview.review?.advice.first)
        #expect(advice.change.contains("client certificate") && advice.change.contains("401"))
        #expect(advice.change.contains("If they refuse anonymous access") != refusesAnonymous)
        #expect(advice.edits.contains(.addEndpointCertificate) == refusesAnonymous)
    }

    @Test(
        arguments: [(20, 9_000, false), (900, 9_000, true), (900, 950, false)]
            as [(Int64, Int64, Bool)]
    )
    func `a long delay of the lab makes the failures of its time unknown`(
        _ length: Int64,
        _ end: Int64,
        _ isUnknown: Bool
    ) throws {
        var run = try self.run()
        run.add(
            LabDelay(place: "the endpoint's clients", time: 0, length: length * 1_000_000),
            at: end
        )
        let report = run.report(through: ["endpoint"], scattered: Self.fault)
        let failures = report.evaluation.analysis.outages[0].failedRequests
        #expect(failures.application.text.contains("unknown") == isUnknown)
        #expect(failures.total.isUnknown == isUnknown)
        #expect(run.report(through: ["endpoint"]).overview.endpoint?.failedRequests?.text == "0%")
    }

    @Test func `a check that did no harm gets no advice`() throws {
        var run = try self.run()
        var reports = [
            run.report(through: ["endpoint"]),
            run.report(through: ["endpoint"], scattered: 1_000..<5_000),
            run.report(through: ["endpoint"], hang: 7_000..<16_000),
        ]
        run.add(EndpointEvent(.down, of: "api3"), at: 15_000)
        reports.append(run.report(through: ["endpoint"], scattered: 1_000..<15_000))
        for report in reports { #expect(report.overview.review?.edits == []) }
    }

    @Test func `a removal lasts until a check passes or HAProxy restarts`() throws {
        var run = try self.run()
        run.add(EndpointEvent(.up, of: "api1"), at: 500)
        run.add(EndpointEvent(.down, of: "api3"), at: 4_000)
        run.add(EndpointEvent(.up, of: "api3"), at: 5_000)
        run.add(EndpointEvent(.down, of: "api3"), at: 6_000)
        run.add(ComponentEvent(.restarted, of: "endpoint"), at: 7_000)
        run.add(EndpointEvent(.down, of: "api3"), at: 8_000)
        let report = run.report(through: ["endpoint"])
        let times = try #require(report.overview.endpoint).removals.map { removal in
            [removal.start, removal.end].map { $0.map { $0 / 1_000_000 } }
        }
        #expect(times == [[nil, 500], [4_000, 5_000], [6_000, 7_000], [8_000, nil]])
        #expect(report.text(as: .html).contains("TCP check took api3 out after 3.00 s."))
    }

    @Test(arguments: [19_400, 19_700, nil] as [Int64?])
    func `an apiserver has recovered when the endpoint takes it back`(_ time: Int64?) throws {
        var run = try self.run()
        try run.fault("kill api3", on: ["api3"], 18_500..<19_000)
        run.add(EndpointEvent(.down, of: "api3"), at: 18_700)
        if let time { run.add(EndpointEvent(.up, of: "api3"), at: time) }
        let analysis = run.report(through: ["endpoint", "api3"]).evaluation.analysis
        let kills = analysis.outages.filter { analysis.faults[$0.fault].resolved == ["api3"] }
        let outage = try #require(kills.first)
        let healed = try #require(analysis.faults[outage.fault].end)
        let expected: Int64? = time.map { $0 * 1_000_000 - healed }
        #expect(outage.recoveryTime == expected)
    }

    @Test(arguments: [false, true])
    func `a second removal or a new HAProxy leaves the recovery unknown`(_ restarts: Bool) throws {
        var run = try self.run()
        try run.fault("kill api3", on: ["api3"], 18_500..<19_000)
        run.add(EndpointEvent(.down, of: "api3"), at: 18_700)
        if restarts {
            run.add(ComponentEvent(.restarted, of: "endpoint"), at: 19_400)
        } else {
            run.add(EndpointEvent(.up, of: "api3"), at: 19_400)
            run.add(EndpointEvent(.down, of: "api3"), at: 19_500)
            run.add(EndpointEvent(.up, of: "api3"), at: 19_700)
        }
        let analysis = run.report(through: ["endpoint", "api3"]).evaluation.analysis
        #expect(try #require(analysis.outages.last).recoveryTime == nil)
    }

    @Test func `a load on the members has no figure for the endpoint`() throws {
        let report = try self.run(["apiservers": ""]).report(scattered: Self.fault)
        #expect(try #require(report.overview.endpoint).failedRequests == nil)
        #expect(report.overview.review?.edits == [])
    }

    @Test func `a change of state is read from HAProxy's log`() {
        let down = EndpointEvent(
            logLine:
                "Server apiservers/api3 is DOWN, reason: Layer7 timeout, check duration: 2001ms. 2 active"
                + " and 0 backup servers left. 41 sessions active, 0 requeued, 0 remaining in queue."
        )
        #expect(down?.fields.map(\.value) == ["api3", "down", "Layer7 timeout", "41"])
        let up = EndpointEvent(
            logLine: "[WARNING] (7) : Server apiservers/api1 is UP, reason: Layer4 check passed,"
        )
        #expect(up?.fields.map(\.value) == ["api1", "up", "Layer4 check passed"])
        #expect(EndpointEvent(logLine: "connection start=1.5 server=api3 end=D-") == nil)
    }
}
