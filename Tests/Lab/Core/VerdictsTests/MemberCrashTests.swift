import Faults
import Histories
import Testing
import Verdicts

@Suite struct MemberCrashTests {
    private static let second: Int64 = 1_000_000_000

    /// The event for a process of n1 that lives for these seconds, under a fault from 10 s to 20 s.
    private func event(
        _ life: ClosedRange<Int64>,
        under fault: String = "kill n2",
        exit: String = "exit status 1",
        log: [String] = []
    ) throws -> LabEvent? {
        let fault = try Fault(parsing: fault)
        let record = FaultRecord(
            id: 1,
            fault: fault,
            resolved: fault.namedMembers,
            requestedStart: 10 * Self.second,
            requestedEnd: 20 * Self.second
        )
        let life = life.lowerBound * Self.second...life.upperBound * Self.second
        return MemberCrash(member: "n1", life: life, exit: exit, log: log)?.event(
            under: [record],
            origin: 0
        )
    }

    @Test(
        arguments: [
            ("failed-sync n1", 0...11, false), ("full-disk n1", 0...21, false),
            ("replace n1", 12...13, false),
            ("failed-sync n1", 0...9, true), ("failed-sync n1", 0...23, true),
            ("failed-sync n2", 0...11, true),
            ("full-disk n1", 20...21, true), ("slow-disk n1 forever", 0...11, true),
            ("power-loss n1", 20...21, true),
            ("corrupt n1 db", 12...13, false), ("corrupt n1 db", 15...21, true),
            ("corrupt n2 db", 0...13, true),
            ("defrag n1", 0...11, true), ("replace n1", 12...21, true),
        ] as [(String, ClosedRange<Int64>, Bool)]
    )
    func `only some faults explain an exit`(
        _ fault: String,
        _ life: ClosedRange<Int64>,
        _ isViolation: Bool
    ) throws {
        #expect(try self.event(life, under: fault)?.name == (isViolation ? "finding" : nil))
    }

    @Test func `damage explains exits until the member is replaced`() throws {
        var records = try [(1, "corrupt n1 db"), (3, "replace n1")].map { id, text in
            FaultRecord(
                id: id,
                fault: try Fault(parsing: text),
                resolved: ["n1"],
                requestedStart: Int64(10 * id),
                requestedEnd: Int64(10 * id + 5)
            )
        }
        records[0].probes = [
            ProbeResult(phase: .during, name: "n1", passed: true, detail: ProbeResult.keepsDamage)
        ]
        records[1].outcome = .effective
        #expect([5, 20, 40].map { records.haveDamaged("n1", at: $0) } == [false, true, false])
    }

    @Test func `a clean exit and a signal from outside are no crash`() throws {
        let exits = ["exit status 0", "signal 9", "signal 15", "signal 11"]
        #expect(
            try exits.map { try self.event(0...1, exit: $0) != nil } == [false, false, false, true]
        )
    }

    @Test func `the fatal line is found above the stacks`() throws {
        let stacks = Array(repeating: "goroutine 1 [select]:", count: 1_000)
        #expect(
            try self.event(0...1, log: ["fatal error: runtime: out of memory"] + stacks)?.name
                == "doubt"
        )
        let panic = try self.event(0...1, log: ["too many open files", "panic: planted"] + stacks)
        #expect(panic?["detail"]?.hasPrefix("Its log says:\n    panic: planted") == true)
    }
}
