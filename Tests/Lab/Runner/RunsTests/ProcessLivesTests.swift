import LabEvents
import Launchers
import Clusters
import Runs
import Supervision
import TestSupport
import Testing

@Suite struct ProcessLivesTests {
    private static let stacks = String(repeating: "goroutine 1 [select]:\n", count: 1_000)

    /// The crashes of consecutive processes; a status of nil stands for the lab's SIGKILL.
    private func crashes(
        _ processes: [(output: String, status: Int32?)],
        then last: String = "",
        hasOffsets: Bool
    ) throws -> [MemberCrash] {
        var lives = ProcessLives()
        var log = ""
        func start(_ output: String) {
            var event = MemberEvent(.started, member: "n1", pid: nil)
            event.logOffset = hasOffsets ? log.utf8.count : nil
            lives.take(event)
            log += output
        }
        for (output, status) in processes {
            start(output)
            var exit = MemberEvent(.exited, member: "n1", pid: nil)
            (exit.exitStatus, exit.signal) = (status, status == nil ? 9 : nil)
            lives.take(exit)
        }
        start(last)
        let shell = try Shell()
        defer { withExtendedLifetime(shell) {} }
        try shell.write(log, to: "n1.log")
        return lives.crashes(of: "n1", log: MemberOutput(path: shell.path("n1.log")), origin: 0)
            .map(\.crash)
    }

    @Test(arguments: [true, false])
    func `each crash has its own first line, also the one at shutdown`(_ hasOffsets: Bool) throws {
        let crashes = try self.crashes(
            [
                ("fatal error: runtime: out of memory\n" + Self.stacks, 2), ("bye\n", 0),
                ("ready\n", nil),
                ("too many open files\npanic: second\n" + Self.stacks, 2),
            ],
            then: "panic: third\n",
            hasOffsets: hasOffsets
        )
        #expect(
            crashes.map(\.firstLine) == [
                "fatal error: runtime: out of memory", "panic: second", "panic: third",
            ]
        )
        #expect(crashes.map(\.machineError) == ["out of memory", nil, nil])
    }

    @Test(arguments: [true, false])
    func `a kill does not hide a panic`(_ hasOffsets: Bool) throws {
        #expect(
            try self.crashes([("panic: first\n", nil)], hasOffsets: hasOffsets).map(\.firstLine)
                == ["panic: first"]
        )
    }
}
