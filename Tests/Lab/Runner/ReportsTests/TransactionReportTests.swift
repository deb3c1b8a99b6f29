import Checkers
import Foundation
import Histories
import Reports
import Testing
import Timelines
import Verdicts

/// A stored history of version 8: a write skew, an abort by a conflict, and a final read.
@Suite struct TransactionReportTests {
    private let text: String

    init() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "Snapshots/write-skew.jsonl"
        )
        self.text = try String(contentsOf: file, encoding: .utf8)
    }

    private func evaluation(
        of text: String,
        at level: IsolationLevel? = nil
    ) throws -> RunEvaluation {
        var record = RunRecord(ofFile: try HistoryReader.read(Array(text.utf8)))
        if let level { record.expect(level) }
        return record.evaluation()
    }

    @Test func `is written again with only a new version and an end`() throws {
        var writer = HistoryWriter()
        writer.write(try HistoryReader.read(Array(self.text.utf8)))
        let written = String(decoding: writer.buffer, as: UTF8.self).split(separator: "\n")
        let expected = self.text.replacing(#""version":8"#, with: #""version":12"#)
        #expect(written.dropLast().joined(separator: "\n") + "\n" == expected)
    }

    @Test(arguments: [("[[],[]]", "[[]]"), ("readList", "cas"), (#","value":"a""#, "")])
    func `is refused if a step or a result is damaged`(old: String, new: String) {
        #expect(throws: HistoryError.self) {
            try self.evaluation(of: self.text.replacing(old, with: new))
        }
    }

    @Test func `violates its recorded level, and names the strongest that it meets`() throws {
        let evaluation = try self.evaluation(of: self.text)
        #expect(evaluation.outcome.violations.map(\.name) == ["G2-item"])
        #expect(evaluation.results.first?.observed == .isolation(.snapshot))
        #expect(try self.evaluation(of: self.text, at: .snapshot).status == .holds)
    }

    @Test(arguments: IsolationLevel.allCases)
    func `has a lost write at every level if the final read misses an append`(
        level: IsolationLevel
    ) throws {
        let evaluation = try self.evaluation(
            of: self.text.replacing(#"["a"]"#, with: "[]"),
            at: level
        )
        #expect(evaluation.outcome.violations.first?.kind == .lostWrite)
    }

    @Test func `counts an abort as a failed request only without a conflict`() throws {
        #expect(try self.evaluation(of: self.text).analysis.failedRequests.total.failed == 0)
        let refused = self.text.replacing(History.aborted, with: "refused")
        #expect(try self.evaluation(of: refused).analysis.failedRequests.total.failed == 1)
    }

    @Test(arguments: ["append", "other"])
    func `is inconclusive if an action never commits`(action: String) throws {
        let aborts = (4..<14).map {
            """
            {"type":"invoke","id":\($0),"process":2,"time":\($0)0000000,"member":"db1","f":"\(action)","steps":[{"op":"append","key":"k0","value":"\($0)"}]}
            {"type":"fail","id":\($0),"time":\($0)0000001,"error":"\(History.aborted)"}

            """
        }
        let evaluation = try self.evaluation(of: self.text + aborts.joined(), at: .snapshot)
        #expect(evaluation.results.first?.status == .inconclusive)
    }

    @Test func `has its cycle in the page, where values stay text`() throws {
        let page = RunReport(try self.evaluation(of: self.text), details: RunDetails()).text(
            as: .html
        )
        #expect(
            page.contains("Cycle of transactions") && page.contains("T2 missed T1&#39;s append")
        )
        #expect(page.contains("&lt;blink&gt;") && !page.contains("<blink>"))
    }
}
