import Launchers
import Board
import Clusters
import Faults
import Supervision
import Testing

@Suite struct BoardScheduleTests {
    private static let second: Int64 = 1_000_000_000

    private func record(
        _ text: String,
        on members: [String],
        _ start: Int64,
        _ end: Int64?
    ) throws -> FaultRecord {
        FaultRecord(
            id: 1,
            fault: try Fault(parsing: text),
            resolved: members,
            requestedStart: start * Self.second,
            requestedEnd: end.map { $0 * Self.second },
            effectiveStart: start * Self.second,
            effectiveEnd: end.map { $0 * Self.second }
        )
    }

    private func member(_ kind: MemberEvent.Kind, _ name: String, _ time: Int64) -> SupervisorEvent
    {
        var event = MemberEvent(kind, member: name, pid: nil)
        event.time = time * Self.second
        return .member(event)
    }

    private func leader(_ name: String, _ time: Int64) -> SupervisorEvent {
        .leader(LeaderChange(time: time * Self.second, member: name, term: 2))
    }

    /// The schedule of a board that began at 100 s, while n1 led, and is saved at 1,000 s.
    ///
    /// Events arrive at 205 s.
    private func schedule(
        _ records: [FaultRecord],
        events: [SupervisorEvent] = [],
        down: [String] = [],
        loadStart: Int64? = nil
    ) -> BoardSchedule {
        var journal = BoardJournal(start: 100 * Self.second, leader: "n1", down: down)
        for event in events { journal.take(event, now: 205 * Self.second) }
        return BoardSchedule(
            of: records,
            in: journal,
            loadStart: loadStart,
            now: 1_000 * Self.second
        )
    }

    /// The steps after the first, which makes n1 the leader, and the notes.
    private func steps(
        _ records: [FaultRecord],
        events: [SupervisorEvent] = [],
        down: [String] = []
    ) -> [String] {
        let schedule = self.schedule(records, events: events, down: down)
        #expect(schedule.steps.first?.description == "at 0s: move-leader n1")
        return schedule.steps.dropFirst().map { "\($0)" } + schedule.notes
    }

    @Test func `long pauses are shortened, except in a run`() throws {
        let records = try [
            self.record("kill n3", on: ["n3"], 10, 20),
            self.record("kill n1", on: ["n1"], 200, 210),
            self.record("cut n2 n3", on: ["n2>n3", "n3>n2"], 203, 204),
            self.record("pause n2", on: ["n2"], 997, nil),
        ]
        #expect(
            self.steps(records) == [
                "at 2s: kill n1 for 10s", "at 5s: cut n2 n3 for 1s", "at 17s: pause n2 for 3s",
            ]
        )
        let run = self.schedule(records, loadStart: 190 * Self.second).steps.map { "\($0)" }
        #expect(run.first == "at 8s: move-leader n1" && run.last == "at 807s: pause n2 for 3s")
    }

    @Test func `after an election the leader is chosen again, or followed, or noted`() throws {
        let records = try [
            self.record("kill n1", on: ["n1"], 200, 210),
            self.record("kill n2", on: ["n2"], 220, 225),
            self.record("kill n3", on: ["n3"], 226, 230),
            self.record("pause n1", on: ["n1"], 231, 235),
            self.record("cut n2 n3", on: ["n2>n3", "n3>n2"], 232, 233),
        ]
        let events = [self.leader("n2", 201), self.leader("n3", 221), self.leader("n1", 227)]
        #expect(
            self.steps(records, events: events) == [
                "at 2s: kill n1 for 10s", "at 15s: move-leader n2", "at 17s: kill n2 for 5s",
                "at 23s: kill @leader for 4s", "at 28s: pause n1 for 4s",
                "at 29s: cut n2 n3 for 1s",
                "pause n1 hit the leader, but a run may have elected another member",
            ]
        )
    }

    @Test(arguments: [
        ("kill @leader --signal TERM", "n1", "kill n1 --signal TERM"),
        ("pause @majority", "n1 n3", "pause n1 n3"),
        ("slow-disk @followers 300ms", "n2 n3", "slow-disk n2 n3 300ms"),
        ("corrupt @any any", "n2", "corrupt n2 any"),
        ("add --learner", "n4", "add n4 --learner"),
        ("cut @any n1", "n3>n1 n1>n3", "cut n3 n1"),
        (
            "cut @followers @clients --one-way", "n2>clients n3>clients",
            "cut n2,n3 @clients --one-way"
        ),
        ("isolate @any", "n2>n1 n1>n2 n2>n3 n3>n2", "isolate n2"),
        ("split @leader/@followers", "n1>n2 n2>n1 n1>n3 n3>n1", "split n1/n2,n3"),
        ("bridge @leader", "n2>n3 n3>n2", "bridge n1"),
        ("kill @holder", "app1", "kill @holder"),
    ])
    func `roles become names, and the seed stays`(typed: String, hit: String, saved: String) throws
    {
        var record = try self.record(
            typed,
            on: hit.split(separator: " ").map(String.init),
            200,
            201
        )
        record.seed = 77
        let step = try #require(self.schedule([record]).steps.last)
        #expect(step.fault.description == saved && step.seed == 77)
    }

    @Test func `a stop by hand is saved, also during a slow disk, but not a stop by an operation`()
        throws
    {
        let steps = try self.steps(
            [
                self.record("slow-disk n2 1s", on: ["n2"], 199, 204),
                self.record("replace n3", on: ["n3"], 204, 206),
            ],
            events: [
                self.member(.stopping, "n2", 200), self.member(.started, "n2", 203),
                self.member(.stopping, "n3", 205),
            ]
        )
        #expect(
            steps == [
                "at 2s: slow-disk n2 1s for 5s", "at 3s: stop n2 for 3s", "at 7s: replace n3",
            ]
        )
    }

    @Test func `a failed operation is omitted, and explains no later stop`() throws {
        var failed = try self.record("replace n3", on: ["n3"], 200, nil)
        failed.probes = [ProbeResult(phase: .after, name: ProbeResult.undoName, passed: false)]
        failed.outcome = .notHealed
        let events = [
            self.member(.stopping, "n3", 201), .fault(failed), self.member(.started, "n3", 210),
            self.member(.stopping, "n3", 300), self.member(.started, "n3", 302),
        ]
        #expect(
            self.steps([failed], events: events) == [
                "at 2s: stop n3 for 2s", "omitted replace n3, because it failed",
            ]
        )
    }

    @Test func `members that come back before their fault ends get steps of their own`() throws {
        let records = try [
            self.record("power-loss @all", on: ["n1", "n2", "n3"], 200, 230),
            self.record("pause n2 n3", on: ["n2", "n3"], 231, 235),
        ]
        let events = [
            self.member(.started, "n1", 210), self.member(.started, "n2", 210),
            self.member(.stopping, "n2", 215), self.member(.started, "n2", 216),
            self.member(.started, "n3", 230), self.member(.running, "n3", 232),
        ]
        #expect(
            self.steps(records, events: events) == [
                "at 2s: power-loss n1 n2 for 10s", "at 2s: power-loss n3 for 30s",
                "at 17s: stop n2 for 1s", "at 33s: pause n2 for 4s", "at 33s: pause n3 for 1s",
            ]
        )
    }

    @Test func `a member that was down before the board is stopped, unless a fault explains it`()
        throws
    {
        let steps = self.steps(
            [try self.record("kill n1 n2", on: ["n1", "n2"], 50, 103)],
            events: [self.member(.started, "n3", 104)],
            down: ["n2", "n3"]
        )
        #expect(steps == ["at 2s: kill n2 for 3s", "at 2s: stop n3 for 4s"])
    }

    @Test func `a run gets its own revisions and backups`() throws {
        let records = try [
            self.record("compact 9000", on: [], 200, 201),
            self.record("restore /old.db", on: [], 201, 202),
            self.record("backup /home/a.db", on: [], 202, 203),
            self.record("restore /home/a.db", on: [], 203, 204),
        ]
        #expect(
            self.steps(records) == [
                "at 2s: compact", "at 4s: backup a.db", "at 5s: restore a.db",
                "omitted restore /old.db, because a run can restore only its own backups",
            ]
        )
    }
}
