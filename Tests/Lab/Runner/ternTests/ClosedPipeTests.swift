import Platform
import TestSupport
import Testing

/// Whoever reads a command's output may stop, as `head` does.
@Suite struct `A pipe that nobody reads any more` {
    /// Runs `tern` in a shell, with its output going to `head -1`; returns that line and how it ended.
    private func first(_ words: String, in directory: String) async throws -> [Substring] {
        let script = "\"$0\" \(words) | head -1; echo ${PIPESTATUS[0]}"
        let result = try await BuiltTool.run(
            "/bin/bash",
            ["-c", script, BuiltTool.path("tern")],
            directory: directory
        )
        #expect(result.errors.isEmpty, "\(result.errors)")
        return result.output.split(separator: "\n")
    }

    @Test(arguments: [
        "schema experiment", "sim --seeds 100000 --jobs 1 2>/dev/null", "--help",
    ])
    func `ends a command without a word`(words: String) async throws {
        let place = try TemporaryDirectory()
        let lines = try await self.first(words, in: place.path)
        #expect(lines.count == 2)
        // What fits into the pipe is written before anybody can have gone.
        #expect(["0", "141"].contains(lines.last))
    }

    @Test func `ends a run, and its cluster with it`() async throws {
        let place = try TemporaryDirectory()
        let lines = try await self.first("run quick 2>&1", in: place.path)
        #expect(lines.first?.contains("quick") == true)
        #expect(lines.last == "141")
        let isGone = try await eventually {
            !ProcessTable.all().contains { process in
                let command = (try? Files.readText("/proc/\(process.pid)/cmdline")) ?? ""
                return command.contains(place.path)
            }
        }
        #expect(isGone)
    }
}
