import Board
import Checkers
import Faults
import Histories
import LabEvents
import Runs
import Testing
import Verdicts

@Suite struct BoardVerdictTests {
    private static let millisecond: Int64 = 1_000_000

    /// Writes with their times in milliseconds; the nth has revision `revisions[n]`, or else the next one.
    private func history(
        _ writes: [(call: Int64, ret: Int64?)],
        revisions: [Int: Int64] = [:]
    )
        -> History
    {
        var history = History()
        for (index, write) in writes.enumerated() {
            let put = Step.put(
                key: history.symbols.intern("k"),
                value: history.symbols.intern("v\(index)"),
                lease: 0,
                wantsPrevious: false
            )
            let id = history.invoke(
                process: Int32(index),
                member: history.member("n1"),
                label: history.label("write"),
                transaction: Transaction(success: [put]),
                at: write.call * Self.millisecond
            )
            guard let ret = write.ret else { continue }
            let revision = revisions[index] ?? Int64(index + 2)
            let answer = TransactionAnswer(revision: revision, term: 2, results: [.init()])
            history.complete(id, with: answer, at: ret * Self.millisecond)
        }
        return history
    }

    private func verdict(
        _ run: LiveRunState,
        _ history: History,
        _ limits: Expectations? = nil
    ) -> String {
        let tile = BoardTile.verdict(of: run.snapshot, history, against: limits)
        return "\(tile.tone?.rawValue ?? "plain"): \(tile.title), \(tile.detail)"
    }

    @Test func `writes fail when one has waited for half a second`() {
        let history = self.history([(0, 10), (100, nil)])
        let titles = [599, 600].map {
            BoardTile.writes(in: history, now: $0 * Self.millisecond)?.title
        }
        #expect(titles == ["Writes work", "Writes fail"])
        #expect(BoardTile.writes(in: self.history([(0, 10)]), now: 6_000 * Self.millisecond) == nil)
    }

    @Test func `the verdict counts only what was acknowledged and checked, and shows doubts`() {
        let (run, history) = (
            LiveRunState(), self.history([(0, nil), (10, 20), (30, 40), (50, 60)])
        )
        #expect(self.verdict(run, history).hasPrefix("plain: Nothing checked"))
        run.checked(until: 45 * Self.millisecond)
        #expect(self.verdict(run, history) == "holds: No violation so far, 2 operations")
        run.checked(until: 45 * Self.millisecond, doubt: "Undecided.")
        #expect(self.verdict(run, history) == "inconclusive: Inconclusive so far, Undecided.")
    }

    @Test func `a run is not green with unchecked limits or an ineffective fault`() {
        let (run, history) = (LiveRunState(), self.history([(0, 10)]))
        run.checked(until: .max)
        var limits = Expectations()
        #expect(self.verdict(run, history, limits).hasPrefix("holds"))
        limits.writeOutage = 1
        #expect(self.verdict(run, history, limits).hasPrefix("plain: No violation so far"))
        run.fault(FaultRecord(id: 1, fault: .ring, requestedStart: 0, outcome: .ineffective))
        #expect(self.verdict(run, history, limits).hasSuffix("The fault ring did not take effect."))
    }

    @Test func `responses after the end of a cluster are not held against it`() {
        let history = self.history(
            [(0, 10), (20, 30), (40, 60), (70, 80)],
            revisions: [2: 2, 3: 3]
        )
        func findings(until time: Int64) -> [Violation] {
            let known = history.asKnown(at: time * Self.millisecond)
            return RunEvaluation(of: known, against: .undeclared, effort: .brief).outcome.violations
        }
        #expect(findings(until: 50).isEmpty)
        #expect(!findings(until: 60).isEmpty)
    }

    @Test(arguments: [false, true])
    func `operations count as checked only if their order was`(isLinearizable: Bool) {
        var limits = Expectations.undeclared
        limits.linearizable = isLinearizable
        var check = OnlineCheck(against: limits)
        #expect(check.checkOrder(self.history([(0, 10), (20, 30)])) == nil)
        #expect(check.orderedCount == (isLinearizable ? 2 : 0))
    }

    @Test func `a run admits commands only during its load, and knows those in progress`() {
        let run = LiveRunState()
        #expect(!run.beginCommand())
        run.enter(.load)
        #expect(run.beginCommand())
        run.enter(.recovery)
        #expect(!run.beginCommand() && run.snapshot.commands == 1)
        run.endCommand()
        #expect(run.snapshot.commands == 0)
    }
}
