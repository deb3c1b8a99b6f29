import ClusterModel
import Faults
import Glibc
import LabEvents
import Platform
import TestSupport
import Testing

/// Operations on a system of shell scripts, whose leader and member list are files.
@Suite struct SystemMaintenanceTests {
    private static let cluster = """
        apiVersion: tern/v1
        kind: Cluster
        name: ops
        system:
          name: toy
          client: [cat]
          services:
            - name: db
              command: [sh, server, v1]
              ready: {output: serving}
              role: [sh, -c, 'grep -qx {name} leader && echo leader || echo follower']
              maintenance:
                timeout: 5s
                moveLeader: [sh, -c, 'echo {name} >leader']
                add: [sh, -c, 'echo {name} >>members']
                remove: [sed, -i, '/{name}/d', members]
                members: [cat, members]
                upgrade: [sh, server, v2]
                version: [cat, '{name}.version']
                operations: {note: [sh, -c, 'echo {name} {leader} >note']}
        """

    /// It refuses a damaged `checked`, never reads `ticks`, and exits when it finds `crash-NAME`.
    private static let server = """
        echo "$1" >"$TERN_MEMBER.version"
        echo "$TERN_MEMBER$TERN_JOINS" >>starts
        printf $$ >"$TERN_MEMBER.pid"
        crash=$PWD/crash-$TERN_MEMBER
        [ ! -e "removed-$TERN_MEMBER" ] || exit 1
        cd "$TERN_DATA_DIR"
        [ -e checked ] || printf intact >checked
        [ "$(cat checked)" = intact ] || { echo bad checksum; exit 1; }
        echo tick >>ticks
        echo serving
        while sleep 0.2; do echo tick >>ticks; ! rm "$crash" 2>/dev/null || exit 1; done
        """

    private static func start(_ cluster: String, in shell: Shell) async throws {
        try Self.write(cluster, in: shell)
        try await shell.succeed("up", "toy.yaml")
    }

    private static func write(_ cluster: String, in shell: Shell) throws {
        try shell.write(cluster, to: "toy.yaml")
        try shell.write(Self.server + "\n", to: "server")
        try shell.write("db1\n", to: "leader")
        try shell.write("db1\ndb2\ndb3\n", to: "members")
    }

    private static func expect(
        _ command: String,
        says words: String,
        succeeds: Bool = true,
        in shell: Shell
    ) async throws {
        let result = try await shell.tern(command.split(separator: " ").map(String.init))
        let text = (result.output + result.errors).replacing(/\s+/, with: " ")
        #expect((result.status == 0) == succeeds && text.contains(words), "\(command): \(text)")
    }

    @Test func `the commands of the cluster file perform each operation`() async throws {
        try await Shell.use { shell in
            try await Self.start(Self.cluster, in: shell)
            for (command, words) in [
                ("add", "db4 was added"),
                ("move-leader db2", "role of the leader"), ("remove db1", "no longer lists it"),
                ("replace db3", "lists it again"), ("upgrade @all", "from version v1 to v2"),
                ("downgrade", "from version v2 to v1"), ("operate db3 note", "succeeded"),
            ] {
                try await Self.expect(command, says: words, in: shell)
            }
            let starts = try Files.readText("\(shell.scratch.path)/starts").split(separator: "\n")
            #expect(
                Array(starts.dropFirst(3).prefix(5)) == [
                    "db4true", "db3true", "db3true", "db4true", "db2",
                ]
            )
            #expect(try Files.readText("\(shell.scratch.path)/note") == "db3 db2\n")
            try await shell.succeed("stop", "db4")
            try await Self.expect("replace db3", says: "db4 is down", succeeds: false, in: shell)
        }
    }

    @Test(arguments: [
        ("echo {name} >leader", "true", "move-leader db2", "db1 still leads"),
        ("echo {name} >>members", "echo db44 >>members", "add", "does not list it"),
        ("/{name}/d", "/other/d", "remove db2", "still lists it"),
        ("/{name}/d", "d", "remove db2", "no other member"),
        ("v2", "v1", "upgrade db2", "still v1"),
        (">note", ">&2; false", "operate db2 note", "db2 db1"),
    ])
    func `a probe notices a command that has no effect`(
        _ old: String,
        _ new: String,
        _ command: String,
        _ words: String
    ) async throws {
        try await Shell.use { shell in
            try await Self.start(Self.cluster.replacing(old, with: new), in: shell)
            try await Self.expect(command, says: words, succeeds: false, in: shell)
        }
    }

    /// The system refuses for longer than its timeout, forgets the change, or makes it although its others lack data.
    @Test(arguments: [
        ("db2", "exit 1", "true", 0), ("db3", "exit 0", "true", 0),
        ("db3", "sed -i /db2/d members; exit 1", "false", 2),
    ])
    func `a removal starts during a fault, and keeps the data until the others have it`(
        victim: String,
        underFault: String,
        caughtUp: String,
        status: Int32
    ) async throws {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: 10s
            schedule:
              - {at: 0s, fault: kill \(victim), for: 9s}
              - {at: 2s, fault: remove db2, duringFaults: true}
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        let commands = "[sh, remove]\n        caughtUp: ['\(caughtUp)']"
        try Self.write(
            Self.cluster.replacing("[sed, -i, '/{name}/d', members]", with: commands),
            in: shell
        )
        let removal = """
            kill -0 "$(cat \(victim).pid)" || { touch overlapped; \(underFault); }
            sed -i /db2/d members
            """
        try shell.write(removal, to: "remove")
        let result = try await shell.tern("run", "try.yaml", "--keep", "--out", "run")
        #expect(result.status == status, "\(result.output)\(result.errors)")
        #expect(Files.exists(shell.path("overlapped")))
        #expect(
            Files.exists(shell.path("run/data/db2/tern-store/checked")) == (caughtUp == "false")
        )
    }

    @Test(arguments: [("nobody", 0), ("db2", 2)])
    func `each member must catch up at the end of a run`(stuck: String, status: Int32) async throws
    {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: 2s
            schedule: [{at: 500ms, fault: kill db2, for: 500ms}]
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        let command = "timeout: 5s\n        caughtUp: [test, '{name}', '!=', \(stuck)]"
        try Self.write(Self.cluster.replacing("timeout: 5s", with: command), in: shell)
        let result = try await shell.tern("run", "try.yaml")
        #expect(result.status == status, "\(result.output)\(result.errors)")
        #expect(result.output.contains("db2 did not catch up") == (stuck == "db2"))
    }

    @Test func `a hand-over that fails still explains the old leader's exit`() async throws {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: 3s
            schedule: [{at: 1s, fault: move-leader db2}]
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        let cluster = Self.cluster.replacing("echo {name} >leader", with: "touch crash-db1")
            .replacing("timeout: 5s", with: "timeout: 9s")
            .replacing("ready:", with: "restart: always\n      ready:")
        try Self.write(cluster, in: shell)
        let result = try await shell.tern("run", "try.yaml")
        #expect(result.status == 2, "\(result.output)\(result.errors)")
        #expect(result.output.contains("db1 exited") && !result.output.contains("(result)"))
        let verdict = try Files.readText(shell.path(".tern/runs/latest/verdict.json"))
        #expect(verdict.contains("faultNotVerified") && !verdict.contains("faultNotInjected"))
        #expect(result.errors.contains("s finishing |"), "the hand-over outlasts the load")
    }

    @Test func `damage excuses no crash during the checks before it`() async throws {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: 3s
            schedule: [{at: 1s, fault: corrupt db2 --file ticks}]
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        let check = "test -e checked || { touch checked crash-db2; sleep 2; }"
        let cluster = Self.cluster
            .replacing("timeout: 5s", with: "timeout: 5s\n        caughtUp: [sh, -c, '\(check)']")
            .replacing("ready:", with: "restart: always\n      ready:")
        try Self.write(cluster, in: shell)
        #expect(try await shell.expect(1, "run try.yaml").contains("db2 crashed"))
        #expect(try shell.history().faults.map(\.spared) == [[]])
    }

    @Test(arguments: ["empty-disk db2", "corrupt db2 any"])
    func `a step that finds no files does not excuse a crash`(_ step: String) async throws {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: 3s
            schedule: [{at: 1s, fault: \(step)}]
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        let cluster = Self.cluster.replacing("ready:", with: "restart: always\n      ready:")
        try Self.write(cluster, in: shell)
        let crashesAtSecondStart = """
            echo "$TERN_MEMBER" >>starts
            echo serving
            [ "$(grep -cx "$TERN_MEMBER" starts)" != 2 ] || exit 1
            exec sleep 1000

            """
        try shell.write(crashesAtSecondStart, to: "server")
        #expect(try await shell.expect(1, "run try.yaml").contains("db2 crashed"))
        #expect(try shell.history().faults.map(\.spared) == [["db2"]])
    }

    @Test(arguments: ["empty-disk db2", "old-disk db2"])
    func `a step that changes files does not mark its member as spared`(_ step: String) async throws
    {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: 2s
            schedule: [{at: 1s, fault: \(step)}]
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        try Self.write(Self.cluster, in: shell)
        _ = try await shell.tern("run", "try.yaml")
        let fault = try #require(try shell.history().faults.first)
        #expect(fault.tookEffect && fault.spared.isEmpty)
    }

    @Test func `a run holds through a rolling restart and a damaged spare`() async throws {
        let shell = try Shell()
        try shell.write(try await shell.succeed("init", "--system").output, to: "toy.yaml")
        let experiment = """
            apiVersion: tern/v1
            kind: Experiment
            cluster: ./toy.yaml
            rate: 20
            clientTimeout: 3s
            duration: 3s
            sequential: true
            schedule:
              - {at: 1s, fault: restart @all --rolling}
              - {at: 2s, fault: corrupt db2 --file db --damage truncate}
            """
        try shell.write(experiment, to: "try.yaml")
        try await Self.expect(
            "run try.yaml --seed 1",
            says: "Both cluster operations completed",
            in: shell
        )
    }

    @Test(arguments: [
        "schedule: [{at: 1s, fault: empty-disk db2}, {at: 2s, fault: old-disk db1}]",
        "nemesis: {weights: {corrupt: 1}}",
    ])
    func `a run that could destroy the last copy is refused before its start`(
        _ faults: String
    ) async throws {
        let shell = try Shell()
        try shell.write(try await shell.succeed("init", "--system").output, to: "toy.yaml")
        try shell.write(
            "apiVersion: tern/v1\nkind: Experiment\ncluster: ./toy.yaml\n\(faults)\n",
            to: "try.yaml"
        )
        try await Self.expect(
            "run try.yaml",
            says: "maintenance.caughtUp",
            succeeds: false,
            in: shell
        )
        #expect(!Files.exists(shell.path(".tern/runs/latest")))
    }

    @Test func `no data is deleted while another member is behind or corrupted`() async throws {
        try await Shell.use { shell in
            let cluster = Self.cluster.replacing(
                "timeout: 5s",
                with: "timeout: 5s\n        caughtUp: [test, '!', -e, 'behind-{name}']"
            )
            try await Self.start(cluster, in: shell)
            try shell.write("", to: "behind-db2")
            try await Self.expect(
                "empty-disk db2",
                says: "cannot get db2 to catch up",
                succeeds: false,
                in: shell
            )
            for step in ["remove db3", "replace db1", "empty-disk db3", "corrupt db3 any"] {
                try await Self.expect(step, says: "db2 may lack writes", succeeds: false, in: shell)
            }
            try Files.remove(shell.path("behind-db2"))
            for (command, words, succeeds) in [
                ("replace db3", "was replaced and has caught up", true),
                ("corrupt db2 --file ticks", "started nevertheless", true),
                ("remove db3", "db2 still has damaged files", false),
                ("empty-disk db2", "and has caught up", true),
                ("remove db3", "was removed", true),
            ] {
                try await Self.expect(command, says: words, succeeds: succeeds, in: shell)
            }
        }
    }

    @Test func `a pause notices that its member has run between the probes`() async throws {
        try await Shell.use { shell in
            try await Self.start(Self.cluster, in: shell)
            try await shell.succeed("pause", "db2")
            try await shell.succeed("heal")
            try await shell.succeed("pause", "db2")
            let pid = try #require(Int32(Files.readText(shell.path("db2.pid"))))
            let ticks = "/proc/\(pid)/cwd/ticks"
            let before = try Files.readText(ticks).count
            kill(-pid, SIGCONT)
            try #require(try await eventually { try Files.readText(ticks).count > before + 10 })
            kill(-pid, SIGSTOP)
            try await Self.expect(
                "heal",
                says: "for a part of the pause",
                succeeds: false,
                in: shell
            )
        }
    }

    @Test func `an operation waits for the first role of a leader that has just started`()
        async throws
    {
        try await Shell.use { shell in
            let slow = Self.cluster.replacing("'grep -qx", with: "'sleep 0.6; grep -qx")
            try await Self.start(slow, in: shell)
            try await shell.succeed("stop", "db1")
            try await Self.expect("operate db2 note", says: "no leader", succeeds: false, in: shell)
            try await shell.succeed("start", "db1")
            try await Self.expect("operate db2 note", says: "succeeded", in: shell)
        }
    }

    @Test(arguments: ["move-leader db1", "downgrade"])
    func `an operation with nothing to do is marked as skipped`(_ step: String) async throws {
        try await Shell.use { shell in
            try await Self.start(Self.cluster, in: shell)
            try await Self.expect("\(step) -o json", says: "skipped", in: shell)
        }
    }

    @Test(arguments: [("served", "got the intact file back"), ("checked", "discarded its writes")])
    func `writes before a refusal are kept, or their deletion is reported`(
        _ file: String,
        _ words: String
    ) async throws {
        try await Shell.use { shell in
            try await Self.start(Self.cluster, in: shell)
            let server = Self.server.replacing("echo bad checksum", with: "echo data >>\(file)")
            try shell.write(server + "\n", to: "server")
            try await Self.expect("corrupt db2 --file checked", says: words, in: shell)
            let pid = try Files.readText(shell.path("db2.pid"))
            #expect(Files.exists("/proc/\(pid)/cwd/served") == (file == "served"))
        }
    }

    @Test func `only one member at a time runs on damaged files`() async throws {
        try await Shell.use { shell in
            try await Self.start(Self.cluster, in: shell)
            for (command, words, succeeds) in [
                ("corrupt db1 --file check* --damage flip", "bad checksum", true),
                ("corrupt db2 --file checked --damage truncate", "got its files back", true),
                ("corrupt db2 --file none", "no data to damage", false),
                ("corrupt db2 --file ticks", "started nevertheless", true),
                ("old-disk db3", "db2 still has damaged files", false),
                ("empty-disk db2", "lost all 2 files", true),
                ("old-disk db3", "started nevertheless", true),
            ] {
                try await Self.expect(command, says: words, succeeds: succeeds, in: shell)
            }
        }
    }

    @Test(arguments: ["empty-disk db2", "old-disk db2", "corrupt db2 --file ticks"])
    func `a damaged member is replaced after an exit, also if the first attempt fails`(
        _ step: String
    ) async throws {
        try await Shell.use { shell in
            let cluster = Self.cluster.replacing(
                "[sed, -i, '/{name}/d', members]",
                with: "[sh, -c, 'touch tried; test -e allowed && sed -i /{name}/d members']"
            )
            try await Self.start(cluster, in: shell)
            try await Self.expect(step, says: "started nevertheless", in: shell)
            try shell.write("", to: "crash-db2")
            try #require(try await eventually { Files.exists(shell.path("tried")) })
            try #require(try await eventually { try shell.record().pendingOperation == nil })
            try await shell.succeed("start", "db2")
            try shell.write("", to: "allowed")
            try shell.write("", to: "crash-db2")
            #expect(
                try await eventually {
                    try Files.readText(shell.path("starts")).contains("db2true")
                }
            )
        }
    }

    @Test
    func `an interrupted removal is resumed without roles, although the member no longer starts`()
        async throws
    {
        try await Shell.use { shell in
            let cluster = Self.cluster.replacing("role:", with: "# role:")
                .replacing("moveLeader:", with: "# moveLeader:")
                .replacing("timeout: 5s", with: "timeout: 1m")
                .replacing(
                    "[sed, -i, '/{name}/d', members]",
                    with:
                        "[sh, -c, 'touch removed-{name} held-{name}; test ! -e hold-{name} && sed -i /{name}/d members']"
                )
            try await Self.start(cluster, in: shell)
            try await shell.interrupt("remove db2", atStartOf: ["db2"])
            try await shell.succeed("up", "toy.yaml")
            #expect(try shell.record().members.map(\.name) == ["db1", "db3"])
        }
    }
}
