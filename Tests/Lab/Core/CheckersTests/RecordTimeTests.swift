import Checkers
import Histories
import Testing

@Suite struct RecordTimeTests {
    private typealias Call = (function: String, value: Int, call: Int, completion: Int)

    /// Each operation has its own process, and its two records follow each other.
    private func text(_ calls: [Call], fields: String = "", unit: String = "") -> [UInt8] {
        let lines = calls.enumerated().flatMap { process, call in
            [("invoke", call.call), ("ok", call.completion)].map { type, time in
                let isRead = ["read", "get"].contains(call.function)
                let value = isRead && type == "invoke" ? "nil" : "\(call.value)"
                return
                    "{:process \(process), :type :\(type), :f :\(call.function), :value \(value), :time \(time)\(unit) \(fields)}\n"
            }
        }
        return Array(lines.joined().utf8)
    }

    private func verdict(_ calls: [Call], unit: String = "") throws -> String {
        try JepsenReader.read(self.text(calls, unit: unit)).importedVerdict().text
    }

    @Test(arguments: ["", ".25"])
    func `a read that is stale by the times is not valid`(_ unit: String) throws {
        let calls: [Call] = [("write", 1, 10, 11), ("read", 1, 90, 91), ("write", 2, 30, 31)]
        let text = try self.verdict(calls, unit: unit)
        #expect(text.hasPrefix("unknown") && text.contains("invalid in that of the times"))
    }

    @Test func `a read that overlaps a write by the times is not invalid`() throws {
        let text = try self.verdict([("write", 1, 1, 2), ("write", 2, 4, 5), ("read", 1, 3, 6)])
        #expect(text.hasPrefix("unknown") && text.contains(" valid in that of the times"))
    }

    @Test func `the times of a history of Porcupine count too`() throws {
        let calls: [Call] = [("put", 1, 10, 11), ("get", 1, 90, 91), ("put", 2, 30, 31)]
        let history = try PorcupineReader.read(self.text(calls, fields: #":key "k""#))
        #expect(try history.importedVerdict().text.hasPrefix("unknown"))
    }

    @Test(arguments: [(2, "valid"), (3, "invalid")])
    func `a verdict that both clocks give stands, with a warning`(
        _ value: Int,
        _ verdict: String
    ) throws {
        let text = try self.verdict([("write", 1, 3, 4), ("write", 2, 2, 6), ("read", value, 5, 7)])
        #expect(text.hasPrefix(verdict) && text.contains("warning: The times"))
    }

    @Test func `a rare inversion that changes nothing gets no word`() throws {
        var calls: [Call] = (1...50).map { ("write", $0, 10 * $0, 10 * $0 + 5) }
        calls[20].call -= 6
        let text = try self.verdict(calls)
        #expect(text.hasPrefix("valid") && !text.contains("time"))
    }

    @Test func `operations that touch at one time are concurrent`() throws {
        let text = try self.verdict([
            ("write", 1, 1, 2), ("write", 2, 4, 5), ("read", 1, 5, 6), ("write", 1, 0, 0),
        ])
        #expect(text.hasPrefix("unknown") && text.contains(" valid in that of the times"))
    }

    @Test func `the JSON counts a completion before its own invocation`() throws {
        let history = try JepsenReader.read(self.text([("write", 1, 5, 4)]))
        #expect(try history.importedVerdict().json.contains("time_contradictions"))
    }

    @Test func `dates count as times, in any zone`() throws {
        let dates = [
            10: "2024-02-29T23:00:00Z", 11: "2024-02-29T23:00:00.5Z",
            30: "2024-03-01T00:10:00+01:00", 31: "2024-03-01 00:11:00+0100",
            90: "2024-02-29T18:20:00-05:00", 91: "2024-03-01T00:00:00",
        ]
        let calls: [Call] = [("write", 1, 10, 11), ("read", 1, 90, 91), ("write", 2, 30, 31)]
        var text = String(decoding: self.text(calls), as: UTF8.self)
        for (time, date) in dates {
            text = text.replacing(":time \(time) ", with: ":time \"\(date)\" ")
        }
        let verdict = try JepsenReader.read(Array(text.utf8)).importedVerdict().text
        #expect(verdict.contains("invalid in that of the times"))
    }

    @Test func `an empty transaction does not shift the times of the others`() throws {
        let text = """
            {:process 0, :type :invoke, :f :txn, :value [], :time 1}
            {:process 0, :type :ok, :f :txn, :value [], :time 2}
            {:process 1, :type :invoke, :f :txn, :value [[:append 1 1]], :time 30}
            {:process 1, :type :ok, :f :txn, :value [[:append 1 1]], :time 31}
            {:process 2, :type :invoke, :f :txn, :value [[:r 1 nil]], :time 10}
            {:process 2, :type :ok, :f :txn, :value [[:r 1 [1]]], :time 11}
            """
        let sorted = try JepsenReader.read(Array(text.utf8)).sortedByRecordTimes
        #expect(sorted?.operations.map(\.process) == [2, 1])
    }
}
