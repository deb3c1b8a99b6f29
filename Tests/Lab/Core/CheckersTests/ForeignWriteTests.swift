import CheckerSupport
import Checkers
import Histories
import Testing

@Suite struct ForeignWriteTests {
    /// A history of format 4: a put, one of unknown outcome that only a version shows, and a watch
    /// that another client's compaction cancels.
    private static let sample = """
        {"type":"header","version":4,"foreignWrites":"yes","prefix":"/tern/5f3a/"}
        {"type":"invoke","id":0,"process":0,"time":10,"ops":[{"op":"put","key":"a","value":"1"}]}
        {"type":"ok","id":0,"time":20,"revision":7000000100,"results":[{}]}
        {"type":"invoke","id":1,"process":1,"time":30,"ops":[{"op":"put","key":"a","value":"2"}]}
        {"type":"invoke","id":2,"process":0,"time":40,"ops":[{"op":"put","key":"a","value":"3"}]}
        {"type":"ok","id":2,"time":50,"revision":7000000500,"results":[{}]}
        {"type":"invoke","id":3,"process":0,"time":60,"ops":[{"op":"range","key":"a"}]}
        {"type":"ok","id":3,"time":70,"revision":7000000900,"results":[{"count":1,"kvs":[\
        {"key":"a","value":"3","create":7000000100,"mod":7000000500,"version":3}]}]}
        {"type":"watching","process":0,"watch":0,"time":80,"key":"a","start":7000000100}
        {"type":"watch","process":0,"watch":0,"time":90,"cancelled":true,"compact":7000000800}

        """

    private func check(_ text: String) throws -> (sweep: SweepReport, watch: Verdict?) {
        let history = try HistoryReader.read(Array(text.utf8))
        let result = CheckerResults(of: history)
        return (result.sweep, result.outcomes[.watch]?.verdict)
    }

    @Test func `foreign revisions and compactions are accepted in format 4 only`() throws {
        let (sweep, watch) = try self.check(Self.sample)
        #expect(sweep.verdict == .valid && watch == .valid)
        #expect(sweep.highestRevision == 7_000_000_900 && sweep.gaps == 1)
        let older = try self.check(Self.sample.replacing(#""version":4"#, with: #""version":3"#))
        #expect(older.sweep.verdict != .valid && older.watch != .valid)
        var writer = HistoryWriter()
        writer.write(try HistoryReader.read(Array(Self.sample.utf8)))
        #expect(try HistoryReader.read(writer.buffer).hasForeignWrites)
    }

    @Test(arguments: [
        (#""revision":7000000900"#, #""revision":7000000499"#, "returned an older revision"),
        (
            #""3","create":7000000100,"mod":7000000500,"version":3"#,
            #""1","create":7000000100,"mod":7000000100,"version":1"#,
            "at revision 7000000900, but operation 2 wrote that key at revision 7000000500."
        ),
        (#""version":3}"#, #""version":1}"#, "2 writes of that key were acknowledged"),
        (
            #""version":3}"#, #""version":4}"#,
            "(mod revision 7000000500, create revision 7000000100"
        ),
    ])
    func `a violation is explained with real revisions`(
        old: String,
        new: String,
        detail: String
    ) throws {
        let verdict = try self.check(Self.sample.replacing(old, with: new)).sweep.verdict
        guard case .invalid(let violation) = verdict else {
            Issue.record("\(verdict)")
            return
        }
        #expect(violation.detail.contains(detail), "\(violation.detail)")
    }

    @Test(arguments: UInt64(1)...3)
    func `a long history is decided, with and without a lost write`(seed: UInt64) throws {
        var shape = BigHistory.Shape(operations: 2_000, keys: 8, unknown: 0.02)
        (shape.clients, shape.deletes) = (6, 0.03)
        var history = BigHistory.drawn(shape, seed: seed).amongForeignWrites(seed: seed)
        #expect(RevisionSweep.check(history).verdict == .valid)
        let last = try #require(history.keyValues.indices.last)
        let new = history.keyValues[last]
        history.keyValues[last] = try #require(
            history.keyValues.first { $0.key == new.key && $0.modRevision < new.modRevision }
        )
        guard case .invalid(let violation) = RevisionSweep.check(history).verdict else {
            Issue.record("the lost write was not found")
            return
        }
        #expect(violation.kind == .lostWrite)
    }
}
