import Foundation
import Platform
import TestSupport
import Testing

/// `tern run --endpoints`, with the commands of its page in the manual.
@Suite(.serialized) struct ExistingClusterTests {
    /// The arguments of the page's command that contains a text, for other endpoints.
    private func command(with text: String, _ endpoints: [String]) throws -> [String] {
        let page = try Files.readText("\(BuiltTool.repository())/docs/lab/existing-cluster.md")
        let line = try #require(
            page.split(separator: "\n").first { $0.hasPrefix("tern run ") && $0.contains(text) }
        )
        return line.split(separator: " ").dropFirst().map {
            $0.contains("://") ? endpoints.joined(separator: ",") : String($0)
        }
    }

    private func latest(_ file: String, _ shell: Shell) -> String {
        (try? Files.readText("\(shell.scratch.path)/.tern/runs/latest/\(file)")) ?? ""
    }

    private func expectHolds(
        _ result: ToolResult,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        #expect(
            result.status == 0,
            "\(result.output)\(result.errors)",
            sourceLocation: sourceLocation
        )
    }

    /// Writes and compacts until the task is cancelled; returns the number of compactions.
    private static func disturb(_ etcdctl: Etcdctl) async -> Int {
        var compactions = 0
        while !Task.isCancelled {
            guard let put = try? await etcdctl.run(["put", "busy", "1", "-w", "fields"]),
                let revision = put.firstMatch(of: /"Revision" : (\d+)/)?.1
            else { continue }
            if (try? await etcdctl.run(["compact", String(revision)])) != nil { compactions += 1 }
            try? await Task.sleep(for: .milliseconds(200))
        }
        return compactions
    }

    private func leader(of fixture: EtcdFixture) async throws -> EtcdMember? {
        for member in fixture.members
        where try await Etcdctl(endpoint: member.clientURL).run(["endpoint", "status"]).contains(
            ", true, "
        ) {
            return member
        }
        return nil
    }

    @Test(.timeLimit(.minutes(3)))
    func `beside other clients it holds, shows an election and leaves other keys alone`()
        async throws
    {
        let fixture = try await EtcdFixture.start(members: 3)
        let leader = try #require(try await self.leader(of: fixture))
        let follower = try #require(fixture.members.first { $0.name != leader.name })
        let etcdctl = Etcdctl(endpoint: follower.clientURL)
        for key in ["r/0", "/", "busy"] { _ = try await etcdctl.run(["put", key, "1"]) }
        let foreign = Task { await Self.disturb(etcdctl) }
        defer { foreign.cancel() }
        try await Shell.use { shell in
            // Each split vote takes up to two seconds, and the load must outlast several.
            let command =
                try self.command(with: "quick", fixture.clientURLs) + ["--duration", "16s", "-v"]
            async let running = shell.tern(command)
            #expect(
                try await eventually {
                    self.latest("history.jsonl", shell).ranges(of: #""type":"ok""#).count > 100
                }
            )
            leader.kill()
            let result = try await running
            self.expectHolds(result)
            #expect(
                result.output.contains(
                    try Regex(
                        #"\#(leader.name) +(under |up to |[\d.]+ m?s to )?[\d.]+ m?s \(m\d, term \d+\)"#
                    )
                ),
                "\(result.output)"
            )
            #expect(self.latest("verdict.json", shell).contains(#""oldLeader": "\#(leader.name)""#))
            let page = self.latest("report.html", shell)
            #expect(page.contains(">Elections</h2>") && page.contains("unreachable for "))
            // The timeline ends the leadership at the kill, and not when the followers notice it.
            #expect(page.contains(/no leader for (under\s)?(\d{3}\sms|[\d.]+\ss)/))
            let checked = try await shell.tern("check", ".tern/runs/latest/history.jsonl")
            #expect(
                checked.status == result.status
                    && checked.verdict.prefix(60) == result.verdict.prefix(60)
            )
        }
        foreign.cancel()
        #expect(await foreign.value > 0)
        #expect(try await etcdctl.all() == ["r/0": "1", "/": "1", "busy": "1"])
        withExtendedLifetime(fixture) {}
    }

    @Test(.timeLimit(.minutes(3)))
    func `serializable reads at an isolated member are violated`() async throws {
        try await Shell.use { shell in
            #expect(try await shell.tern("up", "three", "--store", "tern").status == 0)
            let status = try shell.json(try await shell.tern("status", "-o", "json"))
            let members = try #require(status["members"] as? [[String: Any]])
            let urls = members.compactMap { $0["clientURL"] as? String }
            // The leader's own serializable reads are never stale.
            if status["leader"] as? String != "n2" {
                #expect(try await shell.tern("move-leader", "n2").status == 0)
            }
            #expect(try await shell.tern("isolate", "n1").status == 0)
            let command = try self.command(with: "serializable", [urls[1], urls[0]])
            let result = try await shell.tern(command)
            let start = "Violated: n1 answered a serializable read"
            #expect(
                result.status == 1 && result.verdict.hasPrefix(start),
                "\(result.output)\(result.errors)"
            )
        }
    }

    @Test(.timeLimit(.minutes(3)))
    func `a restricted user's run cleans up after Ctrl-C and records no password`() async throws {
        let fixture = try await EtcdFixture.start(flags: ["--bcrypt-cost", "4"])
        let url = fixture.members[0].clientURL
        for command in [
            "user add root:root", "user grant-role root root", "user add alice:s3cret",
            "role add team",
            "role grant-permission team --prefix readwrite /team/",
            "role grant-permission team --prefix read /shared/",
            "user grant-role alice team", "auth enable",
        ] {
            _ = try await Etcdctl(endpoint: url).run(command.split(separator: " ").map(String.init))
        }
        let root = Etcdctl(endpoint: url, flags: ["--user", "root:root"])
        let lease = try await root.run(["lease", "grant", "600"]).split(separator: " ")[1]
        try await Shell.use { shell in
            for (options, sentence) in [
                ([], "requires authentication"),
                (["--user", "alice:wrong"], "rejected the name or"),
                (["--user", "alice:s3cret"], "alice may not read keys under /tern-"),
                (["--user", "alice:s3cret", "--prefix", "/shared/"], "alice may not write"),
            ] {
                let result = try await shell.tern(
                    ["run", "quick", "--no-faults", "--endpoints", url] + options
                )
                #expect(result.status == 3 && result.errors.contains(sentence), "\(result.errors)")
            }
            #expect(self.latest("history.jsonl", shell).isEmpty)
            try shell.write(
                "apiVersion: tern/v1\nkind: Experiment\ncluster: three\nworkload: {kind: lease, ttl: 600}\n",
                to: "my.yaml"
            )
            let command = try self.command(with: "--user", [url]) + ["--password", "s3cret"]
            let plan = ProcessPlan(
                try BuiltTool.path("tern"),
                command,
                environment: shell.environment,
                workingDirectory: shell.scratch.path
            )
            let child = try await ChildProcess.start(plan)
            #expect(
                try await eventually { self.latest("history.jsonl", shell).contains(#""events":"#) }
            )
            #expect(try await !root.all().isEmpty)
            child.signal(SIGINT)
            #expect(await child.wait() == .exited(130))
            #expect(try await root.all().isEmpty)
            #expect(try await root.run(["lease", "list"]) == "found 1 leases\n\(lease)\n")
            let history = self.latest("history.jsonl", shell)
            #expect(history.contains("--user alice") && !history.contains("s3cret"))
        }
        withExtendedLifetime(fixture) {}
    }

    @Test(.timeLimit(.minutes(3)))
    func `what cannot work is refused in one sentence before any load`() async throws {
        async let starting = EtcdFixture.start()
        let (one, other) = (try await EtcdFixture.start(), try await starting)
        let url = one.members[0].clientURL
        try await Shell.use { shell in
            func expect(_ words: String, _ status: Int32, _ sentence: String) async throws {
                let result = try await shell.tern(
                    ["run"] + words.split(separator: " ").map(String.init)
                )
                #expect(
                    result.status == status && result.errors.contains(sentence),
                    "\(result.errors)"
                )
                #expect(result.errors.count(where: \.isNewline) == 1, "\(result.errors)")
            }
            let both = "quick --no-faults --endpoints \(url),\(other.members[0].clientURL)"
            try await expect(both, 64, "belong to different clusters")
            other.stop()
            try await expect(both, 3, "cannot read through \(other.members[0].clientURL)")
            try await expect(
                "quick --endpoints \(url)",
                64,
                "--no-faults, or describe the members with --cluster FILE"
            )
            try await expect("users --no-faults --endpoints \(url)", 64, "changes roles")
            try await expect("transactions --no-faults --endpoints \(url)", 64, "diverge")
            try await expect("quick --user alice", 64, "--user requires --endpoints")
            #expect(!Files.exists("\(shell.scratch.path)/.tern"))
        }
        withExtendedLifetime(one) {}
    }
}
