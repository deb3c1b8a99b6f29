import TestSupport
import Testing

/// A sample of `scripts/accept faulty-store`.
@Suite struct FaultyStoreTests {
    @Test(arguments: ["honest", "no-puts", "events-stop", "lasting-leases", "short-hang"])
    func `only a run through an honest proxy meets its expectations`(_ trial: String) async throws {
        let shell = try Shell()
        let script = "\(BuiltTool.repository())/scripts/acceptance/faulty_store.py"
        let result = try await BuiltTool.run(
            BuiltTool.python(environment: "venv-etcd3"),
            [script, BuiltTool.path("tern"), BuiltTool.path("ternd"), trial],
            environment: shell.environment,
            directory: shell.scratch.path,
            limit: .seconds(400)
        )
        #expect(result.status == 0 && result.output.contains("\(trial) passed"), "\(result.errors)")
    }
}
