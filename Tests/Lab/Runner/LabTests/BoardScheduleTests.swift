import Clusters
import Faults
import Lab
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

    /// The steps of a board that began at 100 s, while n1 led, and is saved at 1,000 s.
    private func steps(
        _ records: [FaultRecord],
        events: [(kind: MemberEvent.Kind, member: String, time: Int64)] = [],
        loadStart: Int64? = nil
    ) -> [String] {
        var board = BoardSchedule(start: 100 * Self.second, leader: "n1")
        for (kind, member, time) in events {
            var event = MemberEvent(kind, member: member, pid: nil)
            event.time = time * Self.second
            board.take(.member(event))
        }
        let result = board.schedule(of: records, loadStart: loadStart, now: 1_000 * Self.second)
        return result.schedule.steps.map { "\($0)" } + result.omitted.map { "omitted \($0)" }
    }

    @Test func `long pauses are shortened, except in a run`() throws {
        let records = try [
            self.record("kill n3", on: ["n3"], 10, 20),
            self.record("kill n1", on: ["n1"], 200, 210),
            self.record("cut n1 n2", on: ["n1>n2", "n2>n1"], 203, 204),
            self.record("pause n2", on: ["n2"], 997, nil),
        ]
        #expect(
            self.steps(records) == [
                "at 2s: kill @leader for 10s", "at 5s: cut n1 n2 for 1s", "at 17s: pause n2 for 3s",
            ]
        )
        #expect(
            self.steps(records, loadStart: 190 * Self.second).last == "at 807s: pause n2 for 3s"
        )
    }

    @Test func `faults that overlap keep their members' names`() throws {
        let records = try [
            self.record("kill n1", on: ["n1"], 200, 210),
            self.record("kill n2", on: ["n2"], 201, 203),
        ]
        #expect(self.steps(records) == ["at 2s: kill n1 for 10s", "at 3s: kill n2 for 2s"])
    }

    @Test func `a stop by hand is a fault, and a stop by an operation is not`() throws {
        let steps = self.steps(
            [try self.record("replace n3", on: ["n3"], 204, 206)],
            events: [(.stopping, "n2", 200), (.started, "n2", 203), (.stopping, "n3", 205)]
        )
        #expect(steps == ["at 2s: stop n2 for 3s", "at 6s: replace n3"])
    }

    @Test func `a member that was down before the board is stopped, unless a fault explains it`()
        throws
    {
        let board = BoardSchedule(start: 100 * Self.second, leader: "n1", down: ["n2", "n3"])
        let kill = try self.record("kill n2", on: ["n2"], 50, 103)
        let steps = board.schedule(of: [kill], loadStart: nil, now: 104 * Self.second).schedule
            .steps
        #expect(steps.map { "\($0)" } == ["at 2s: kill n2 for 3s", "at 2s: stop n3 for 4s"])
    }

    @Test func `a run gets its own revisions and backups`() throws {
        let records = try [
            self.record("restore /old.db", on: [], 200, 201),
            self.record("compact 9000", on: [], 201, 202),
            self.record("backup /home/a.db", on: [], 202, 203),
            self.record("restore /home/a.db", on: [], 203, 204),
        ]
        #expect(
            self.steps(records) == [
                "at 3s: compact", "at 4s: backup a.db", "at 5s: restore a.db",
                "omitted restore /old.db",
            ]
        )
    }
}
