import Foundation
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct `Secrets of a run` {
    /// etcd writes into its log the tokens that a restart has made it forget; `ternd` gets a key to sign its own.
    @Test(arguments: ["etcd", "tern"])
    func `A secured run is not violated, says that it is secured, and shows no secret to anybody`(
        store: String
    ) async throws {
        try await Shell.use { shell in
            let place = shell.scratch.path
            let signingKey = UUID().uuidString
            try Files.writeAtomically(signingKey.utf8, to: "\(place)/jwt.key", mode: 0o600)
            let tokens =
                store == "etcd" ? "simple" : "jwt,sign-method=HS256,priv-key=\(place)/jwt.key"
            let cluster = try Files.readText("\(BuiltTool.repository())/clusters/secure.yaml")
            try shell.write(
                cluster + "store: {flags: {auth-token: '\(tokens)'}}\n",
                to: "safe.yaml"
            )
            try shell.write(Self.experiment, to: "try.yaml")
            let watching = Task { try await Self.processes(naming: place) }
            defer { watching.cancel() }
            let run = try await shell.tern(
                "run",
                "try.yaml",
                "--cluster",
                "safe.yaml",
                "--store",
                store,
                "--keep",
                "--out",
                "\(place)/run"
            )
            watching.cancel()
            var shown = try await watching.value
            // The run, its supervisor, three members, and the one that came back.
            #expect(shown.count >= 6, "\(shown.keys)")
            shown["the terminal"] = run.output + run.errors
            #expect(run.status == 0, "\(run.output)\(run.errors)")
            #expect(run.output.contains("security: mutual TLS, users"))
            #expect(run.output.contains("--cluster safe.yaml"))
            for name in ["history.jsonl", "verdict.json", "summary.md", "report.html"] {
                #expect(try Files.readText("\(place)/run/\(name)").contains("mutual TLS, users"))
            }

            #expect(try !Files.readText("\(place)/run/report.html").contains("root.password"))
            #expect(shown["the terminal"]?.contains("exclude them when you share the run") == true)

            let secrets = "\(place)/run/tern-secrets"
            let password = String(try Files.readText("\(secrets)/root.password").dropLast())
            let keys = try Files.list("\(secrets)/etcd").filter { $0.hasSuffix(".key") }
                .map {
                    String(try Files.readText("\(secrets)/etcd/\($0)").split(separator: "\n")[2])
                }
            #expect(password.count == 32 && keys.count == 5)
            let search = Search(place: place, secrets: [password, signingKey] + keys)
            #expect(try await search.leaks(besides: shown) == [])

            try shell.write("W | invalid auth token: AbCdEfGhIjKlMnOp.17", to: "run/logs/n1.log")
            try shell.write("<p>\(keys[0])</p>", to: "run/report.html")
            #expect(chmod("\(place)/jwt.key", 0o644) == 0)
            shown["a process"] = "etcdctl\0--user=root:\(password)"
            #expect(
                try await search.leaks(besides: shown)
                    == ["a process", "jwt.key", "run/logs/n1.log", "run/report.html"]
            )
        }
    }

    private static let experiment = """
        apiVersion: tern/v1
        kind: Experiment
        cluster: three
        rate: 40
        seed: 1
        canary: false
        clients: 3
        duration: 3s
        sequential: true
        schedule: [{at: 500ms, fault: kill n1, for: 500ms}]
        """

    /// Command line and environment of every process whose command line has `place`, until cancelled.
    private static func processes(naming place: String) async throws -> [String: String] {
        var seen: [String: String] = [:]
        // Whoever runs the tests may have tokens of their own.
        let inherited = Set(Environment.all().map { "\($0)=\($1)" })
        repeat {
            for pid in try Files.list("/proc") where Int(pid) != nil {
                guard let line = try? Files.readText("/proc/\(pid)/cmdline"), line.contains(place),
                    let all = try? Files.readText("/proc/\(pid)/environ")
                else { continue }
                let variables = all.split(separator: "\0").filter {
                    !inherited.contains(String($0))
                }
                .joined(separator: "\n")
                let name = "process \(pid)"
                if seen[name]?.contains(line + variables) != true {
                    seen[name, default: ""] += line + variables
                }
            }
        } while (try? await Task.sleep(for: .milliseconds(50))) != nil
        return seen
    }
}

private struct Search {
    let place: String
    let secrets: [String]

    /// What holds a secret or a token: of the texts any, and of the files all but those that are kept for it
    /// and closed to others.
    func leaks(besides texts: [String: String]) async throws -> [String] {
        let scratch = try TemporaryDirectory()
        for (name, text) in texts {
            try Files.writeAtomically(text.utf8, to: "\(scratch.path)/\(name)")
        }
        let files = try await self.grep(self.place).filter { name in
            var status = stat()
            let isClosed =
                stat("\(self.place)/\(name)", &status) == 0 && status.st_mode & 0o077 == 0
            return !isClosed
                || !["jwt.key", "run/tern-secrets/", "run/data/"].contains(where: name.hasPrefix)
        }
        return try await (self.grep(scratch.path) + files).sorted()
    }

    private func grep(_ directory: String) async throws -> [String] {
        let tokens = [
            #"\b[A-Za-z]{16}\.[0-9]+\b"#, #"simple_token:\W*[A-Za-z]{16}"#, #"\beyJ[\w-]+\.eyJ"#,
        ]
        let pattern = (self.secrets.map { #"\Q\#($0)\E"# } + tokens).joined(separator: "|")
        let found = try await BuiltTool.run(
            "/bin/grep",
            ["-rlP", pattern],
            environment: ["LC_ALL": "C"],
            directory: directory
        )
        try #require(found.status == 0 || found.status == 1, "\(found.errors)")
        return found.output.split(separator: "\n").map(String.init)
    }
}
