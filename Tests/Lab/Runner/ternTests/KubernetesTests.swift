import TestSupport
import Testing

@Suite(.serialized) struct KubernetesTests {
    private static func check(_ endpoint: String) async throws -> ToolResult {
        try await BuiltTool.run(
            try BuiltTool.path("tern"),
            ["check", "kubernetes", "--endpoint", endpoint],
            limit: .seconds(400)
        )
    }

    @Test func `ternd keeps the whole contract, and nothing of the check`() async throws {
        let fixture = try await EtcdFixture.start(
            program: try BuiltTool.path("ternd"),
            timeout: .seconds(120)
        )
        let url = fixture.members[0].clientURL
        let result = try await Self.check(url)
        #expect(result.status == 0 && result.verdict.hasPrefix("Holds: all 9 "), "\(result.output)")
        #expect(try await Etcdctl(endpoint: url).all().isEmpty)
        let listed = try await Self.check("127.0.0.1:port,\(url)")
        #expect(listed.status == 64 && listed.output.hasPrefix("endpoint \(url)\nHolds: "))
        fixture.members[0].kill()
        #expect(try await Self.check(url).status == 3)
        #expect(try await Self.check("127.0.0.1:port").status == 64)
    }

    /// Whether its bookmark overtakes the changes is a race, which it nearly always wins.
    @Test func `Debian's etcd is too old for reads from the cache`() async throws {
        let fixture = try await EtcdFixture.start()
        let result = try await Self.check(fixture.members[0].clientURL)
        let broken = result.output.split(separator: "\n").filter {
            $0.hasPrefix("  FAIL") && !$0.contains("bookmark")
        }
        #expect(result.status == 1)
        #expect(
            broken.count == 1 && broken[0].contains("the store reports 3.4."),
            "\(result.output)"
        )
        withExtendedLifetime(fixture) {}
    }
}
