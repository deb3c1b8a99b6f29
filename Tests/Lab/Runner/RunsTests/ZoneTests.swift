import Faults
import Histories
import LabEvents
import TestSupport
import Testing

@Suite struct ZoneTests {
    private static let head = "apiVersion: tern/v1\nkind: Cluster\nname: zoned\nmembers: 3\n"

    @Test func `round trips are conditions, and an isolated zone keeps its own links`() async throws
    {
        let shell = try Shell(
            experiment:
                "rate: 50\nduration: 3s\nsequential: true\nschedule:\n- {at: 500ms, fault: 'isolate @zone:a', for: 1s}",
            cluster: "zoned.yaml"
        )
        try shell.write(Self.head + "zones: {names: [a, b], roundTrip: 40ms}", to: "zoned.yaml")
        let history = try await shell.run(store: "tern")
        #expect(
            history.events(of: RoundTripEvent.self).map { $0.event.measured >= 22_000_000 } == [
                true
            ]
        )
        #expect(
            history.faults.map { $0.resolved.sorted() } == [["n1>n2", "n2>n1", "n2>n3", "n3>n2"]]
        )
        #expect(history.faults.map(\.hit) == [["n1", "n3"]])
    }

    @Test(arguments: [
        ("zones: {roundTrip: 5ms}", "n1 has no zone"),
        ("zones: {names: [a, b], pairs: [{between: [a, c]}]}", "no member is in zone c"),
        ("links: direct\nzones: {names: [a, b], roundTrip: 5ms}", "links: proxy"),
        ("users: auto\nkubernetes: {}", "cannot log in"),
        ("kubernetes: {apiserverFlags: {bind-address: 0.0.0.0}}", "derived by Tern"),
    ])
    func `a cluster that cannot be as described is refused`(
        _ lines: String,
        _ words: String
    ) async throws {
        let shell = try Shell()
        try shell.write(Self.head + lines, to: "zoned.yaml")
        let result = try await shell.tern("config", "zoned.yaml")
        #expect(result.status == 64 && result.errors.contains(words), "\(result.errors)")
    }
}
