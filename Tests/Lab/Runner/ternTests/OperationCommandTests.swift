import Foundation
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
                "/bin/bash",
                ["-o", "pipefail", "-ec", blocks[number]],
                environment: environment,
                directory: shell.scratch.path,
                limit: .seconds(300)
            )
            #expect(result.status == 0, "\(result.output)\(result.errors)")
            let results = [
                #"\nn4 +running +(leader|follower)"#, #"\nn3 +running +\w+ +ternd"#,
                "greeting\nhello",
            ]
            #expect(try result.output.contains(Regex(results[number])), "\(result.output)")
        }
    }

    @Test func `an operation that would lose the quorum is refused`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "3").status == 0)
            try #require(try await shell.tern("kill", "n3").status == 0)
            let result = try await shell.tern("replace", "n1")
            #expect(result.status == 3 && result.errors.contains("quorum"), "\(result.errors)")
            #expect(Files.exists("\(shell.root)/three/data/n1"))
            let forced = try await shell.tern("remove", "n1", "--force")
            #expect(forced.status == 3 && forced.errors.contains("while n3"), "\(forced.errors)")
        }
    }
}
