import Platform
import TestSupport
import Testing

@Suite struct RunCrashTests {
    @Test(arguments: [
        ("SIGSEGV: segmentation violation", Int32(1)), ("panic: planted", Int32(1)),
        ("bind: address already in use", 2),
    ])
    func `a crash without a fault is a violation, unless the machine caused it`(
        _ message: String,
        _ status: Int32
    ) async throws {
        let experiment =
            "rate: 50\nclients: 2\nduration: 2s\nschedule: [{at: 200ms, fault: restart n1}]"
        let shell = try Shell(experiment: experiment, cluster: "ops.yaml")
        // Only the second start fails, and the unit then restarts the member.
        let starts = shell.path("starts")
        let prologue = """
            echo >>"\(starts)"
            if [ "$(wc -l <"\(starts)")" = 2 ]; then echo "\(message)"; exit 2; fi
            """
        try shell.writeCluster(
            members: "1\nsystemd: {restart: on-failure, restartDelay: 500ms}",
            prologue: "[ -z \"$name\" ] || { \(prologue)\n}"
        )
        let result = try await shell.tern("run", "try.yaml")
        #expect(result.status == status, "\(result.output)\(result.errors)")
        let expected =
            status == 1
            ? [
                "n1 crashed with \(message.hasPrefix("SIG") ? "signal 11" : "exit status 2")",
                message,
            ] : ["n1 exited with"]
        #expect(expected.allSatisfy { result.output.contains($0) }, "\(result.output)")
    }
}
