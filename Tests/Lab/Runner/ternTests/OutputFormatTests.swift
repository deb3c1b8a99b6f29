import Foundation
import Platform
import TestSupport
import Testing

@Suite struct `the output of tern` {
    private func list(_ result: ToolResult) throws -> [[String: Any]] {
        let value = try JSONSerialization.jsonObject(with: Data(result.output.utf8))
        return try #require(value as? [[String: Any]])
    }

    @Test func `fits 80 columns`() async throws {
        try await Shell.use { shell in
            for line in [
                "up --nodes 3 --store tern", "kill n1", "isolate n2", "status", "status -v", "ps",
                "heal --all", "stop n3",
            ] {
                let result = try await shell.tern(line.split(separator: " ").map(String.init))
                // A command to copy and a path cannot be broken.
                let wide = result.output.split(separator: "\n").filter {
                    $0.count > 80 && !$0.hasPrefix("use it:") && !$0.contains(shell.root)
                }
                #expect(!result.output.isEmpty && wide == [], "\(line): \(result.errors)")
            }
        }
    }

    @Test func `is JSON for env and pki, without the password`() async throws {
        try await Shell.use { shell in
            let head = "apiVersion: tern/v1\nkind: Cluster\nname: safe\nstore: {kind: tern}\n"
            try shell.write(head + "members: 2\ntls: auto\nusers: auto\n", to: "safe.yaml")
            try #require(try await shell.tern("up", "safe.yaml").status == 0)
            let env = try await shell.tern("env", "-o", "json")
            let variables = try #require(try shell.json(env)["variables"] as? [String: String])
            let file = try #require(try shell.json(env)["passwordFile"] as? String)
            let password = try Files.readText(file).prefix { !$0.isNewline }
            #expect(!password.isEmpty && !env.output.contains(password))

            let endpoints = try #require(variables["ETCDCTL_ENDPOINTS"])
            let explain = ["pki", "explain", endpoints, "-o", "json"]
            let tls = ["cacert", "cert", "key"].map {
                "--\($0)=\(variables["ETCDCTL_" + $0.uppercased()] ?? "")"
            }
            let accepted = try self.list(await shell.tern(explain + tls))
            #expect(accepted.map { $0["succeeded"] as? Bool } == [true, true])
            let refused = try await shell.tern(explain)
            #expect(refused.status == 1)
            #expect(try self.list(refused).map { $0["problem"] is String } == [true, true])

            let created = try shell.json(await shell.tern("pki", "init", "-o", "json"))
            #expect((created["files"] as? [String])?.contains("pki/etcd/ca.crt") == true)
            let inspected = try await shell.tern("pki", "inspect", "pki/etcd/ca.crt", "-o", "json")
            #expect(try self.list(inspected).map { $0["isValid"] as? Bool } == [true])
        }
    }
}
