import Checkers
import Foundation
import Histories
import LabEvents
import Testing
import Verdicts

/// A stored history of version 11, in which a member exits as declared.
@Suite struct HistoryEndTests {
    private let text: String

    init() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "declared-exits.jsonl")
        self.text = try String(contentsOf: file, encoding: .utf8)
    }

    private func read(_ text: some StringProtocol) throws -> History {
        try HistoryReader.read(Array(text.utf8))
    }

    private func isIncomplete(_ text: some StringProtocol) throws -> Bool {
        RunEvaluation(of: try self.read(text), against: .undeclared).undecided.map(\.reason)
            .contains(.incompleteHistory)
    }

    @Test func `is written again with only a new version`() throws {
        var writer = HistoryWriter()
        writer.write(try self.read(self.text))
        let written = String(decoding: writer.buffer, as: UTF8.self)
        #expect(written == self.text.replacing(#""version":11"#, with: #""version":12"#))
    }

    @Test func `its exits have their facts as values`() throws {
        let events = try self.read(self.text).events(of: MemberStateEvent.self).map(\.event)
        #expect(events[0].exitStatus == 3 && events[0].sender == .container)
        #expect(events.map(\.isAtStartLimit) == [false, true])
    }

    @Test(arguments: [("3:stopped", 0), ("none", 1)])
    func `its header decides on the exit`(exits: String, violations: Int) throws {
        let history = try self.read(self.text.replacing("3:stopped", with: exits))
        #expect(
            RunEvaluation(of: history, against: .undeclared).outcome.violations.count == violations
        )
    }

    @Test func `is incomplete wherever it is cut off`() throws {
        #expect(try !self.isIncomplete(self.text))
        for length in self.text.prefix(while: { $0 != "\n" }).count..<self.text.count - 1 {
            #expect(try self.isIncomplete(self.text.prefix(length)), "\(length)")
        }
    }

    @Test func `lacks nothing while it grows`() throws {
        var reader = HistoryReader()
        try reader.feed(Array(self.text.dropLast(10).utf8))
        #expect(!reader.history.lacksEnd && !reader.history.isTruncated)
    }

    @Test func `an older version needs no end, but a whole last line`() throws {
        let lines = self.text.replacing(#""version":11"#, with: #""version":10"#).split(
            separator: "\n"
        )
        let older = lines.dropLast().joined(separator: "\n")
        #expect(try !self.isIncomplete(older))
        #expect(try self.isIncomplete(older.dropLast(10)))
    }

    @Test func `an older version has the start limit and a traceback only as text`() throws {
        let history = try self.read(
            #"""
            {"type":"header","version":10}
            {"type":"event","time":1,"event":"member","member":"a","state":"failed","detail":"start limit reached"}
            {"type":"event","time":1,"event":"crash","member":"a","status":"1","log":"  File \"a.py\"\nOSError: x"}
            {"type":"event","time":2,"event":"crash","member":"a","status":"1","panic":"yes","log":"412 Precondition failed"}
            """#
        )
        #expect(history.events(of: MemberStateEvent.self).map(\.event.isAtStartLimit) == [true])
        #expect(history.events(of: MemberCrash.self).map(\.event.isPanic) == [true, false])
    }

    @Test func `an older version keeps only the marks that a process's last words support`() throws
    {
        let history = try self.read(
            #"""
            {"type":"header","version":10}
            {"type":"event","time":1,"event":"crash","member":"a","status":1,"machineError":"out of memory","log":"out of memory\n  File \"a.py\"\nOSError: x"}
            {"type":"event","time":2,"event":"crash","member":"a","status":1,"starting":"yes","machineError":"out of memory","log":"out of memory\nbye"}
            {"type":"event","time":3,"event":"crash","member":"a","signal":9,"panic":"yes","log":"panic: recovered\nserving"}
            {"type":"event","time":4,"event":"crash","member":"a","status":1,"panic":"yes","log":"fatal error: lost the quorum"}
            """#
        )
        let crashes = history.events(of: MemberCrash.self).map(\.event)
        #expect(crashes.map(\.machineError) == [nil, "out of memory", nil, nil])
        #expect(crashes.map(\.isPanic) == [true, false, false, false])
    }
}
