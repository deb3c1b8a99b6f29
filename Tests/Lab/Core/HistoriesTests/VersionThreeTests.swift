import Histories
import Testing

/// Format version 3: nested transactions, and lock and election requests.
@Suite struct VersionThreeTests {
    /// A stored sample, which every later version of the program must read.
    private static let sample = """
        {"type":"header","version":3}
        {"type":"invoke","id":0,"process":0,"time":10,"member":"n1","f":"nested","ops":[{"op":"put","key":"a","value":"1"},{"op":"txn","if":[{"key":"a","target":"version","is":">","number":0}],"ops":[{"op":"put","key":"b","value":"2"}],"else":[{"op":"txn","ops":[{"op":"delete","key":"c"}]},{"op":"range","key":"d"}]}],"else":[{"op":"range","key":"e"}]}
        {"type":"ok","id":0,"time":20,"revision":2,"term":2,"nested":[false,true],"results":[{},{},{}]}
        {"type":"invoke","id":1,"process":1,"time":30,"member":"n2","f":"campaign","lock":{"op":"campaign","name":"e","lease":10,"value":"1.1"}}
        {"type":"ok","id":1,"time":40,"revision":3,"term":2,"lock":{"key":"e/a","create":3}}
        {"type":"invoke","id":2,"process":1,"time":50,"member":"n2","f":"resign","lock":{"op":"resign","name":"e","lease":10,"key":"e/a","create":3}}
        {"type":"ok","id":2,"time":60,"revision":4,"term":2}

        """

    private static func read(replacing old: String, with new: String) throws -> History {
        try HistoryReader.read(Array(Self.sample.replacing(old, with: new).utf8))
    }

    @Test func `the sample is read and written back unchanged`() throws {
        let history = try HistoryReader.read(Array(Self.sample.utf8))
        let executed = history.steps[history.operations[0].success].map { step in
            switch step {
            case .put(let key, _, _, _): "put \(history.symbols.text(of: key))"
            case .delete(let key, _, _): "delete \(history.symbols.text(of: key))"
            case .range(let range): "range \(history.symbols.text(of: range.key))"
            }
        }
        #expect(executed == ["put a", "delete c", "range d"])
        #expect(history.lockCalls.map(\.action) == [.campaign, .resign])
        #expect(history.lockCalls[0].answer?.createRevision == 3)
        #expect(history.writtenRecords == Self.sample.records)
    }

    @Test(arguments: [
        ("[false,true]", "[false]", 3, "has nested outcomes that do not match operation 0"),
        ("[false,true]", "[true]", 3, "has 3 results for a branch of 2 steps"),
        (#""version":3"#, #""version":2"#, 2, "has a step without a key"),
        (
            #""op":"txn","ops""#, #""op":"range","key":"x","ops""#, 2,
            "has branches in a step whose op is not txn"
        ),
        (#""op":"resign""#, #""op":"steal""#, 6, "has an unknown lock operation"),
        (#"10,"key":"e/a""#, "10", 6, "has the lock operation resign without a key"),
    ])
    func `a malformed line is reported`(old: String, new: String, line: Int, what: String) {
        #expect(throws: HistoryError(line: line, what: what)) {
            try Self.read(replacing: old, with: new)
        }
    }
}
