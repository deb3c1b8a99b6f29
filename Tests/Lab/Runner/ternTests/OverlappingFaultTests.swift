import Platform
import TestSupport
import Testing

@Suite(.serialized) struct OverlappingFaultTests {
    @Test func `a member that outlives its kill is up after the heal`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "1", "--store", "tern").status == 0)
            try #require(try await shell.tern("pause", "n1").status == 0)
            // A frozen process acts on the signal only when it runs again.
            #expect(try await shell.tern("kill", "n1", "-s", "TERM", "--for", "10ms").status == 2)
            _ = try await shell.tern("heal", "--all")
            let status = try await shell.tern("status").output
            #expect(!status.contains("stopped") && !status.contains("failed"), "\(status)")
            #expect(
                try await eventually { try await shell.tern("status").output.contains("n1 leads") }
            )
        }
    }

    /// No machine kills and starts a member within a millisecond, so each fault overruns.
    @Test func `faults that the schedule keeps apart do not overlap on a slow machine`()
        async throws
    {
        try await Shell.use { shell in
            let steps = (0..<4).map { "- {at: \(100 + $0)ms, fault: kill n1, for: 1ms}\n" }
            try shell.write(
                "apiVersion: tern/v1\nkind: Experiment\ncluster: one\nduration: 16s\n"
                    + "rate: 20\ncanary: false\nseed: 1\nschedule:\n" + steps.joined(),
                to: "try.yaml"
            )
            let run = try await shell.tern("run", "try.yaml", "--store", "tern")
            let said = run.output + run.errors
            #expect(run.status == 0, "\(said)")
            #expect(!said.contains("could not be injected") && !said.contains("did not"), "\(said)")
        }
    }

    /// A member that is slow to start can be the cause, so the reason is not `harnessDelay`.
    @Test func `a fault that an earlier one pushes past the load is not injected`() async throws {
        try await Shell.use { shell in
            let steps = (0..<9).map { "- {at: \(1_990 + $0)ms, fault: kill n1, for: 1ms}\n" }
            try shell.write(
                "apiVersion: tern/v1\nkind: Experiment\ncluster: one\nduration: 2s\n"
                    + "rate: 50\ncanary: false\nschedule:\n" + steps.joined(),
                to: "try.yaml"
            )
            let run = try await shell.tern("run", "try.yaml", "--store", "tern", "-o", "json")
            #expect(run.status == 2, "\(run.output)\(run.errors)")
            #expect(run.output.contains("because earlier faults overran"))
            #expect(run.output.contains(#""faultNotInjected""#))
        }
    }
}
