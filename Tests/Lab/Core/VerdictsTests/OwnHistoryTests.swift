import Checkers
import Foundation
import Histories
import Testing
import Timelines
import Verdicts

/// A stored history of a user-defined workload, whose queue has lost three jobs.
@Suite struct OwnHistoryTests {
    private let text: String

    init() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "own-workload.jsonl")
        self.text = try String(contentsOf: file, encoding: .utf8)
    }

    private func evaluation(of text: String) throws -> RunEvaluation {
        let history = try HistoryReader.read(Array(text.utf8))
        let expectations = try #require(Expectations.recorded(in: history)).expectations
        return RunEvaluation(of: history, against: expectations)
    }

    @Test func `its verdict needs no checker`() throws {
        let evaluation = try self.evaluation(of: self.text)
        #expect(evaluation.outcome.violations.map(\.witness) == [[1, 3, 4]])
        #expect(
            evaluation.results.map(\.name.description) == [
                "checker:kept", "checker:once", "progress",
            ]
        )
        #expect(evaluation.results.map(\.status) == [.violated, .holds, .holds])
        // The lab's own requests are not among them.
        #expect(evaluation.analysis.workloadWrites == 6)
    }

    @Test(arguments: [
        (#""event":"checker""#, #""event":"other""#, Undecided.Reason.checker),
        (#""type":"ok","id":10"#, #""type":"info","id":10"#, .noFinalRead),
        (#""finalRequests":1"#, #""finalRequests":2"#, .noFinalRead),
    ])
    func `no claim counts without the checker's end or a final answer`(
        _ old: String,
        _ new: String,
        _ reason: Undecided.Reason
    ) throws {
        let evaluation = try self.evaluation(of: self.text.replacing(old, with: new))
        #expect(evaluation.status == .inconclusive)
        #expect(evaluation.undecided.map(\.reason) == [reason])
    }
}
