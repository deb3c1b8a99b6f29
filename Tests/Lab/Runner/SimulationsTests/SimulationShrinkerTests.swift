import Simulations
import Simulator
import Testing

@Suite struct SimulationShrinkerTests {
    @Test func `leaves out everything that a failure does without`() async throws {
        // It takes a crash, three seconds, two clients, and luck in every third run.
        let seed: UInt64 = 3
        let full = SwarmOptions(drawnFrom: seed)
        let needed = try #require(SwarmPart.allCases.first { full.contains($0) })
        var shrinker = try #require(
            try await SimulationShrinker(seed, SwarmShape()) { shape in
                let options = shape.options(seed)
                let fails =
                    options.contains(needed) && options.faultPhase >= 3_000_000_000
                    && options.clients >= 2 && (shape.run ?? 0) % 3 == 0
                return fails ? "liveness-progress" : "linearizability"
            }
        )
        #expect(shrinker.property == "liveness-progress")
        try await shrinker.shrink { _ in }
        let options = shrinker.shape.options(seed)
        #expect(SwarmPart.allCases.filter { options.contains($0) } == [needed])
        #expect((3_000_000_000..<6_000_000_000).contains(options.faultPhase))
        #expect(options.clients == 2 || options.clients == 3)
        #expect(options.voters == 1)
        #expect(options.operations == 0)
    }

    @Test func `has nothing to do for a seed that holds`() async throws {
        let shrinker = try await SimulationShrinker(1, SwarmShape()) { _ in nil }
        #expect(shrinker == nil)
    }

    @Test func `stays within its budget`() async throws {
        var budget = SimulationShrinker.Budget()
        budget.total = 20
        let attempt: SimulationShrinker.Attempt = { $0.without.isEmpty ? "start" : nil }
        var shrinker = try #require(
            try await SimulationShrinker(5, SwarmShape(), budget: budget, attempt)
        )
        try await shrinker.shrink { _ in }
        #expect(shrinker.runs == 20)
        #expect(shrinker.shape.without.isEmpty)
    }
}
