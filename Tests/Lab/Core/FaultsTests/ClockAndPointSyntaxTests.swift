import Faults
import Testing

@Suite struct ClockAndPointSyntaxTests {
    @Test(arguments: [
        "clock n1 +30s", "clock n1 n2 -1.5s --rate 0.5", "kill n1 --at sync",
        "pause @any --at @wal",
        "kill @leader --signal TERM --at write:*.wal#3", "kill n1 --at wal.(*WAL).Save#2",
    ])
    func `a fault is written as it was read`(_ text: String) throws {
        #expect(try Fault(parsing: text).description == text)
    }

    @Test(arguments: [
        ("clock n1 30s", "with its sign"), ("clock n1 --rate nan", "from 0.1 to 10"),
        ("clock +1s", "a target is missing"), ("kill @all --at sync", "one member"),
        ("kill n1 --at sync#0", "the count"), ("kill n1 --at @log", "@wal, @apply"),
        ("kill n1 --at sync:snap/db", "without its directory"),
        ("pause n1 --at fsync:db", "sync:FILE"),
    ])
    func `a mistake is explained`(_ text: String, _ reason: String) {
        let error = #expect(throws: FaultSyntaxError.self) { try Fault(parsing: text) }
        #expect(error?.description.contains(reason) == true)
    }

    @Test func `a nemesis compacts after each fault that waits for a compaction`() {
        var nemesis = Nemesis(choices: [.init(.kill, weight: 1)])
        nemesis.crashPoints = [.group(.compaction), nil]
        let faults = nemesis.schedule(members: ["n1"], length: 300_000_000_000, seed: 1).steps.map(
            \.fault
        )
        #expect(Set(faults.compactMap(\.process).map(\.point)) == [.group(.compaction), nil])
        for (fault, next) in zip(faults, faults.dropFirst()) {
            #expect((fault.process?.point != nil) == (next.kind == .compact))
        }
    }
}
