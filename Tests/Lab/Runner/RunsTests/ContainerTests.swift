import Histories
import LabEvents
import TestSupport
import Testing

@Suite struct ContainerTests {
    /// Runs an experiment on members with a container, which has to hold.
    private func run(
        _ experiment: String,
        members: Int,
        container: String
    ) async throws -> (History, String) {
        let shell = try Shell(experiment: "rate: 20\n\(experiment)", cluster: "./c.yaml")
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: \(members)\ncontainer: \(container)",
            to: "c.yaml"
        )
        let result = try await shell.tern("run", "try.yaml", "--store", "etcd")
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        return (try shell.history(), result.output)
    }

    @Test func `a liveness probe restarts a member that hangs, and spares the others`() async throws
    {
        let (history, output) = try await self.run(
            "duration: 12s\nschedule: [{at: 1s, fault: pause n2, for: 10s}]",
            members: 3,
            container: """
                {livenessProbe: {check: /metrics, port: metrics, period: 100ms, timeout: 2s, failureThreshold: 2}, \
                startupProbe: {check: read, period: 100ms, failureThreshold: 600}, gracePeriod: 2s, memoryLimit: 2GiB}
                """
        )
        let events = history.events(of: ContainerEvent.self).map(\.event)
        #expect(
            events.filter { $0.cause != nil }.map { "\($0.kind) \($0.member)" } == [
                "livenessKill n2"
            ]
        )
        #expect(events.count { $0.kind == .answered && $0.member == "n2" } == 2)
        #expect(output.contains("n2 was killed by its liveness probe"))
        // The member's own metrics count its mapped files too.
        let resident = history.events(of: SampleEvent.self).compactMap(\.event.memory).max() ?? 0
        let peaks = events.filter { $0.kind == .peak }.map(\.value)
        #expect(
            peaks.count == 3 && peaks.allSatisfy { (resident / 20..<2 * resident).contains($0) }
        )
    }

    @Test func `a member above its memory limit is killed and started again`() async throws {
        try await Shell.use { shell in
            try shell.write(
                "apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: 1\ncontainer: {memoryLimit: 1MiB}",
                to: "c.yaml"
            )
            try await shell.succeed("up", "c.yaml")
            // The second restart waits for ten seconds.
            #expect(
                try await eventually { try await shell.tern("status").output.contains("waiting") }
            )
        }
    }
}
