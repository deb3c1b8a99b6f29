import Checkers
import Histories
import Reports
import Results
import ResultText
import Testing
import Verdicts
import Workloads

@Suite struct CounterModelTests {
    private let model = CounterModel()

    /// The history file of the model's workload on a counter that stops at a limit.
    private func record(countingUpTo limit: Int) throws -> [UInt8] {
        var history = History()
        history.header = HeaderKey.fields([
            .system: "toy", .subject: Subject.system.field, .expected: "linearizable",
        ])
        var writer = HistoryWriter()
        writer.header(history.header)
        var workload = self.model.workload(WorkloadOptions(), clients: 1, seed: 1)
        var count = 0
        for time in stride(from: Int64(0), to: 200_000_000, by: 10_000_000) {
            let operation = workload.next(client: 0, symbols: &history.symbols)
            let id = history.invoke(operation, process: 0, member: history.member("db1"), at: time)
            writer.invoke(id, of: history)
            let message = try #require(ValueMessage(operation.request, symbols: history.symbols))
            let isIncrement = message.steps[0].verb.name == "increment"
            if isIncrement { count = min(limit, count + 1) }
            let reply = ValueReply(values: isIncrement ? [] : [["\(count)"]])
            history.complete(
                id,
                with: reply.answer(symbols: &history.symbols),
                at: time + 1_000_000
            )
            writer.completion(id, of: history)
        }
        writer.end(at: 200_000_000)
        return writer.buffer
    }

    private func evaluation(countingUpTo limit: Int) throws -> RunEvaluation {
        let history = try HistoryReader.read(
            self.record(countingUpTo: limit),
            verbs: self.model.verbs
        )
        return RunEvaluation(
            of: history,
            against: RunRecord(ofFile: history).expectations,
            model: self.model
        )
    }

    @Test func `a correct counter holds`() throws {
        let evaluation = try self.evaluation(countingUpTo: .max)
        #expect(evaluation.status == .holds)
        #expect(evaluation.result.lines[0].contains("all earlier increments (10 reads, 10 writes)"))
    }

    @Test func `a lost increment appears in every form of the report`() throws {
        let evaluation = try self.evaluation(countingUpTo: 3)
        #expect(evaluation.outcome.violations.map(\.witness) == [[6, 7]])
        let report = RunReport(evaluation, details: RunDetails())
        for form in ReportForm.allCases {
            #expect(report.text(as: form).contains("A count lacks an acknowledged increment."))
        }
        let json = report.text(as: .json)
        #expect(json.contains(/increment \W*visits/) && json.contains(/a count of \W*3/))
    }

    @Test func `a reader without the model refuses its history`() throws {
        let file = try self.record(countingUpTo: .max)
        #expect(throws: HistoryError.self) { try HistoryReader.read(file) }
    }
}
