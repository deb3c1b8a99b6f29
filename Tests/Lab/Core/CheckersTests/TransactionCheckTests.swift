import Checkers
import Histories
import Testing

/// Nested transactions, compacted reads and failed writes in the revision sweep.
@Suite struct TransactionCheckTests {
    private static func check(_ lines: String...) throws -> Verdict {
        let text = ([#"{"type":"header","version":3}"#] + lines + [""]).joined(separator: "\n")
        return RevisionSweep.check(try HistoryReader.read(Array(text.utf8))).verdict
    }

    private static func violation(_ verdict: Verdict) -> Violation? {
        if case .invalid(let violation) = verdict { violation } else { nil }
    }

    private static func invoke(_ id: Int, _ request: String) -> String {
        #"{"type":"invoke","id":\#(id),"time":\#(id * 10),"member":"n\#(id + 1)",\#(request)}"#
    }

    private static func ok(_ id: Int, revision: Int, _ response: String) -> String {
        #"{"type":"ok","id":\#(id),"time":\#(id * 10 + 5),"revision":\#(revision),\#(response)}"#
    }

    private static func found(_ key: String, _ value: String) -> String {
        #""results":[{"count":1,"kvs":[{"key":"\#(key)","value":"\#(value)","create":2,"mod":2,"version":1}]}]"#
    }

    /// Writes a, then b = yes if a existed before the transaction, and b = no otherwise.
    private static let nested = Self.invoke(
        0,
        #""ops":[{"op":"put","key":"a","value":"1"},{"op":"txn","if":[{"key":"a","target":"version","is":">","number":0}],"ops":[{"op":"put","key":"b","value":"yes"}],"else":[{"op":"put","key":"b","value":"no"}]}]"#
    )
    private static let readB = Self.invoke(1, #""ops":[{"op":"range","key":"b"}]"#)

    @Test(arguments: [false, true])
    func `a nested guard sees the state before the transaction`(held: Bool) throws {
        let verdict = try Self.check(
            Self.nested,
            Self.ok(0, revision: 2, #""nested":[\#(held)],"results":[{},{}]"#)
        )
        #expect(held ? Self.violation(verdict)?.kind == .wrongAnswer : verdict == .valid)
    }

    @Test(arguments: ["no", "yes"])
    func `an unanswered nested transaction can take only the selected branch`(value: String) throws
    {
        let verdict = try Self.check(
            Self.nested,
            Self.readB,
            Self.ok(1, revision: 2, Self.found("b", value))
        )
        #expect(value == "no" ? verdict == .valid : Self.violation(verdict) != nil)
    }

    @Test func `an unanswered nested transaction is atomic`() throws {
        let verdict = try Self.check(
            Self.nested,
            Self.invoke(1, #""ops":[{"op":"range","key":"a","end":"c"}]"#),
            Self.ok(1, revision: 2, Self.found("a", "1"))
        )
        #expect(Self.violation(verdict) != nil)
    }

    @Test func `a failed transaction that took effect is the witness`() throws {
        let verdict = try Self.check(
            Self.invoke(
                0,
                #""ops":[{"op":"put","key":"b","value":"x"},{"op":"range","key":"a","revision":9}]"#
            ),
            #"{"type":"fail","id":0,"time":5,"error":"compacted"}"#,
            Self.readB,
            Self.ok(1, revision: 2, Self.found("b", "x"))
        )
        let violation = try #require(Self.violation(verdict))
        #expect(violation.kind == .failedTookEffect && violation.witness == [0, 1])
        #expect(violation.detail.hasPrefix(#"Operation 0 failed through n1 with "compacted", but"#))
    }

    @Test(arguments: [1, 2])
    func `a read below an acknowledged compaction must fail`(revision: Int) throws {
        let verdict = try Self.check(
            Self.invoke(0, #""ops":[{"op":"put","key":"a","value":"1"}]"#),
            Self.ok(0, revision: 2, #""results":[{}]"#),
            Self.invoke(1, #""compact":2"#),
            Self.ok(1, revision: 2, #""results":[]"#),
            Self.invoke(2, #""ops":[{"op":"range","key":"b","revision":\#(revision)}]"#),
            Self.ok(2, revision: 2, #""results":[{}]"#)
        )
        #expect(revision == 2 ? verdict == .valid : Self.violation(verdict)?.witness == [1, 2])
    }
}
