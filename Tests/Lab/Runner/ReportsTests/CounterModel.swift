import Checkers
import Histories
import Timelines
import Verdicts
import Workloads

extension Verb {
    fileprivate static let increment = Verb(write: "increment", needsValue: false) { step, text in
        "increment \(text(step.key))"
    }

    fileprivate static let count = Verb(read: "count", result: .value) { values, text in
        "a count of \(values.first.map(text) ?? "nothing")"
    }
}

/// A counter, as an example of a data model that the lab's own targets know nothing about.
struct CounterModel: ValueModel {
    /// Increments one counter and reads it, in turn.
    private struct Load: Workload {
        private var sent = 0

        mutating func next(client _: Int, symbols: inout SymbolTable) -> WorkloadOperation {
            self.sent += 1
            let verb: Verb = self.sent.isMultiple(of: 2) ? .count : .increment
            let step = ValueStep(verb, key: symbols.intern("visits"))
            return WorkloadOperation(verb.name, .values([step]))
        }

        func completed(client _: Int, result _: WorkloadResult) {}
    }

    let verbs: [Verb] = [.increment, .count]
    let writeVerb = Verb.increment
    let readVerb = Verb.count
    let keepsEveryWrite = false

    func workload(_: WorkloadOptions, clients _: Int, seed _: UInt64) -> any Workload { Load() }

    func check(
        _ analysis: RunAnalysis,
        against _: Expectations,
        effort _: RunEvaluation.Effort
    ) -> DataCheck {
        let history = analysis.history
        let violations = history.operations.indices.compactMap {
            self.violation(of: $0, in: history)
        }
        return DataCheck(
            results: CheckerResults(
                order: CheckOutcome(violations: violations).verdict,
                of: history
            ),
            name: CheckName("counter", "Counters", "Every count had all earlier increments")
        )
    }

    /// A count must include every increment that was acknowledged before its call.
    private func violation(of id: OperationID, in history: History) -> Violation? {
        let read = history.operations[id]
        let result = history.values(ofStep: history.valueSteps(of: read).startIndex).first
        guard let result, let count = Int(history.symbols.text(of: result)) else { return nil }
        let earlier = history.operations.indices.filter {
            history.wrote(history.operations[$0]) && history.operations[$0].ret < read.call
        }
        guard count < earlier.count else { return nil }
        return Violation(
            name: "lost-increment",
            sentence: "A count lacks an acknowledged increment.",
            witness: earlier.suffix(1) + [id]
        )
    }
}
