import Faults
import Glibc
import Histories
import LabEvents
import Platform
import TestSupport
import Testing

/// Power losses of a member whose files take the lab a noticeable time to read.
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
            - {name: db, members: 1, command: [sh, server], restart: always, ready: {output: serving}}
        """

    private static let server = """
        [ -e "$TERN_DATA_DIR/large" ] || ln large "$TERN_DATA_DIR/large"
        echo started >>"$TERN_DATA_DIR/log"
        echo serving
        exec sleep 1000
        """

    private static let downtime: Int64 = 2_000_000_000

    private func shell(duration: String, fault: String) async throws -> Shell {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"]}
            duration: \(duration)
            schedule: [{at: 500ms, fault: \(fault)}]
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        try shell.write(Self.cluster, to: "toy.yaml")
        try shell.write(Self.server + "\n", to: "server")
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
        _ = try await shell.tern("run", "try.yaml")
        let history = try shell.history()
        let changes = history.events(of: MemberStateEvent.self)
        // The exit is reported when the files have been read.
        let exit = try #require(changes.first { $0.event.state == .exited }).time
        let start = try #require(changes.first { $0.time > exit && $0.event.state == .started })
        #expect(start.time - exit < Self.downtime)
        let read = try #require(history.events(of: FileReadEvent.self).first).event.read
        #expect(try read.start + #require(read.length) <= exit)
        #expect((1...Self.downtime).contains(try #require(read.downtime)))
    }

    @Test func `a run that is interrupted before the member starts records the read`() async throws {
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
