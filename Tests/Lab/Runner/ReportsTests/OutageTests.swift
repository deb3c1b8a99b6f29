import Checkers
import Faults
import Histories
import LabEvents
import Reports
import Testing
import Timelines

@Suite struct OutageTests {
    private let outage: FaultOutage

    init() throws {
        self.outage = try #require(SmallRun.report().outages.first)
    }

    @Test func `a write outage runs from the first write in vain to the next acknowledgement`() {
        #expect(self.outage.writeOutage?.time == Self.span(2, 3.055))
        #expect(self.outage.writeOutage?.isClosed == true)
    }

    @Test func `a read outage counts whole, also what lies outside the fault`() {
        #expect(self.outage.readOutage?.time == Self.span(2.05, 3.552))
    }

    @Test func `the new leader is timed from the exit of the old one`() {
        #expect(self.outage.leadership == .changed(member: "n2", term: 4))
        #expect(self.outage.timeWithoutLeader == SmallRun.nanoseconds(0.98))
        #expect(self.outage.termsBurnt == 2)
    }

    @Test func `recovery waits for the member that was hit`() {
        #expect(self.outage.recoveryTime == SmallRun.nanoseconds(0.052))
    }

    @Test func `errors are those of operations called around the fault`() {
        let expected = [
            FaultOutage.ErrorCount(error: "connection refused", outcome: .fail, count: 15),
            FaultOutage.ErrorCount(
                error: "etcdserver: request timed out",
                outcome: .info,
                count: 1
            ),
        ]
        #expect(self.outage.errors == expected)
    }

    @Test func `an outage that outlives the load is not over`() throws {
        var history = SmallRun.history()
        for id in history.operations.indices
        where history.operations[id].call > SmallRun.nanoseconds(2.5) {
            history.complete(id, outcome: .info, error: 0, at: 0)
        }
        let outage = try #require(Self.report(history).outages.first)
        #expect(outage.writeOutage?.time == Self.span(2, 6.2))
        #expect(outage.writeOutage?.isClosed == false)
        #expect(outage.recoveryTime == nil)
    }

    @Test func `years of silence after a fault are passed over`() throws {
        let first = try #require(SmallRun.report().faults.first)
        var lasting = first
        lasting.resolved = ["n3"]
        lasting.requestedStart = SmallRun.nanoseconds(3.4)
        lasting.effectiveStart = lasting.requestedStart
        lasting.requestedEnd = nil
        lasting.effectiveEnd = nil
        var history = SmallRun.history()
        for id in history.operations.indices.dropLast()
        where history.operations[id].call > SmallRun.nanoseconds(2.5) {
            history.complete(id, outcome: .info, error: 0, at: 0)
        }
        let last = history.operations.count - 1
        history.operations[last].call = SmallRun.nanoseconds(2e9)
        history.operations[last].ret = history.operations[last].call
        let report = RunReport(
            history: history,
            outcome: CheckOutcome(),
            faults: [first, lasting],
            details: RunDetails()
        )
        let outage = try #require(report.outages.first)
        #expect(outage.recoveryTime == nil)
    }

    @Test func `final reads end no outage`() throws {
        var history = SmallRun.history()
        history.events.append(
            LabEvent(
                time: SmallRun.nanoseconds(3.2),
                name: "phase",
                fields: [.init("name", "final")]
            )
        )
        let outage = try #require(Self.report(history).outages.first)
        // The last read of the load is called at 3.15 s; n1 is down by then.
        #expect(outage.readOutage?.time == Self.span(2.05, 3.15))
        #expect(outage.readOutage?.isClosed == false)
    }

    @Test func `a leader that is hit and stays is said to stay`() throws {
        var history = SmallRun.history()
        history.events.removeAll { $0.name != "agreement" && $0.time > SmallRun.nanoseconds(1) }
        var pause = SmallRun.report().faults[0]
        pause.fault = .pause(.leader)
        let outage = try #require(RunAnalysis(of: history, faults: [pause]).outages.first)
        #expect(outage.leadership == .kept(member: "n1"))
        #expect(outage.termsBurnt == 0)
    }

    @Test
    func `a leader that lost only a link is timed from when its followers left it`()
        throws
    {
        let small = SmallRun.report()
        var fault = small.faults[0]
        fault.fault = .cut(.member("n1"), .member("n3"), oneWay: false)
        fault.resolved = ["n1>n3", "n3>n1"]
        var history = small.history
        history.events.removeAll { $0.name == "member" }
        let report = RunAnalysis(of: history, faults: [fault])
        // It is seen to be lost at 2.05 s.
        #expect(report.outages.first?.leadership == .changed(member: "n2", term: 4))
        #expect(report.outages.first?.timeWithoutLeader == SmallRun.nanoseconds(0.95))
    }

    @Test func `what a heal costs belongs to the fault`() throws {
        let small = SmallRun.report()
        var fault = small.faults[0]
        // It ends before the silence begins, and recovery lasts until after it.
        fault.effectiveEnd = SmallRun.nanoseconds(1.999)
        fault.requestedEnd = SmallRun.nanoseconds(1.999)
        fault.requestedStart = SmallRun.nanoseconds(1.6)
        fault.effectiveStart = SmallRun.nanoseconds(1.6)
        let report = RunReport(
            history: small.history,
            outcome: CheckOutcome(),
            faults: [fault],
            details: RunDetails()
        )
        #expect(report.outages.first?.writeOutage?.time == Self.span(2, 3.055))
    }

    @Test func `nobody leads any more when no leader follows`() throws {
        var history = SmallRun.history()
        history.events.removeAll { $0.name == "leader" && $0.time > SmallRun.nanoseconds(2.5) }
        let outage = try #require(Self.report(history).outages.first)
        #expect(outage.leadership == .lost)
        #expect(outage.timeWithoutLeader == SmallRun.nanoseconds(6.2 - 2.02))
    }

    @Test(arguments: [
        ("isolate n1", ["n1>n2", "n2>n1"], ["n1"]),
        (
            "isolate @all", ["n1>n2", "n2>n1", "n1>n3", "n3>n1", "n2>n3", "n3>n2"],
            ["n1", "n2", "n3"]
        ),
    ])
    func `an isolation hits its target`(fault: String, links: [String], hit: [String]) throws {
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: fault),
            resolved: links,
            requestedStart: 0
        )
        #expect(record.hit == hit)
    }

    @Test func `a link fault hits the end that all its links share`() {
        func record(_ resolved: [String]) -> FaultRecord {
            FaultRecord(id: 1, fault: .ring, resolved: resolved, requestedStart: 0)
        }
        #expect(record(["n1>n2", "n2>n1", "n1>n3", "n3>n1"]).hit == ["n1"])
        #expect(record(["n1>n2", "n2>n1"]).hit == ["n1", "n2"])
        #expect(record(["n1>n2", "n2>n3", "n3>n1"]).hit == ["n1", "n2", "n3"])
        #expect(record(["n2"]).hit == ["n2"])
    }

    @Test func `faults are read from the history's events, of each the last word`() throws {
        let record = try #require(SmallRun.report().faults.first)
        var fired = record
        fired.effectiveEnd = nil
        fired.probes = []
        var history = History()
        for (record, phase) in [(fired, FaultPhase.fired), (record, .healed)] {
            let fields = record.fields(phase: phase).map { LabEvent.Field($0.name, $0.value) }
            history.events.append(LabEvent(time: 0, name: "fault", fields: fields))
        }
        #expect(history.faults == [record])
    }

    private static func span(_ from: Double, _ to: Double) -> Range<Int64> {
        SmallRun.nanoseconds(from)..<SmallRun.nanoseconds(to)
    }

    private static func report(_ history: History) -> RunReport {
        RunReport(
            history: history,
            outcome: CheckOutcome(),
            faults: SmallRun.report().faults,
            details: RunDetails()
        )
    }
}
