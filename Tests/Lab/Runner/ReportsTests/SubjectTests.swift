import Foundation
import Histories
import Reports
import Testing
import Verdicts

/// A stored history of version 10: a system with terms and a quorum, and a stale read of a set.
@Suite struct SubjectTests {
    private let text: String

    init() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "Snapshots/subject.jsonl")
        self.text = try String(contentsOf: file, encoding: .utf8)
    }

    private func history(replacing old: String = "toy", with new: String = "toy") throws -> History
    {
        try HistoryReader.read(Array(self.text.replacing(old, with: new).utf8))
    }

    private func page(of history: History) -> String {
        RunReport(RunRecord(ofFile: history).evaluation(), details: RunDetails()).text(as: .html)
    }

    @Test func `is written again with only a new version and an end`() throws {
        var writer = HistoryWriter()
        writer.write(try self.history())
        let written = String(decoding: writer.buffer, as: UTF8.self).split(separator: "\n")
        let expected = self.text.replacing(#""version":10"#, with: #""version":12"#)
        #expect(written.dropLast().joined(separator: "\n") + "\n" == expected)
    }

    @Test func `its verbs choose the model without a workload`() throws {
        let evaluation = RunRecord(ofFile: try self.history()).evaluation()
        #expect(evaluation.results.map(\.name) == [.set] && evaluation.status == .violated)
    }

    @Test func `a client's error does not pass for one of etcd`() throws {
        #expect(!self.page(of: try self.history()).contains("NOSPACE"))
    }

    @Test func `a page has the system's own term, or none`() throws {
        #expect(self.page(of: try self.history()).contains("db1 was leader in term 40 for"))
        let withoutTerm = try self.history(replacing: #","systemTerm":40"#, with: "")
        #expect(self.page(of: withoutTerm).contains("db1 was leader for"))
    }

    @Test func `an older version has the preset of a system`() throws {
        #expect(try self.history().subject.facts == [.terms, .majorityQuorum, .selfFencing])
        #expect(
            try self.history(replacing: #""version":10"#, with: #""version":7"#).subject == .system
        )
    }

    @Test(arguments: [
        ("majorityQuorum", "weightedQuorum"), (#""verb":"add""#, #""verb":"pop""#),
        (#""verb":"add""#, #""verb":"list""#),
    ])
    func `an unknown fact or a wrong verb is refused`(old: String, new: String) {
        #expect(throws: HistoryError.self) { try self.history(replacing: old, with: new) }
    }
}
