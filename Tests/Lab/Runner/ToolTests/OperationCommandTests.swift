import Foundation
import Glibc
import Platform
import TestSupport
import Testing

@Suite struct `Cluster operations by hand` {
    @Test(arguments: 0..<3) func `a rehearsal of the manual works`(_ number: Int) async throws {
        let page = try Files.readText("\(BuiltTool.repository())/docs/lab/operations.md")
        let blocks = page.components(separatedBy: "```").enumerated()
            .filter { $0.offset % 2 == 1 && $0.element.hasPrefix("\n") }.map(\.element)
        try #require(blocks.count == 3)
        try await Shell.use { shell in
            var environment = shell.environment
            environment["PATH"] = Files.parent(of: try BuiltTool.path("tern")) + ":/usr/bin:/bin"
            try FileManager.default.createSymbolicLink(
                atPath: "\(shell.scratch.path)/clusters",
                withDestinationPath: "\(BuiltTool.repository())/clusters"
            )
            let result = try await BuiltTool.run(
                "/bin/sh",
                ["-ec", blocks[number]],
                environment: environment,
                directory: shell.scratch.path,
                limit: .seconds(300)
            )
            #expect(result.status == 0, "\(result.output)\(result.errors)")
        }
    }

    @Test func `an operation that would lose the quorum is refused`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "3").status == 0)
            try #require(try await shell.tern("kill", "n3").status == 0)
            let result = try await shell.tern("replace", "n1")
            #expect(result.status == 3 && result.errors.contains("quorum"), "\(result.errors)")
            #expect(Files.exists("\(shell.root)/three/data/n1"))
        }
    }

    /// etcd accepts no member in its first five seconds, which leaves time for the kill.
    @Test func `tern up completes an addition whose supervisor was killed`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "3").status == 0)
            let status = try shell.json(try await shell.tern("status", "-o", "json"))
            let pid = try #require((status["supervisor"] as? [String: Any])?["pid"] as? Int)
            let supervisor = ProcessIdentity(pid: Int32(pid))
            async let adding = shell.tern("add", "n4")
            let record = "\(shell.root)/three/cluster.resolved.json"
            try #require(try await eventually { try Files.readText(record).contains("\"n4\"") })
            kill(supervisor.pid, SIGKILL)
            _ = try await adding
            try #require(try await eventually { !supervisor.isAlive })
            let up = try await shell.tern("up", "three")
            #expect(up.status == 0 && up.output.contains("4 members"), "\(up.output)\(up.errors)")
            #expect(try !Files.readText(record).contains("pendingOperation"))
        }
    }
}
