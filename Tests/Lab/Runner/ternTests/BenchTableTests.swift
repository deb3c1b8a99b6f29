import TestSupport
import Testing

/// What `scripts/bench-store` makes of figures; the figures themselves are no test's matter.
@Suite struct BenchTableTests {
    /// The table's words for two stores' values, round by round.
    private func table(
        _ first: [Double],
        _ second: [Double],
        better: String = "less"
    ) async throws -> String {
        let program = """
            import sys
            sys.path.insert(0, sys.argv[1])
            from figures import Figures, table
            measured = [Figures(), Figures()]
            for figures, values in zip(measured, (\(first), \(second))):
                for value in values:
                    figures.add("put", value, "\(better)", "ms")
            table(["a", "b"], measured)
            """
        let result = try await BuiltTool.run(
            "/usr/bin/env",
            ["python3", "-Bc", program, "\(BuiltTool.repository())/scripts/acceptance"]
        )
        try #require(result.status == 0, "\(result.errors)")
        return result.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    // The sign test's tables have 3 as the most that may disagree among 20, at 99 %.
    @Test(arguments: [
        (3, "0.80 to 0.80 behind with", "1 behind"), (4, "0.80 to 2.00 with", "0 behind"),
    ])
    func `a line is behind when too few rounds disagree`(
        ahead: Int,
        line: String,
        count: String
    ) async throws {
        // The machine slows down from round to round, for both alike.
        let first = (1...20).map { Double($0) }
        let second = first.enumerated().map { $1 * ($0 < ahead ? 0.5 : 1.25) }
        let said = try await self.table(first, second)
        #expect(said.contains("0.80 \(line)"))
        #expect(said.contains("0 of 1 lines are ahead and \(count)"))
    }

    @Test(arguments: [("less", "2.00 1 of 1"), ("more", "0.50 0 of 1")])
    func `seven rounds give a ratio without bounds`(better: String, words: String) async throws {
        let said = try await self.table(
            Array(repeating: 2, count: 7),
            Array(repeating: 1, count: 7),
            better: better
        )
        #expect(said.contains("put ms 2.00 1.00 \(words) lines are ahead"))
    }
}
