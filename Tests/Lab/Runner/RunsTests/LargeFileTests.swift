import Faults
import Glibc
import Histories
import LabEvents
import Platform
import TestSupport
import Testing

/// Faults on a member whose files take the lab a noticeable time to read.
@Suite(.serialized, .enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"))
struct LargeFileTests {
    private static let cluster = """
        apiVersion: tern/v1
        kind: Cluster
        name: large
        systemd: {restartDelay: 2s}
        system:
          name: toy
          client: [cat]
          services:
            - {name: db, members: 1, command: [sh, server], restart: POLICY, ready: {output: serving}}
            - {name: spare, members: 1, command: [sh, -c, "echo serving; exec sleep 1000"], ready: {output: serving}}
        """

    private static let server = """
        echo started >>"$TERN_DATA_DIR/log"
        echo serving
        exec sleep 1000
        """

    private static let largeFile = """
        [ -e "$TERN_DATA_DIR/large" ] || ln large "$TERN_DATA_DIR/large"
        """

    private static let downtime: Int64 = 2_000_000_000

    private func shell(
        duration: String,
        fault: String,
        then laterSteps: [String] = [],
        restart policy: String = "always",
        filling command: String? = nil
    ) async throws -> Shell {
        let steps = ["{at: 500ms, fault: \(fault)}"] + laterSteps
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: \(duration)
            schedule: [\(steps.joined(separator: ", "))]
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        try shell.write(Self.cluster.replacing("POLICY", with: policy), to: "toy.yaml")
        try shell.write("\(command ?? Self.largeFile)\n\(Self.server)\n", to: "server")
        guard command == nil else { return shell }
        let filling = try await BuiltTool.run(
            "/bin/dd",
            ["if=/dev/zero", "of=\(shell.scratch.path)/large", "bs=1M", "count=1024"]
        )
        try #require(filling.status == 0)
        return shell
    }

    @Test(arguments: ["power-loss db1, for: 2s", "power-loss db1"])
    func `the planned downtime includes the read`(_ fault: String) async throws {
        let shell = try await self.shell(duration: "8s", fault: fault)
        try await shell.succeed("run", "try.yaml")
        let history = try shell.history()
        let changes = history.events(of: MemberStateEvent.self)
        let exit = try #require(changes.first { $0.event.state == .exited }).time
        let start = try #require(changes.first { $0.time > exit && $0.event.state == .started })
        let read = try #require(history.events(of: FileReadEvent.self).first).event.read
        let readEnd = try read.start + #require(read.length)
        #expect(exit <= read.start, "the exit has its own time, and not that of the clean-up")
        #expect(try #require(history.faults.first?.effectiveStart) < readEnd)
        #expect((0..<Self.downtime).contains(start.time - readEnd))
        #expect((1...Self.downtime).contains(try #require(read.downtime)))
    }

    @Test func `the read delays no member that has no restart policy`() async throws {
        let shell = try await self.shell(duration: "4s", fault: "power-loss db1", restart: "no")
        try await shell.succeed("run", "try.yaml")
        let reads = try shell.history().events(of: FileReadEvent.self)
        #expect(try #require(reads.first).event.read.downtime == nil)
    }

    @Test func `a fault on another member does not wait for the read`() async throws {
        // One of these is due during the read. A command that waits sets the read's downtime to that moment.
        let pauses = [600, 750, 900].map { "{at: \($0)ms, fault: pause spare1, for: 2s}" }
        let shell = try await self.shell(
            duration: "8s",
            fault: "power-loss db1, for: 5s",
            then: pauses
        )
        try await shell.succeed("run", "try.yaml")
        let read = try #require(shell.history().events(of: FileReadEvent.self).first).event.read
        #expect(try #require(read.downtime) > Self.downtime)
    }

    @Test(
        .enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"),
        arguments: [
            ("kill db1, for: 2s", Self.downtime...Self.downtime),
            ("stop db1, for: 2s", Self.downtime...Self.downtime),
            ("kill db1", 1...Self.downtime), ("restart db1", 0...0),
        ]
    )
    func `the list of the files at an exit is a read`(
        _ fault: String,
        _ downtimes: ClosedRange<Int64>
    ) async throws {
        let shell = try await self.shell(
            duration: "8s",
            fault: fault,
            then: ["{at: 5s, fault: power-loss db1, for: 1s}"],
            filling: #"cd "$TERN_DATA_DIR"; [ -e 1 ] || seq 20000 | xargs touch"#
        )
        try await shell.succeed("run", "try.yaml")
        let history = try shell.history()
        let exit = try #require(
            history.events(of: MemberStateEvent.self).first { $0.event.state == .exited }
        )
        let reads = history.events(of: FileReadEvent.self).filter { $0.event.member == "db1" }
        let read = try #require(reads.first).event.read
        #expect((0..<Self.downtime / 2).contains(read.start - exit.time))
        #expect(downtimes.contains(try #require(read.downtime)))
        if read.downtime != 0 { #expect(history.faults.first?.effectiveStart == read.start) }
    }

    @Test func `a run that is interrupted before the member starts records the read`() async throws
    {
        let shell = try await self.shell(duration: "2m", fault: "power-loss db1, for: 1m")
        let run = try await shell.start("run", "try.yaml")
        let hasExited = try await eventually {
            let changes = (try? shell.history())?.events(of: MemberStateEvent.self) ?? []
            return changes.contains { $0.event.state == .exited }
        }
        run.signal(SIGINT)
        #expect(await run.wait() == .exited(130) && hasExited)
        #expect(try shell.history().events(of: FileReadEvent.self).map(\.event.member) == ["db1"])
    }
}
