import Platform
import TestSupport
import Testing

@Suite struct RunPathTests {
    @Test func `a run starts where its socket fits the kernel, but not SwiftNIO`() async throws {
        let shell = try Shell(experiment: "duration: 500ms\nrate: 20", cluster: "one")
        let length = 105 - shell.path("").utf8.count - "/control.sock".utf8.count
        let folder = String(repeating: "x", count: max(1, length))
        let result = try await shell.tern("run", "try.yaml", "--store", "tern", "--out", folder)
        #expect(Files.exists(shell.path("\(folder)/verdict.json")), "\(result.errors)")
    }
}
