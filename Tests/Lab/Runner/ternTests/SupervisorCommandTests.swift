import Foundation
import Glibc
import LabPlatform
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct `Commands for clusters` {
    @Test func `A cluster's whole life, as the documentation tells it`() async throws {
        try await Shell.use { shell in
            let up = try await shell.tern("up")
            #expect(up.status == 0, "\(up.errors)")
            #expect(up.output.contains("cluster three is up after"))
            #expect(up.output.contains("next:     tern status three"))

            let again = try await shell.tern("up", "-o", "json")
            #expect(try shell.json(again)["wasUp"] as? Bool == true)

            let status = try shell.json(await shell.tern("status", "-o", "json"))
            #expect((status["unsupportedDirectives"] as? [String])?.contains("Slice") == true)
            let unsupported = "ignored because they require systemd: "
            #expect(!(try await shell.tern("status").output.contains(unsupported)))
            #expect(try await shell.tern("status", "-v").output.contains(unsupported))
            try await shell.expectAddresses(status)
            try shell.expectHexIDs(status)
            #expect(up.output.contains("ternctl put greeting hello\n"), "\(up.output)")
            let pasted = try await shell.paste(up)
            #expect(pasted.output == "OK\n", "\(up.output)\n\(pasted.errors)")
            let log = try Files.readText("\(shell.root)/three/supervisor.log")
            #expect(log.components(separatedBy: unsupported).count == 2)
            let leader = try #require(status["leader"] as? String)
            #expect(["n1", "n2", "n3"].contains(leader))
            #expect((status["members"] as? [Any])?.count == 3)

            let stop = try await shell.tern("stop", "n2")
            #expect(stop.status == 0 && stop.output.contains("n2      stopped"))
            #expect(stop.output.contains("leader") == false)
            let kill = try await shell.tern("kill", "n2")
            #expect(kill.status == 64 && kill.errors.contains("n2 is stopped and has no process"))
            for vain in [["kill", "n1", "--for", "0s"], ["slow", "n1", "n3", "0ms"]] {
                let refused = try await BuiltTool.tern(
                    vain,
                    environment: shell.environment,
                    directory: shell.scratch.path
                )
                #expect(refused.status == 64, "\(refused.errors)")
            }
            let listing = try await shell.tern("ps")
            #expect(listing.output.contains("cluster three: up, supervisor pid"))
            #expect(listing.output.split(separator: "\n").count == 6)
            #expect(try await shell.tern("start", "n2").status == 0)

            let logs = try await shell.tern("logs", "n2", "--tail", "1000")
            #expect(logs.output.split(separator: "\n").allSatisfy { $0.hasPrefix("n2 | ") })
            #expect(logs.output.contains("received terminated signal"))

            let down = try await shell.tern("down")
            #expect(down.status == 0 && down.output.contains("stopped member n3"))
            #expect(down.output.contains("tern down three -v"))
            let follow = try await shell.tern("logs", "--follow", "--cluster", "three")
            #expect(follow.status == 64 && follow.errors.contains("cluster three is down"))
            #expect(try await shell.tern("down").output == "no cluster is running\n")
            #expect(try await shell.tern("up", "three").status == 0, "by name, with its data")
        }
    }

    /// Members dial each other again until they are heard: a lab that pays for each dial with a look
    /// at all the machine's sockets falls behind them, and never catches up.
    @Test func `Seven members start on one busy core, beside many sockets`() async throws {
        let crowded = """
            import os, resource, socket, struct, subprocess, sys
            os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
            resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
            listener, held = socket.create_server(("127.0.0.1", 0)), []
            while len(held) < 3000:
                held += [socket.create_connection(listener.getsockname()), listener.accept()[0]]
            for end in held:  # Reset at the end, so that none of them lingers for the next tests.
                end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            command = subprocess.Popen(sys.argv[1:])
            while command.poll() is None: pass
            sys.exit(command.returncode)
            """
        try await Shell.use { shell in
            let up = try await BuiltTool.run(
                "/usr/bin/env",
                ["python3", "-c", crowded, try BuiltTool.path("tern")]
                    + ["up", "--nodes", "7", "--name", "seven", "--store", "tern"],
                environment: shell.environment,
                directory: shell.scratch.path,
                limit: .seconds(180)
            )
            try #require(up.status == 0, "\(up.errors)")
            let status = try shell.json(await shell.tern("status", "-o", "json"))
            #expect((status["members"] as? [Any])?.count == 7)
        }
    }

    @Test func `A shipped cluster is found by its name from any directory`() async throws {
        try await Shell.use { shell in
            let up = try await shell.tern("up", "one", "-o", "json")
            #expect(up.status == 0, "\(up.errors)")
            let unit = try Files.readText("\(shell.root)/one/units/tern-one-n1.service")
            #expect(unit.contains("from one.yaml"))
            let missing = try await shell.tern("run", "qick")
            #expect(missing.status == 64)
            #expect(missing.errors.contains("did you mean \"quick\"?"))
        }
    }

    @Test func `Several clusters stand side by side, and must then be named`() async throws {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "--nodes", "1").status == 0)
            let other = try await shell.succeed(
                "up",
                "--nodes",
                "1",
                "--name",
                "other",
                "--store",
                "ternd",
                "--timeout",
                "1m"
            )
            #expect(other.output.contains("ternctl --endpoints="), "\(other.output)")
            #expect(
                try await shell.tern("status", "-c", "other").output.hasPrefix("cluster other:")
            )
            let status = try await shell.tern("status")
            #expect(status.status == 64)
            let which = "tern: several clusters exist (one, other); select one with"
            #expect(status.errors == "\(which) tern status NAME\n")
            let kill = try await shell.tern("kill", "n1")
            #expect(kill.status == 64)
            #expect(kill.errors == "\(which) --cluster NAME\n")
            let down = try await shell.tern("down")
            #expect(down.status == 64)
            #expect(down.errors == "\(which) tern down NAME, or --all\n")
            let slip = try await shell.tern("status", "othr")
            #expect(slip.status == 64)
            #expect(
                slip.errors.hasPrefix("tern: there is no cluster \"othr\"; did you mean \"other\"?")
            )
            let member = try await shell.tern("stop", "n7", "--cluster", "other")
            #expect(member.status == 64)
            #expect(member.errors.hasPrefix("tern: there is no member n7 (members: n1)"))
        }
    }

    @Test func `A killed supervisor is named, and down cleans up after it`() async throws {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "--nodes", "1").status == 0)
            let status = try shell.json(await shell.tern("status", "-o", "json"))
            let supervisor = try #require((status["supervisor"] as? [String: Any])?["pid"] as? Int)
            kill(Int32(supervisor), SIGKILL)
            let listed = try await eventually {
                try await shell.tern("ps").output.contains("crashed")
            }
            #expect(listed)
            // Also without its name, and though another one is down.
            #expect(try await shell.tern("up", "--nodes", "1", "--name", "other").status == 0)
            #expect(try await shell.tern("down", "other").status == 0)
            for words in [["status", "one"], ["status"], ["kill", "n1"], ["heal", "--all"]] {
                let asked = try await BuiltTool.tern(words, environment: shell.environment)
                #expect(asked.status == 3)
                #expect(
                    asked.errors == "tern: the supervisor of one was killed; run tern up one to"
                        + " restart the cluster, or tern down one to clean up\n"
                )
            }
            let down = try await shell.tern("down")
            #expect(down.status == 0)
            #expect(down.output.contains("removed stale state of a killed supervisor"))
        }
    }

    @Test func `A port that is taken is named with its owner, and nothing is left`() async throws {
        try await Shell.use { shell in
            let ports = try Ports.free(2)
            try shell.write(
                """
                apiVersion: tern/v1
                kind: Cluster
                name: taken
                members: 1
                ports: {client: \(ports[0]), peer: \(ports[1])}
                """,
                to: "taken.yaml"
            )
            let squatter = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | O_CLOEXEC, 0)
            defer { close(squatter) }
            try Self.listen(squatter, ports[0])
            let config = try await shell.tern("config", "taken.yaml")
            #expect(config.status == 0)
            #expect(
                config.errors.contains(
                    "note: port \(ports[0]) is already in use by pid \(getpid()) "
                ),
                "\(config.errors)"
            )
            let up = try await shell.tern("up", "taken.yaml")
            #expect(up.status == 3)
            #expect(up.errors.contains("port \(ports[0]) is already in use by pid \(getpid())"))
            #expect(up.errors.split(separator: "\n").count == 1)
            #expect(try shell.left().isEmpty)
        }
    }

    @Test func `A missing binary or file is one sentence, and nothing is left`() async throws {
        try await Shell.use { shell in
            let missing = try await shell.tern("up", with: ["TERN_ETCD": "/nowhere/etcd"])
            #expect(missing.status == 64)
            #expect(
                missing.errors == "tern: finding etcd: $TERN_ETCD is /nowhere/etcd, which does not"
                    + " exist; correct or unset it\n"
            )
            let file = try await shell.tern("up", "nowhere.yaml")
            #expect(file.status == 64)
            #expect(file.errors == "tern: nowhere.yaml: no such file\n")
            let word = try await shell.tern("up", "nowhere")
            #expect(word.status == 64)
            #expect(
                word.errors.hasPrefix(
                    "tern: \"nowhere\" is neither a file nor a cluster (known: control-plane, controllers, five,"
                )
            )

            let directory = try await shell.tern("up", "/usr/bin")
            #expect(directory.status == 64)
            #expect(
                directory.errors == "tern: /usr/bin is a directory; give a cluster file\n"
            )
            let experiment = try await shell.tern("up", "demo")
            #expect(experiment.status == 64)
            #expect(
                experiment.errors
                    == "tern: demo is an experiment, not a cluster; use tern run demo\n"
            )
            let ternd = try await shell.tern(
                "up",
                "--store",
                "tern",
                with: ["TERN_TERND": "/nowhere/ternd"]
            )
            #expect(ternd.status == 64)
            #expect(ternd.errors.contains("$TERN_TERND is /nowhere/ternd, which does not exist; "))
            #expect(try shell.left().isEmpty)
        }
    }

    @Test func `a cluster whose program was deleted says how it starts again`() async throws {
        try await Shell.use { shell in
            let (files, ternd) = (FileManager.default, try BuiltTool.path("ternd"))
            let copy = "\(shell.scratch.path)/ternd"
            try files.copyItem(atPath: ternd, toPath: copy)
            let up = try await shell.tern(
                "up",
                "one",
                "--store",
                "tern",
                with: ["TERN_TERND": copy]
            )
            try #require(up.status == 0, "\(up.errors)")
            try await shell.succeed("down", "one")
            try files.removeItem(atPath: copy)
            let refused = try await shell.tern("up", "one")
            #expect(refused.status == 3)
            #expect(refused.errors.contains("no longer exists; put"), "\(refused.errors)")
            try files.createSymbolicLink(atPath: copy, withDestinationPath: ternd)
            try await shell.succeed("up", "one")
        }
    }

    @Test func `a cluster file does not hide that an upgrade's program was deleted`() async throws {
        try await Shell.use { shell in
            let copy = "\(shell.scratch.path)/ternd"
            try FileManager.default.copyItem(atPath: BuiltTool.path("ternd"), toPath: copy)
            let file = "one.yaml"
            try shell.write("apiVersion: tern/v1\nkind: Cluster\nname: one\nmembers: 1\n", to: file)
            try await shell.succeed("up", file, "--store", "tern")
            try await shell.succeed("upgrade", "@all", "--force", "--binary", copy)
            try await shell.succeed("down", "one")
            try FileManager.default.removeItem(atPath: copy)
            let refused = try await shell.tern("up", file, "--store", "tern")
            #expect(refused.errors.contains("no longer exists; put"), "\(refused.errors)")
        }
    }

    /// What ends `playEtcd` as a store ends that cannot go on.
    private static let fatal = """
        echo '{"level":"fatal","ts":"x","msg":"no way","error":"the disk is gone"}'
        exit 7
        """

    @Test func `A store that never serves is given up, and its logs are named`() async throws {
        try await Shell.use { shell in
            let mute = try shell.playEtcd("sleep 60")
            let late = try await shell.tern("up", "--timeout", "1", with: mute)
            #expect(late.status == 3)
            #expect(late.errors.contains("cluster three has no quorum after 1 s"))
            #expect(late.errors.hasSuffix("; use --timeout to wait longer\n"))
            #expect(late.errors.contains("; their logs are in \(shell.root)/three/logs;"))
        }
    }

    @Test func `A store that dies at its start is told of at once, with its last words`()
        async throws
    {
        try await Shell.use { shell in
            let dying = try shell.playEtcd(Self.fatal)
            let dead = try await shell.tern("up", with: dying)
            #expect(dead.status == 3)
            #expect(
                dead.errors.contains(
                    "terminated with exit status 7 before it was ready: no way: the disk is gone; its log"
                ),
                "\(dead.errors)"
            )
            // What the sentence names is there to be read, and nothing else.
            #expect(try Files.list("\(shell.root)/three") == ["logs", "supervisor.log"])
            let named = try #require(dead.errors.split(separator: " ").last).dropLast()
            #expect(try Files.readText(String(named)).contains("the disk is gone"))
            #expect(try await shell.tern("ps").output.hasPrefix("no clusters"))
            #expect(try await shell.tern("down", "three", "-v").status == 0)
            #expect(try shell.left().isEmpty)

            // A run ends as fast, and says the same.
            let run = try await shell.tern("run", "quick", "--store", "etcd", with: dying)
            #expect(run.status == 3)
            #expect(
                run.errors.contains("terminated with exit status 7 before it was ready: no way"),
                "\(run.errors)"
            )
        }
    }

    @Test func `A store that dies whenever its unit starts it is not waited for`() async throws {
        try await Shell.use { shell in
            let dying = try shell.playEtcd(Self.fatal)
            try shell.write(
                """
                apiVersion: tern/v1
                kind: Cluster
                name: again
                members: 1
                systemd: {restart: always}
                """,
                to: "again.yaml"
            )
            let again = try await shell.tern("up", "again.yaml", "--timeout", "40", with: dying)
            #expect(again.status == 3)
            #expect(
                again.errors.contains(
                    "n1 terminated with exit status 7 before it was ready, repeatedly: no way: the disk"
                ),
                "\(again.errors)"
            )
            #expect(try await shell.tern("down", "again", "-v").status == 0)
        }
    }

    @Test func `A start that fails deletes no data that was there before it`() async throws {
        try await Shell.use { shell in
            _ = try shell.playEtcd("exit 7")
            let backup = "\(shell.scratch.path)/backup/n1/member"
            try Files.makeDirectories(backup)
            try shell.write(
                """
                apiVersion: tern/v1
                kind: Cluster
                name: restored
                members: [{name: n1, dataDirectory: backup/n1}]
                store: {binary: ./etcd}
                """,
                to: "restored.yaml"
            )
            let up = try await shell.tern("up", "restored.yaml")
            #expect(up.status == 3, "\(up.errors)")
            #expect(up.errors.contains("n1 terminated with exit status 7"), "\(up.errors)")
            #expect(Files.isDirectory(backup))
        }
    }

    @Test func `A cluster's state may lie among other things, which stay`() async throws {
        try await Shell.use { shell in
            let shared = "\(shell.scratch.path)/shared"
            try Files.makeDirectories(shared)
            try shell.write("mine", to: "shared/notes")
            try shell.write(
                """
                apiVersion: tern/v1
                kind: Cluster
                name: beside
                members: 1
                stateDirectory: shared
                """,
                to: "beside.yaml"
            )
            let dying = try shell.playEtcd("exit 7")
            // Where the lab would keep files of its own, it takes nobody else's for them.
            for own in ["units", "logs", "notify"] {
                try Files.makeDirectories("\(shared)/\(own)/mine")
                let taken = try await shell.tern("up", "beside.yaml")
                #expect(taken.status == 64)
                let sentence = "\(shared)/\(own) already exists and was not created by tern up"
                #expect(taken.errors.contains(sentence), "\(taken.errors)")
                #expect(Files.isDirectory("\(shared)/\(own)/mine"))
                try Files.remove("\(shared)/\(own)")
            }
            try Files.makeDirectories("\(shared)/data/mine")
            #expect(try await shell.tern("up", "beside.yaml", with: dying).status == 3)
            #expect(
                try Files.list(shared) == [
                    "data", "logs", "notes", "supervisor.log", "tern-start-failed",
                ]
            )
            #expect(try await shell.tern("up", "beside.yaml").status == 0)
            #expect(try await shell.tern("down", "-v").status == 0)
            #expect(try Files.list(shared) == ["data", "notes"])
            #expect(try Files.list("\(shared)/data") == ["mine"])
        }
    }

    @Test func `Roles and several targets mean by hand what they mean in experiments`() async throws
    {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "--nodes", "3").status == 0)
            let leader = try shell.json(await shell.tern("status", "-o", "json"))["leader"]
            let stopped = try #require(leader as? String)
            let stop = try await shell.tern("stop", "@leader")
            #expect(stop.status == 0, "\(stop.errors)")
            #expect(stop.output.contains("\(stopped)      stopped"), "\(stop.output)")

            // Of the two that are left one leads; the one that is down follows nobody.
            let others = ["n1", "n2", "n3"].filter { $0 != stopped }
            let pause = try await shell.tern("pause", "@followers", "-o", "json")
            #expect(pause.status == 0, "\(pause.errors)")
            #expect(!pause.output.contains("\"\(stopped)\""), "\(pause.output)")
            #expect(try await shell.tern("unpause", "@all").status == 0)
            let both = try await shell.tern("pause", others[0], others[1])
            #expect(
                both.output.hasPrefix(
                    "\(others[0]), \(others[1]) paused. The cluster has no quorum."
                ),
                "\(both.output)"
            )
            #expect(try await shell.tern("unpause", others[0], others[1]).status == 0)

            let start = try await shell.tern("start", "@all")
            #expect(start.status == 0 && !start.output.contains("unreachable"), "\(start.output)")
            let status = try shell.json(await shell.tern("status", "-o", "json"))
            let members = try #require(status["members"] as? [[String: Any]])
            // Each serves as soon as its start returned.
            for member in members {
                let url = try #require(member["clientURL"] as? String)
                _ = try await Etcdctl(endpoint: url).run(["get", "x", "--command-timeout", "900ms"])
            }
        }
    }

    @Test func `Members are woken one by one, and nobody waits for those who sleep`() async throws {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "--nodes", "3").status == 0)
            #expect(try await shell.tern("pause", "n1", "n2").status == 0)
            let up = try await shell.tern("up", "--nodes", "3", "--timeout", "40")
            #expect(up.status == 0, "\(up.errors)")
            #expect(
                up.errors.contains("note: n2 is paused; resume it with tern unpause n2"),
                "\(up.errors)"
            )

            let first = try await shell.tern("unpause", "n1")
            #expect(first.output.contains("n1      running"), "\(first.output)")
            #expect(
                first.errors
                    == "note: fault 1 (pause n1 n2) still keeps n2 paused; end it with tern heal 1\n"
            )
            #expect(try await shell.tern("status").output.contains("n2      paused"))
            #expect(try await shell.tern("unpause", "n1").status == 64, "it runs")
            let second = try await shell.tern("unpause", "n2")
            #expect(second.output.contains("fault 1: pause n1 n2 healed"), "\(second.output)")

            let logs = try await shell.tern("logs", "n1,n2", "--tail", "1000")
            #expect(logs.status == 0, "\(logs.errors)")
            let writers = Set(logs.output.split(separator: "\n").map { $0.prefix(3) })
            #expect(writers == ["n1 ", "n2 "])
        }
    }

    @Test func `What nobody foresaw is a failure of the lab, and no violation`() async throws {
        try await Shell.use { shell in
            try Files.makeDirectories("\(shell.root)/broken")
            let record = "\(shell.root)/broken/cluster.resolved.json"
            try Files.writeAtomically(Array("{}".utf8), to: record)
            #expect(try await shell.tern("up", "broken").status == 3)
        }
    }

    @Test func `A member that ends as soon as it is started was not started`() async throws {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "--nodes", "1").status == 0)
            #expect(try await shell.tern("kill", "n1").status == 0)
            // A file stands where its data should be.
            let data = "\(shell.root)/one/data/n1"
            try Files.remove(data)
            try Files.writeAtomically([], to: data)
            let start = try await shell.tern("start", "n1")
            #expect(start.status == 3, "\(start.output)\(start.errors)")
            #expect(start.errors.contains("n1 terminated with exit status "), "\(start.errors)")
        }
    }

    @Test func `Who asks for the end of all faults waits for those that are ending`() async throws {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "--nodes", "3").status == 0)
            #expect(try await shell.tern("kill", "n1").status == 0)
            let killed = try await shell.tern("status").output
            #expect(
                killed.contains("n1      down ") && killed.contains("fault 1: kill n1\n"),
                "\(killed)"
            )
            // It is started, and does not answer yet.
            #expect(try await shell.tern("start", "n1").status == 0)
            #expect(try await shell.tern("heal", "--all").status == 0)
            let status = try await shell.tern("status")
            #expect(status.output.contains("no active faults\n"), "\(status.output)")
        }
    }

    @Test func `What is up with other settings is not taken for what was asked for`() async throws {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "--nodes", "1").status == 0)
            #expect(try await shell.tern("up", "--nodes", "1").status == 0)
            let size = try await shell.tern("up", "--nodes", "3", "--name", "one")
            #expect(size.status == 64)
            #expect(
                size.errors.hasPrefix("tern: cluster one is already up, with 1 member of etcd 3."),
                "\(size.errors)"
            )
            #expect(
                size.errors.hasSuffix(
                    ", not with 3 members of etcd; change it with operations such as tern add and"
                        + " tern upgrade, or start the new cluster with a different --name\n"
                )
            )
            let store = try await shell.tern("up", "--nodes", "1", "--store", "tern")
            #expect(store.status == 64)
            #expect(store.errors.contains(", not with 1 member of tern; "), "\(store.errors)")

            #expect(try await shell.tern("down").status == 0)
            let data = try await shell.tern("up", "--nodes", "1", "--store", "tern")
            #expect(data.status == 64)
            #expect(
                data.errors
                    == "tern: cluster one has data of etcd, and would run on tern; give --store etcd, or run"
                    + " tern up one and then tern upgrade @all --store tern -c one\n"
            )
            let odd = try await shell.tern("up", "--nodes", "3", "--name", "one")
            #expect(odd.status == 64)
            #expect(odd.errors.hasPrefix("tern: cluster one has data of n1; "), "\(odd.errors)")
            // Whoever names no store means the cluster as it is.
            #expect(try await shell.tern("down", "one", "-v").status == 0)
            #expect(try await shell.tern("up", "--store", "tern").status == 0)
            let plain = try shell.json(await shell.tern("up", "-o", "json"))
            #expect(plain["wasUp"] as? Bool == true)
            #expect(try await shell.tern("up", "three", "--store", "tern").status == 0)
            #expect(try await shell.tern("up", "three", "--store", "etcd").status == 64)
            #expect(try await shell.tern("down").status == 0)
            let again = try shell.json(await shell.tern("up", "three", "-o", "json"))
            #expect((again["status"] as? [String: Any])?["storeKind"] as? String == "tern")

            #expect(try await shell.tern("up", "--nodes", "1").status == 0)
            let name = try await shell.tern("up", "one", "--name", "other")
            #expect(name.status == 64)
            #expect(name.errors.contains("cannot rename cluster"), "\(name.errors)")
        }
    }

    @Test func `What a fault by hand cannot do is told with what can be done`() async throws {
        try await Shell.use { shell in
            let none = try await shell.tern("status")
            #expect(none.status == 64)
            #expect(none.errors == "tern: no cluster is running; start one with tern up\n")
            #expect(try await shell.tern("up", "--nodes", "3").status == 0)
            let nothing = try await shell.tern("heal", "99")
            #expect(nothing.status == 64)
            #expect(nothing.errors == "tern: there is no active fault 99; none is active\n")

            #expect(try await shell.tern("kill", "n1").status == 0)
            let again = try await shell.tern("kill", "n1")
            #expect(again.status == 64)
            #expect(
                again.errors.hasSuffix(
                    "fault 1 (kill n1) keeps it down; end it with tern heal 1\n"
                ),
                "\(again.errors)"
            )
            let other = try await shell.tern("heal", "1", "99")
            #expect(other.errors == "tern: there is no active fault 99; active: 1 (kill n1)\n")
            let start = try await shell.tern("start", "n1")
            #expect(start.status == 0)
            #expect(start.errors == "note: this heals fault 1 (kill n1)\n")

            // A member that has only just begun does not answer the probe before the fault.
            #expect(try await shell.tern("up", "--nodes", "3").status == 0)
            let held = try await shell.tern("kill", "n1", "--for", "60s")
            #expect(held.status == 0, "\(held.errors)")
            let early = try await shell.tern("start", "n1")
            #expect(early.status == 0)
            #expect(
                early.errors == "note: fault 2 (kill n1) no longer keeps any member down;"
                    + " end it with tern heal 2\n"
            )

            // Nobody follows logs until they end: Ctrl-C is how one stops.
            let follow = try await ChildProcess.start(
                ProcessPlan(
                    "/bin/sh",
                    [
                        "-c", "exec \"$0\" logs -f > out 2> err", try BuiltTool.path("tern"),
                    ],
                    environment: shell.environment,
                    workingDirectory: shell.scratch.path
                )
            )
            let printed = try await eventually {
                // Not there before the shell has begun.
                let text = try? Files.readText("\(shell.scratch.path)/out")
                return text?.isEmpty == false
            }
            #expect(printed)
            follow.signal(SIGINT)
            #expect(await follow.wait() == .exited(130))
            #expect(try Files.readText("\(shell.scratch.path)/err").isEmpty)
        }
    }

    @Test func `A shell's limit of open files is none for the links`() async throws {
        try await Shell.use { shell in
            let up = try await BuiltTool.run(
                "/bin/sh",
                ["-c", "ulimit -Sn 100; exec \"$0\" up --nodes 1", BuiltTool.path("tern")],
                environment: shell.environment,
                directory: shell.scratch.path
            )
            #expect(up.status == 0, "\(up.errors)")
            let status = try shell.json(await shell.tern("status", "-o", "json"))
            let supervisor = try #require(status["supervisor"] as? [String: Any])
            let limits = try Files.readText("/proc/\(supervisor["pid"] ?? 0)/limits")
            let line = limits.split(separator: "\n").first { $0.contains("open files") }
            #expect(try #require(line).split(separator: " ").contains("100") == false)
        }
    }

    @Test func `Ctrl-C while a cluster comes up leaves nothing`() async throws {
        try await Shell.use { shell in
            let environment = try shell.environment.merging(shell.playEtcd("sleep 60")) { $1 }
            let up = try await ChildProcess.start(
                ProcessPlan(
                    BuiltTool.path("tern"),
                    ["up", "--nodes", "1"],
                    environment: environment,
                    workingDirectory: shell.scratch.path
                )
            )
            let record = "\(shell.root)/one/supervisor.json"
            #expect(try await eventually { Files.exists(record) })
            up.signal(SIGINT)
            #expect(await up.wait() == .exited(130))
            #expect(try shell.left().isEmpty)
        }
    }

    private static func listen(_ descriptor: Int32, _ port: Int) throws {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var yes: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size))
        let bound = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
        try #require(bound && Glibc.listen(descriptor, 1) == 0)
    }
}
