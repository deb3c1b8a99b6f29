import Histories
import Testing
import Timelines
import Verdicts

/// Ten seconds of adds to the sets `a` and `b` in turn; times are in milliseconds.
@Suite struct PartialOutageTests {
    private static let millisecond = TimedRun.millisecond

    /// `b` goes through db1, and `a` through `member`.
    private func course(failing: [String: Range<Int64>], member: String = "db1") -> RunCourse {
        var history = History()
        history.header = [.init("system", "toy"), .init("workload", "set")]
        for time in stride(from: Int64(0), to: 10_000, by: 20) {
            let key = time.isMultiple(of: 40) ? "a" : "b"
            let step = ValueStep(
                .add,
                key: history.symbols.intern(key),
                value: history.symbols.intern("\(time)")
            )
            let id = history.invoke(
                process: 0,
                member: history.member(key == "a" ? member : "db1"),
                label: history.label("add"),
                steps: [step],
                at: time * Self.millisecond
            )
            let end = (time + 1) * Self.millisecond
            if failing[key, default: 0..<0].contains(time) {
                history.complete(id, outcome: .fail, error: history.label("refused"), at: end)
            } else {
                history.complete(id, with: ValueAnswer(matched: true), at: end)
            }
        }
        return RunCourse(of: history)
    }

    private func results(of course: RunCourse) -> [RunStatus] {
        [500, 2_000, 4_000].map {
            TimeLimit(subject: .writeOutage, limit: $0 * Self.millisecond).check(course).status
        }
    }

    @Test func `the outage of one key is unknown time`() {
        let alone = self.course(failing: ["a": 2_000..<5_000])
        #expect(self.results(of: alone) == [.inconclusive, .inconclusive, .holds])
        let afterAll = self.course(failing: ["a": 2_000..<5_500, "b": 2_000..<3_000])
        #expect(self.results(of: afterAll) == [.violated, .inconclusive, .holds])
        #expect(afterAll.writes.outages.map { $0.partialLength / (100 * Self.millisecond) } == [24])
    }

    @Test func `the outage of all keys is known`() {
        let course = self.course(failing: ["a": 2_000..<5_200, "b": 2_000..<5_000])
        #expect(self.results(of: course) == [.violated, .violated, .holds])
        #expect(course.writes.outages.map(\.lowerEnd) == [nil])
    }

    @Test func `the failures of one member are no outage`() {
        #expect(self.course(failing: ["a": 2_000..<5_000], member: "db2").writes.outages.isEmpty)
    }
}
