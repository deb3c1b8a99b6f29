import TestSupport
import Testing

@Suite struct LateFaultTests {
    @Test func `the verdict names a fault that a slow start pushed beyond the load`() async throws {
        let experiment = """
            workload: none
            program: {command: [sleep, "1000"], service: true}
            duration: 9s
            schedule:
              - {at: 500ms, fault: kill db1, for: 100ms}
              - {at: 1s, fault: pause db1, for: 8s}
            """
        let cluster = """
            apiVersion: tern/v1
            kind: Cluster
            name: slow
            system:
              name: toy
              client: [cat]
              services:
                - name: db
                  members: 1
                  command: [sh, -c, "sleep 2; echo serving; exec sleep 1000"]
                  ready: {output: serving}
            """
        let shell = try Shell(experiment: experiment, cluster: "./toy.yaml")
        try shell.write(cluster, to: "toy.yaml")
        let output = try await shell.succeed("run", "try.yaml").output
        #expect(output.contains("shortened the late fault pause db1 by"), "\(output)")
    }
}
