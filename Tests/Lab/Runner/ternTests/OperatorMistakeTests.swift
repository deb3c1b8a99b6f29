import Foundation
import Glibc
import LabPlatform
import Platform
import TestSupport
import Testing

/// What the lab says, and leaves alone, when a cluster is not what a command takes it for.
@Suite(.serialized) struct OperatorMistakeTests {
    private static let head = "apiVersion: tern/v1\nkind: Cluster\nname: lab\nmembers: 1\n"

    private func ternctl(_ arguments: String..., flags: [String] = []) async throws {
        let result = try await BuiltTool.run(try BuiltTool.path("ternctl"), arguments + flags)
        try #require(result.status == 0, "\(result.errors)")
    }

    private func status(
        _ shell: Shell
    ) async throws -> (all: [String: Any], members: [[String: Any]]) {
        let status = try shell.json(await shell.tern("status", "-o", "json"))
        return (status, try #require(status["members"] as? [[String: Any]]))
    }

    /// Saves a snapshot through n1, stops a member, and restores it with these flags.
    private func restore(
        _ member: String,
        of cluster: String,
        _ shell: Shell,
        flags: [String] = []
    ) async throws {
        let url = try #require(try await self.status(shell).members[0]["clientURL"] as? String)
        let (snapshot, data) = (
            "\(shell.scratch.path)/s.db", "\(shell.root)/\(cluster)/data/\(member)"
        )
        try await self.ternctl("--endpoints", url, "snapshot", "save", snapshot)
        try #require(try await shell.tern("stop", member).status == 0)
        try Files.remove(data)
        try await self.ternctl("snapshot", "restore", snapshot, "--data-dir", data, flags: flags)
    }

    @Test func `a member restored alone is reported first, and is not the leader`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "3", "--store", "tern").status == 0)
            try await self.restore("n1", of: "three", shell)
            let warning = "warning: n1 is in another cluster"
            let start = try await shell.tern("start", "n1")
            #expect(start.output.hasPrefix(warning), "\(start.output)\(start.errors)")
            let text = try await shell.tern("status").output
            #expect(text.hasPrefix(warning) && text.contains("  other cluster  "), "\(text)")
            let (status, members) = try await self.status(shell)
            #expect(
                (status["conflicts"] as? [String])?.first?.hasPrefix("n1 is in another") == true
            )
            #expect(members.map { $0["isForeign"] as? Bool } == [true, false, false])
            #expect(status["leader"] as? String != "n1")
            let stop = try await shell.tern("stop", "@leader")
            #expect(
                stop.status == 0 && !stop.output.contains("\nn1 "),
                "\(stop.output)\(stop.errors)"
            )
        }
    }

    @Test func `a member that its peers reject is reported although it never answers`() async throws
    {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "3", "--store", "tern").status == 0)
            let process = try await self.status(shell).members[0]["process"] as? [String: Any]
            let pid = try #require((process?["process"] as? [String: Any])?["pid"] as? Int)
            let kept = ["--name=", "--initial-cluster=", "--initial-advertise-peer-urls="]
            let flags = try Files.readText("/proc/\(pid)/cmdline").split(separator: "\0")
                .map(String.init).filter { flag in kept.contains { flag.hasPrefix($0) } }
            try await self.restore(
                "n1",
                of: "three",
                shell,
                flags: flags + ["--initial-cluster-token=other"]
            )
            // The start waits in vain, until the member is stopped.
            async let start = shell.tern("start", "n1")
            let isReported = try await eventually {
                try await shell.tern("status").output
                    .hasPrefix("warning: n1 and its peers are in different clusters")
            }
            #expect(isReported)
            try #require(try await shell.tern("stop", "n1").status == 0)
            #expect(try await start.status == 3)
        }
    }

    @Test func `after a restore the headline has the term of the rows`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "1", "--store", "tern").status == 0)
            for _ in 0..<3 { try #require(try await shell.tern("restart", "n1").status == 0) }
            let before = try #require(try await self.status(shell).all["term"] as? Int)
            try await self.restore("n1", of: "one", shell)
            try #require(try await shell.tern("start", "n1").status == 0)
            let (status, members) = try await self.status(shell)
            let term = try #require((members[0]["observation"] as? [String: Any])?["term"] as? Int)
            #expect(term < before && status["term"] as? Int == term)
        }
    }

    /// The lab's cluster is down, and a store started by hand uses its data or only its WAL directory.
    @Test(arguments: [("tern", "data"), ("etcd", "data"), ("tern", "wal")])
    func `down deletes nothing that a process uses`(_ store: String, _ shared: String) async throws
    {
        try await Shell.use { shell in
            let (data, wal) = ("\(shell.root)/lab/data/n1", "\(shell.scratch.path)/wal")
            try shell.write(
                Self.head + "store: {kind: \(store), flags: {wal-dir: \(wal)}}",
                to: "lab.yaml"
            )
            try #require(try await shell.tern("up", "lab.yaml").status == 0)
            try #require(try await shell.tern("down").status == 0)
            if shared == "wal" { try Files.remove(wal) }
            let urls = try Ports.free(2).map { "http://127.0.0.1:\($0)" }
            var plan = ProcessPlan(
                store == "etcd" ? try ToolLookup.etcd() : try BuiltTool.path("ternd"),
                [
                    "--data-dir=\(shared == "data" ? data : "\(shell.scratch.path)/other")",
                    "--wal-dir=\(wal)", "--listen-client-urls=\(urls[0])",
                    "--advertise-client-urls=\(urls[0])", "--listen-peer-urls=\(urls[1])",
                ]
            )
            let log = try Files.openForAppending("\(shell.scratch.path)/log")
            defer { Files.close(log) }
            plan.standardError = .descriptor(log)
            let member = try await ChildProcess.start(plan)
            defer { member.signal(SIGKILL) }
            let serves = try await eventually {
                (try? await Etcdctl(endpoint: urls[0]).run(["get", "x"])) != nil
            }
            try #require(serves)
            let down = try await shell.tern("down", "lab", "-v")
            #expect(
                down.status == 3 && down.errors.contains("(pid \(member.pid))"),
                "\(down.errors)"
            )
            #expect(
                Files.exists("\(data)/member/snap/db") && Files.exists("\(shell.root)/lab/units")
            )
            member.signal(SIGKILL)
            _ = await member.wait()
        }
    }

    @Test func `up refuses another initial state or state directory of a running cluster`()
        async throws
    {
        try await Shell.use { shell in
            let head = Self.head + "store: {kind: tern}\n"
            try shell.write(head + "stateDirectory: here", to: "lab.yaml")
            try #require(try await shell.tern("up", "lab.yaml").status == 0)
            #expect(try await shell.tern("up", "lab.yaml").status == 0)
            for (rest, key) in [
                ("stateDirectory: here\ninitialState: existing", "initialState"),
                ("stateDirectory: there", "stateDirectory"), ("", "stateDirectory"),
            ] {
                try shell.write(head + rest, to: "lab.yaml")
                let up = try await shell.tern("up", "lab.yaml")
                #expect(
                    up.status == 64 && up.errors.contains("other settings (\(key)"),
                    "\(up.errors)"
                )
            }
        }
    }

    @Test func `a link fault of one lab client says whom it affects`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "1", "--store", "tern").status == 0)
            let cut = try await shell.tern("cut", "c1", "n1", "--one-way")
            #expect(cut.status == 0, "\(cut.errors)")
            #expect(cut.output.contains("from 127.1.0.1 (c1), not ternctl"), "\(cut.output)")
            #expect(cut.output.hasSuffix(": tern cut @clients n1 --one-way\n"), "\(cut.output)")
            let slow = try await shell.tern("slow", "n1", "c2,c3", "5ms", "-o", "json")
            #expect(slow.errors.hasSuffix(": tern slow n1 @clients 5ms\n"), "\(slow.errors)")
            #expect(try await !shell.tern("cut", "@clients", "n1").output.contains("note:"))
        }
    }
}
