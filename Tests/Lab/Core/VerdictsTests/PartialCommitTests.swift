import Checkers
import Histories
import Testing
import Verdicts

@Suite struct PartialCommitTests {
    /// One transaction appends to the keys x and y, and final reads follow one after another.
    private struct Script {
        var history = History()
        private var time: Int64 = 0

        init(_ outcome: Outcome = .info) {
            let element = self.history.symbols.intern("1")
            let steps = ["x", "y"].map {
                ValueStep(.append, key: self.history.symbols.intern($0), value: element)
            }
            let id = self.invoke("append", steps, through: "db1")
            self.history.complete(id, outcome: outcome, error: 0, at: self.time + 1)
        }

        private mutating func invoke(
            _ label: String,
            _ steps: [ValueStep],
            through member: String
        ) -> OperationID {
            self.time += 6_000_000_000
            return self.history.invoke(
                process: Int32(self.history.operations.count),
                member: self.history.member(member),
                label: self.history.label(label),
                steps: steps,
                at: self.time
            )
        }

        mutating func read(_ lists: KeyValuePairs<String, [String]>, through member: String = "db1")
        {
            let steps = lists.map { ValueStep(.readList, key: self.history.symbols.intern($0.key)) }
            let values = lists.map { $0.value.map { self.history.symbols.intern($0) } }
            let id = self.invoke("final", steps, through: member)
            self.history.complete(id, with: ValueAnswer(values: values), at: self.time + 1)
        }

        func violations(of level: IsolationLevel = .readCommitted) -> [String] {
            var expectations = Expectations()
            expectations.isolation = level
            expectations.lostAcks = 1
            return RunEvaluation(of: self.history, against: expectations).outcome.violations.map(
                \.name
            )
        }

        var unsettledKeys: [Symbol] { self.history.model.unsettledKeys(in: self.history) }
    }

    @Test(arguments: IsolationLevel.allCases, [Outcome.info, .ok])
    func `half a transaction violates every level`(level: IsolationLevel, outcome: Outcome) {
        var script = Script(outcome)
        for member in ["db1", "db2", "db1", "db2"] {
            script.read(["x": ["1"], "y": []], through: member)
        }
        #expect(script.violations(of: level).first == "partial-commit")
    }

    @Test func `a commit between two final reads is told apart by reading again`() {
        var script = Script()
        script.read(["y": [], "x": ["1"]])
        #expect(script.violations() == [] && script.unsettledKeys.count == 2)
        var late = script
        late.read(["y": ["1"], "x": ["1"]])
        #expect(late.violations() == [] && late.unsettledKeys == [])
        script.read(["y": [], "x": ["1"]])
        #expect(script.violations() == ["partial-commit"])
    }

    @Test func `half a transaction is undecided without a second read through every member`() {
        var script = Script()
        script.read(["x": ["1"], "y": []])
        #expect(script.violations() == [])
        #expect(FinalElements(of: script.history).doubt != nil)
        script.read(["x": ["1"], "y": []])
        script.read(["z": []], through: "db2")
        #expect(script.violations() == [])
    }

    @Test func `a replica that is behind proves no partial commit`() {
        var script = Script()
        script.read(["x": ["1"], "y": []], through: "db2")
        script.read(["x": ["1"]])
        #expect(script.violations() == [])
        script.read(["y": ["1"]])
        #expect(script.violations() == [])
    }
}
