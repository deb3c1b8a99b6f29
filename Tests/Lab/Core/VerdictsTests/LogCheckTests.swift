import Histories
import LabEvents
import Testing
import Verdicts

/// A stored history of version 12, with patterns and texts for the logs.
@Suite struct LogCheckTests {
    private static let sample = """
        {"type":"header","version":12,"expected":"forbiddenPatterns=panic|bad%20.*%20sum requiredLogs=became%20leader requiredPatterns=term%20[0-9]+ operations=1"}
        {"type":"event","time":5,"event":"logMatch","member":"n1","text":"became leader","line":"n1 became leader"}
        {"type":"event","time":10,"event":"phase","name":"load"}
        {"type":"invoke","id":0,"process":0,"time":20,"member":"n1","f":"write","ops":[{"op":"put","key":"a","value":"1"}]}
        {"type":"ok","id":0,"time":30,"revision":2,"term":2,"results":[{}]}
        {"type":"event","time":40,"event":"logMatch","member":"n2","text":"became leader","line":"n2 became leader"}
        {"type":"event","time":50,"event":"logMatch","member":"n2","text":"term [0-9]+","pattern":"yes","line":"term 3"}
        {"type":"event","time":60,"event":"logSkip","member":"n1","text":"term [0-9]+","cause":"longLine"}
        {"type":"event","time":65,"event":"phase","name":"final"}
        {"type":"event","time":70,"event":"logSearch","lines":9}
        {"type":"event","time":70,"event":"end"}

        """

    private func statuses(of text: String) throws -> [RunStatus?] {
        let history = try HistoryReader.read(Array(text.utf8))
        let expectations = try #require(Expectations.recorded(in: history)).expectations
        let results = RunEvaluation(of: history, against: expectations).results
        return [CheckName.forbiddenLogs, .requiredLogs].map { name in
            results.first { $0.name == name }?.status
        }
    }

    @Test func `is written again byte for byte`() throws {
        var history = try HistoryReader.read(Array(Self.sample.utf8))
        history.header = [try #require(Expectations.recorded(in: history)).expectations.field]
        var writer = HistoryWriter()
        writer.write(history)
        #expect(String(decoding: writer.buffer, as: UTF8.self) == Self.sample)
    }

    @Test func `meets its expectations`() throws {
        #expect(try self.statuses(of: Self.sample) == [.holds, .holds])
    }

    @Test func `a required line from before the load does not count`() throws {
        let text = Self.sample.replacing(#""time":40"#, with: #""time":9"#)
        #expect(try self.statuses(of: text) == [.holds, .inconclusive])
    }

    @Test func `a required line from the shutdown does not count`() throws {
        let text = Self.sample.replacing(#""time":50"#, with: #""time":66"#)
        #expect(try self.statuses(of: text) == [.holds, .inconclusive])
    }

    @Test func `a forbidden line from before the load counts`() throws {
        let text = Self.sample.replacing(
            #""n1","text":"became leader""#,
            with: #""n1","text":"panic|bad .* sum","pattern":"yes""#
        )
        #expect(try self.statuses(of: text) == [.violated, .holds])
    }

    @Test func `a forbidden pattern that skipped a line is undecided`() throws {
        let text = Self.sample.replacing(
            #"term [0-9]+","cause"#,
            with: #"panic|bad .* sum","cause"#
        )
        #expect(try self.statuses(of: text) == [.inconclusive, .holds])
    }

    @Test func `a text of version 11 is literal, whatever it looks like`() throws {
        let text = """
            {"type":"header","version":11,"expected":"forbiddenLogs=a|b.*"}
            {"type":"event","time":5,"event":"logMatch","member":"n1","text":"a|b.*","line":"a|b.*"}
            {"type":"event","time":5,"event":"end"}
            """
        #expect(try self.statuses(of: text) == [.violated, nil])
    }
}
