import TestSupport
import Testing

/// The short checks of `scripts/acceptance/board.py`; `scripts/accept board` runs all of them.
@Suite struct BoardTests {
    private func expectPass(_ check: String, store: String) async throws {
        let shell = try Shell()
        let script = "\(BuiltTool.repository())/scripts/acceptance/board.py"
        let result = try await BuiltTool.run(
            "/usr/bin/env",
            ["python3", script, BuiltTool.path("tern"), "--store", store, check],
            environment: shell.environment,
            directory: shell.scratch.path,
            limit: .seconds(600)
        )
        #expect(result.status == 0, "\(result.errors)")
        #expect(result.output.contains("\(check) passed"))
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `an election by mouse and by keyboard is shown, saved and repeated`() async throws {
        try await self.expectPass("story", store: "etcd")
    }

    @Test func `foreign requests and stalled browsers change nothing`() async throws {
        try await self.expectPass("guards", store: "tern")
    }

    @Test func `a new cluster on the same ports is neither judged nor cleaned`() async throws {
        try await self.expectPass("successor", store: "tern")
    }

    @Test func `a system is shown, and loaded through its client`() async throws {
        try await self.expectPass("system", store: "tern")
    }

    @Test func `a violation is shown with its witness, in a run and by hand`() async throws {
        try await self.expectPass("witness", store: "tern")
    }
}
