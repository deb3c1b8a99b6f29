import Faults
import Histories
import Testing
import Timelines

/// Three members, of which n1 leads in term 2; times are milliseconds.
private struct Run {
    static let millisecond: Int64 = 1_000_000

    private var history = History()
    private var faults: [FaultRecord] = []

    init() {
        for name in ["n1", "n2", "n3"] { _ = self.history.member(name) }
        self.leads("n1", 2, at: 0)
        self.write(at: 500, term: 2)
    }

    private mutating func event(_ name: String, _ fields: [LabEvent.Field], at time: Int64) {
        self.history.events.append(
            LabEvent(time: time * Self.millisecond, name: name, fields: fields)
        )
    }

    mutating func leads(_ member: String, _ term: Int, at time: Int64) {
        self.event("leader", [.init("member", member), .init("term", "\(term)")], at: time)
    }

    mutating func process(_ state: String, signal: Int = 9, at time: Int64) {
        let fields = [
            LabEvent.Field("member", "n1"), .init("state", state), .init("signal", "\(signal)"),
        ]
        self.event("member", fields, at: time)
    }

    /// A fault that takes effect 10 ms after its request.
    mutating func hit(_ fault: Fault, _ time: Range<Int64>, member: String = "n1") {
        self.faults.append(
            FaultRecord(
                id: self.faults.count + 1,
                fault: fault,
                resolved: [member],
                requestedStart: (time.lowerBound - 10) * Self.millisecond,
                requestedEnd: time.upperBound * Self.millisecond,
                effectiveStart: time.lowerBound * Self.millisecond,
                effectiveEnd: time.upperBound * Self.millisecond
            )
        )
    }

    mutating func write(at time: Int64, term: Int64, after latency: Int64 = 1) {
        let key = self.history.symbols.intern("a")
        let id = self.history.invoke(
            process: 0,
            member: 1,
            label: 0,
            transaction: Transaction(success: [
                .put(key: key, value: key, lease: 0, wantsPrevious: false)
            ]),
            at: time * Self.millisecond
        )
        let answer = TransactionAnswer(revision: Int64(id) + 2, term: term, results: [.init()])
        self.history.complete(id, with: answer, at: (time + latency) * Self.millisecond)
    }

    var analysis: RunAnalysis {
        var run = self
        run.history.events += self.faults.flatMap(\.processEvents)
        run.history.events.sort { $0.time < $1.time }
        run.event("phase", [.init("name", "final")], at: 20_000)
        return RunAnalysis(of: run.history, faults: self.faults)
    }

    /// What became of the leader under each fault.
    var results: [TimedLeadership] { self.analysis.outages.map(\.timedLeadership) }
}

extension TimedLeadership {
    fileprivate static func elected(_ member: String, _ term: Int64, after time: Int64) -> Self {
        .changed(after: time * Run.millisecond, member: member, term: term)
    }
}

@Suite struct ElectionTests {
    private var run = Run()

    /// While it starts it does not answer, and its followers still name it.
    @Test func `a late report of the previous election does not hide the leader`() {
        var run = Run()
        run.leads("n2", 3, at: 1_002)
        run.leads("", 2, at: 1_000)
        run.hit(.pause(.leader), 5_000..<9_000, member: "n2")
        run.leads("n3", 4, at: 6_200)
        #expect(
            run.analysis.outages[0].timedLeadership
                == .changed(after: 1_200 * Run.millisecond, member: "n3", term: 4)
        )
    }

    @Test func `a late response from the old term is not the first write`() {
        var run = Run()
        run.hit(.pause(.leader), 5_000..<9_000)
        run.write(at: 5_000, term: 2)
        run.leads("n3", 3, at: 6_200)
        run.write(at: 6_499, term: 3)
        let analysis = run.analysis
        #expect(analysis.timeToFirst(.write, after: analysis.outages[0]) == 1_500 * Run.millisecond)
        #expect(analysis.timeToFirst(.read, after: analysis.outages[0]) == nil)
    }

    @Test(arguments: ["n2", "n1"])
    mutating func `a leader that restarts before the election is lost when it is killed`(
        winner: String
    ) {
        self.run.hit(.kill(.leader, signal: 9), 1_000..<1_400)
        self.run.leads("", 2, at: 1_030)
        self.run.leads("n1", 2, at: 1_900)
        self.run.leads(winner, 3, at: 4_500)
        #expect(self.run.results == [.elected(winner, 3, after: 3_500)])
        #expect(self.run.analysis.timeline.leaders.map(\.member) == ["n1", "", winner])
    }

    @Test(arguments: [false, true])
    mutating func `a leader that thaws just before the election is lost when it is frozen`(
        servesOnce: Bool
    ) {
        self.run.hit(.pause(.leader), 1_000..<2_300)
        if servesOnce { self.run.write(at: 2_301, term: 2) }
        self.run.leads("n2", 3, at: 2_340)
        #expect(self.run.results == [.elected("n2", 3, after: 1_340)])
    }

    /// A power loss can erase the votes of a store that does not sync them.
    @Test(arguments: [("n1", 3), ("n1", 2), ("n2", 2)])
    mutating func `a leader of a term that was used before is elected`(winner: String, term: Int) {
        self.run.leads("n1", 3, at: 600)
        self.run.write(at: 700, term: 3)
        self.run.hit(.kill(.leader, signal: 9), 1_000..<1_400)
        self.run.write(at: 990, term: 3, after: 15)
        self.run.leads("", 3, at: 1_030)
        self.run.leads(winner, term, at: 2_500)
        self.run.write(at: 2_600, term: Int64(term))
        let analysis = self.run.analysis
        #expect(self.run.results == [.elected(winner, Int64(term), after: 1_500)])
        #expect(analysis.timeToFirst(.write, after: analysis.outages[0]) == 1_601 * Run.millisecond)
    }

    @Test mutating func `a thawed leader's claim alone does not end the vacancy`() {
        self.run.hit(.pause(.leader), 1_000..<2_300)
        self.run.write(at: 2_200, term: 3, after: 2_810)
        self.run.leads("", 3, at: 2_340)
        self.run.leads("n2", 3, at: 5_000)
        #expect(self.run.results == [.elected("n2", 3, after: 4_000)])
    }

    @Test mutating func `an election after a survived pause belongs to the fault that caused it`() {
        self.run.hit(.pause(.leader), 1_000..<1_200)
        self.run.write(at: 1_300, term: 2)
        self.run.hit(.kill(.leader, signal: 9), 1_500..<3_000)
        self.run.process("killed", at: 1_495)
        self.run.leads("n2", 3, at: 2_500)
        #expect(self.run.results == [.kept(member: "n1"), .elected("n2", 3, after: 1_005)])
    }

    @Test mutating func `a fault of another member does not hide an election`() {
        self.run.hit(.pause(.leader), 1_000..<2_300)
        self.run.write(at: 2_301, term: 2)
        self.run.hit(.pause(.member("n3")), 2_320..<2_400, member: "n3")
        self.run.leads("n2", 3, at: 2_340)
        #expect(self.run.results == [.elected("n2", 3, after: 1_340), .notHit])
    }

    @Test(arguments: [(false, Int64(1_500)), (true, 50)])
    mutating func `a slow leader is lost when it stops committing`(
        commits: Bool,
        time: Int64
    ) throws {
        self.run.hit(try Fault(parsing: "slow-disk n1 1400ms"), 1_000..<5_000)
        if commits { self.run.write(at: 1_010, term: 2, after: 1_400) }
        self.run.write(at: 1_020, term: 3, after: 1_600)
        self.run.leads("n2", 3, at: 2_520)
        #expect(self.run.results == [.elected("n2", 3, after: time)])
    }

    @Test mutating func `a leader that ignores a signal stays`() {
        self.run.hit(.kill(.leader, signal: 10), 1_000..<4_000)
        self.run.process("killed", signal: 10, at: 1_000)
        #expect(self.run.results == [.kept(member: "n1")])
    }

    @Test mutating func `a former leader that is killed again is not the leader`() {
        self.run.hit(.kill(.leader, signal: 9), 1_000..<1_400)
        self.run.hit(.kill(.member("n1"), signal: 9), 2_000..<2_400)
        self.run.leads("n2", 3, at: 4_000)
        #expect(self.run.results == [.elected("n2", 3, after: 3_000), .notHit])
    }

    @Test mutating func `a write in the new term is evidence before the next poll`() {
        self.run.hit(.kill(.leader, signal: 9), 1_000..<3_000)
        self.run.write(at: 1_015, term: 3)
        self.run.leads("n2", 3, at: 1_050)
        #expect(self.run.results == [.elected("n2", 3, after: 16)])
    }

    @Test mutating func `a handover is timed from the old leader's last write`() {
        self.run.hit(.stop(.leader), 1_010..<3_000)
        self.run.write(at: 1_001, term: 2)
        self.run.write(at: 1_004, term: 3)
        self.run.leads("n2", 3, at: 1_008)
        #expect(self.run.results == [.elected("n2", 3, after: 4)])
    }

    /// etcd's status has the term of the last applied entry, which follows the leader's name.
    @Test mutating func `a second leader of one term is not yet evidence`() {
        self.run.hit(.kill(.leader, signal: 9), 1_000..<3_000)
        self.run.leads("n2", 2, at: 2_000)
        self.run.leads("n2", 3, at: 2_050)
        #expect(self.run.results == [.elected("n2", 3, after: 1_050)])
        #expect(self.run.analysis.timeline.leaders.map(\.member) == ["n1", "", "n2"])
    }
}
