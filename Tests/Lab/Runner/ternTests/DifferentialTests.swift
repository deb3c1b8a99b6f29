import TestSupport
import Testing

/// The failures of `scripts/differential`; `scripts/check` runs the scenarios that must pass.
@Suite struct `scripts/differential` {
    private func compare(_ arguments: [String]) async throws -> ToolResult {
        let script = "\(BuiltTool.repository())/scripts/differential"
        return try await BuiltTool.run("/usr/bin/env", ["python3", script] + arguments)
    }

    @Test func `notices one stray key and shows where`() async throws {
        let result = try await self.compare(["--right", "etcd", "--sabotage", "delete"])
        #expect(result.status == 1)
        #expect(result.output.contains("DIFFERENT in delete: etcdctl get --prefix '' -w json"))
    }

    @Test func `refuses a scenario it does not have`() async throws {
        let result = try await self.compare(["no-such-scenario"])
        #expect(result.status == 64)
        #expect(result.errors.contains("there is no scenario no-such-scenario"))
    }
}
