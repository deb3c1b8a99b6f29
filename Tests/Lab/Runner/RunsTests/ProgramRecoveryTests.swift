import TestSupport
import Testing

/// The example service after a broken connection; `scripts/accept recovery` has the whole shipped experiment.
@Suite struct ProgramRecoveryTests {
    @Test(arguments: [
        ("none", 0, "Your program ran until the end"), ("now", 1, "app1 missed a change"),
        ("lease", 1, "app1 did not register"),
    ])
    func `a program must follow its key and register again`(
        _ bug: String,
        _ status: Int32,
        _ words: String
    ) async throws {
        let shell = try Shell(
            experiment: """
                rate: 20
                duration: 6s
                schedule: [{at: 2s, fault: blackhole @apps, for: 2s}]
                expectations: {convergesWithin: \(status == 0 ? 30 : 6)s}
                """,
            cluster: "one"
        )
        let result = try await shell.tern(
            "run",
            "try.yaml",
            "--store",
            "etcd",
            "--ready",
            "watching",
            "--",
            "python3",
            "\(BuiltTool.repository())/examples/recovery/service.py",
            bug
        )
        #expect(
            result.status == status && result.output.replacing(/\s+/, with: " ").contains(words),
            "\(result.output)\(result.errors)"
        )
    }
}
