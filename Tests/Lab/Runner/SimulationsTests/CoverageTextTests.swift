import Faults
import Simulations
import Simulator
import Testing

@Suite struct CoverageTextTests {
    private let cells = Coverage.cells

    /// The line of a disruption for leaders and followers.
    private func line(_ name: String, _ text: String) -> Substring? {
        text.split(separator: "\n").first { $0.hasPrefix(name + " ") }
    }

    @Test func `says how often each cell was reached in a thousand seeds`() throws {
        let coverage = try #require(Coverage(word: "0:3,1:250,2:1,3:40000"))
        let text = CoverageText(coverage, seeds: 2_000).text
        let words = try #require(self.line("kill", text)).split(separator: " ")
        #expect(words == ["kill", "1.5", "125", "0.5", "20k", "0", "0", "0", "0", "0", "0"])
    }

    @Test func `names what was never reached, and leaves out what cannot be`() throws {
        let reachable = self.cells.indices.filter { self.cells[$0].isReachable }
        let missing = try #require(
            reachable.first { place in
                let cell = self.cells[place]
                return cell.disruption == .fault(.reset) && cell.role == .learner
            }
        )
        let word = reachable.filter { $0 != missing }.map { "\($0):1" }.joined(separator: ",")
        let coverage = try #require(Coverage(word: word))
        let text = CoverageText(coverage, seeds: 1_000).text
        #expect(text.contains("1 of \(reachable.count) cells were never reached:"))
        #expect(text.hasSuffix("\n  learner, steady: fault reset"))
        #expect(text.contains("–"))
        #expect(text.split(separator: "\n").allSatisfy { $0.count <= 80 })
    }

    @Test func `fits into a terminal when nothing was reached`() {
        let text = CoverageText(Coverage(), seeds: 0).text
        #expect(text.split(separator: "\n").allSatisfy { $0.count <= 80 })
    }
}
