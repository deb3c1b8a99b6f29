import Foundation
import TestSupport
import Testing

@Suite struct `tern sim` {
    private static let short = ["--seconds", "6", "--operations", "200", "--voters", "3"]

    @Test func `replays a seed bit for bit in another process`() async throws {
        let arguments = ["sim", "--seed", "8"] + Self.short
        let first = try await BuiltTool.tern(arguments)
        let second = try await BuiltTool.tern(arguments)
        #expect(first.status == 0, "\(first.output)")
        #expect(first.output.contains("digest"))
        #expect(first.output == second.output)
        let other = try await BuiltTool.tern(["sim", "--seed", "9"] + Self.short)
        #expect(other.output != first.output)
    }

    @Test func `runs many seeds in processes and adds up what they took`() async throws {
        let result = try await BuiltTool.tern(
            ["sim", "--seeds", "3", "--first", "10", "--jobs", "2"] + Self.short
        )
        #expect(result.status == 0, "\(result.output)")
        #expect(result.output.contains("running 3 seeds from 10, "))
        #expect(result.output.contains(" 0 failed"))
        #expect(result.output.contains(/\d+ simulated seconds, \d+ per second of CPU time/))
        #expect(result.output.contains("\nmisdirected-write "))
        #expect(result.output.contains(" cells were never reached:"))
    }

    @Test func `says for programs what many seeds covered`() async throws {
        let result = try await BuiltTool.tern(
            ["sim", "--seeds", "2", "--first", "10", "-o", "json"] + Self.short
        )
        #expect(result.status == 0, "\(result.output)")
        let value = try JSONSerialization.jsonObject(with: Data(result.output.utf8))
        let listing = try #require(value as? [String: Any])
        #expect(listing["seeds"] as? Int == 2)
        let cells = try #require(listing["coverage"] as? [[String: Any]])
        #expect(cells.contains { $0["count"] as? Int ?? 0 > 0 })
        #expect(cells.allSatisfy { $0["role"] is String && $0["phase"] is String })
        #expect(cells.contains { $0["stroke"] as? String == "crash" })
    }

    @Test func `tells one seed's run in a directory of its own`() async throws {
        let directory = try TemporaryDirectory()
        let run = "\(directory.path)/run"
        let arguments = ["sim", "--seed", "8", "--trace", run] + Self.short
        let result = try await BuiltTool.tern(arguments)
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        #expect(result.output.contains("report: \(run)/report.html"))
        let check = try await BuiltTool.tern(["check", run])
        #expect(check.status == 0, "\(check.output)\(check.errors)")
        #expect(try await BuiltTool.tern(arguments).status == 64)
    }

    /// `Seeds` has a file for each seed that once failed, named like it: what happened in a comment, and
    /// the rest of its command line below.
    @Test func `holds for every seed that once failed`() async throws {
        let seeds = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("Seeds")
        let names = try FileManager.default.contentsOfDirectory(atPath: seeds.path).sorted()
        #expect(!names.isEmpty)
        for seed in names {
            let text = try String(contentsOf: seeds.appendingPathComponent(seed), encoding: .utf8)
            let lines = text.split(separator: "\n").filter { !$0.hasPrefix("#") }
            let words = lines.joined(separator: " ").split(separator: " ").map(String.init)
            let result = try await BuiltTool.tern(["sim", "--seed", seed] + words)
            #expect(result.status == 0, "\(result.output)\(result.errors)")
        }
    }

    @Test func `has nothing to shrink of a seed that holds`() async throws {
        let result = try await BuiltTool.tern(["sim", "shrink", "--seed", "8"] + Self.short)
        #expect(result.status == 1)
        #expect(result.errors.contains("seed 8 violates no property"))
    }

    @Test func `refuses a command line that makes no sense`() async throws {
        let lines = [
            ["--seed", "1", "--seeds", "2"], ["--voters", "8"], ["--seeds", "0"],
            ["--without", "rain"], ["shrink"], ["--seeds", "9000000000000000000"],
            ["--seeds", "2", "--first", "18446744073709551615"], ["--workload", "api"],
        ]
        for arguments in lines {
            let result = try await BuiltTool.tern(["sim"] + arguments)
            #expect(result.status == 64)
            #expect(result.errors.hasPrefix("tern: "))
        }
    }

    @Test func `prints what a seed drew`() async throws {
        let result = try await BuiltTool.tern(["sim", "--seed", "5", "--options"])
        #expect(result.status == 0)
        #expect(result.output.contains("unscheduled faults: "))
        #expect(result.output.contains("voters: "))
    }
}
