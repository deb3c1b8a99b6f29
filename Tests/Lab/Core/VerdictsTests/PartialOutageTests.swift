import Histories
import Testing
import Timelines
import Verdicts

/// Ten seconds of adds to the sets `a` and `b` in turn; times are in milliseconds.
@Suite struct PartialOutageTests {
    private struct Add {
        var key: String
        var time: Range<Int64>
        var member = "db1"
        var fails = false
    }

    private static let millisecond = TimedRun.millisecond

    /// `b` goes through db1, and `a` through `member`.
    private func analysis(failing: [String: Range<Int64>], member: String = "db1") -> RunAnalysis {
        let adds = stride(from: Int64(0), to: 10_000, by: 20).map { time in
            let key = time.isMultiple(of: 40) ? "a" : "b"
            return Add(
                key: key,
                time: time..<time + 1,
                member: key == "a" ? member : "db1",
                fails: failing[key, default: 0..<0].contains(time)
            )
        }
        return self.analysis(of: adds)
    }

    private func analysis(of adds: [Add]) -> RunAnalysis {
        var history = History()
        history.header = [.init("system", "toy"), .init("workload", "set")]
        for add in adds {
            let step = ValueStep(
                .add,
                key: history.symbols.intern(add.key),
                value: history.symbols.intern("\(add.time.lowerBound)")
            )
            let id = history.invoke(
                process: 0,
                member: history.member(add.member),
                label: history.label("add"),
                steps: [step],
                at: add.time.lowerBound * Self.millisecond
            )
            let end = add.time.upperBound * Self.millisecond
            if add.fails {
                history.complete(id, outcome: .fail, error: history.label("refused"), at: end)
            } else {
                history.complete(id, with: ValueAnswer(matched: true), at: end)
            }
        }
        return RunAnalysis(of: history)
    }

    private func results(of analysis: RunAnalysis) -> [RunStatus] {
        [500, 2_000, 4_000].map {
            TimeLimit(subject: .writeOutage, limit: $0 * Self.millisecond).check(analysis).status
        }
    }

    @Test func `the outage of one key is unknown time`() {
        let alone = self.analysis(failing: ["a": 2_000..<5_000])
        #expect(self.results(of: alone) == [.inconclusive, .inconclusive, .holds])
        let afterAll = self.analysis(failing: ["a": 2_000..<5_500, "b": 2_000..<3_000])
        #expect(self.results(of: afterAll) == [.violated, .inconclusive, .holds])
        #expect(
            afterAll.writes.outages.map { $0.length(because: .someKeys) / (100 * Self.millisecond) }
                == [25]
        )
    }

    @Test func `a key that hangs is not served by the answers between its timeouts`() {
        var adds: [Add] = []
        var time: Int64 = 0
        while time < 10_000 {
            let key = adds.count.isMultiple(of: 2) ? "a" : "b"
            let hangs = key == "a" && (2_000..<5_000).contains(time)
            let end = time + (hangs ? 1_000 : 1)
            adds.append(Add(key: key, time: time..<end, fails: hangs))
            time = end + 19
        }
        #expect(self.results(of: self.analysis(of: adds)).suffix(2) == [.inconclusive, .holds])
    }

    @Test func `one member's answer after the load ends no outage`() {
        var adds = stride(from: Int64(0), to: 1_000, by: 20).map {
            Add(key: "a", time: $0..<$0 + 1)
        }
        adds.append(Add(key: "a", time: 990..<1_300, member: "db2"))
        #expect(self.analysis(of: adds).writes.outages.isEmpty)
    }

    @Test func `the outage of all keys is known`() {
        let analysis = self.analysis(failing: ["a": 2_000..<5_200, "b": 2_000..<5_000])
        #expect(self.results(of: analysis) == [.violated, .violated, .holds])
        #expect(analysis.writes.outages.map(\.unknown) == [[]])
    }

    @Test func `the failures of one member are no outage`() {
        #expect(self.analysis(failing: ["a": 2_000..<5_000], member: "db2").writes.outages.isEmpty)
    }
}
