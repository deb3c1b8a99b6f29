import Basics
import EtcdAPI
import Testing
import WorkloadMessages

@Suite struct NamespaceTests {
    private let namespace = Namespace(prefix: Array("p/".utf8), random: 8)

    private func refusal(of request: LoadRequest) -> Namespace.Refusal? {
        do {
            _ = try self.namespace.confined(request)
            return nil
        } catch {
            return error
        }
    }

    @Test func `a nested deletion of all keys ends at the prefix`() throws {
        func nested(_ key: [UInt8], _ end: [UInt8]) -> TxnRequest {
            let deletion = RequestOp(request: .requestDeleteRange(.init(key: key, rangeEnd: end)))
            var compare = Compare()
            (compare.key, compare.rangeEnd) = (key, end)
            let inner = TxnRequest(compare: [compare], success: [], failure: [deletion])
            return TxnRequest(
                compare: [],
                success: [RequestOp(request: .requestTxn(inner))],
                failure: []
            )
        }
        guard case .txn(let sent) = try self.namespace.confined(.txn(nested([0], [0]))) else {
            Issue.record("the request changed its kind")
            return
        }
        #expect(sent.encode() == nested(Array("p/\0".utf8), Array("p0".utf8)).encode())
    }

    @Test func `requests that could affect other clients are refused`() {
        #expect(self.refusal(of: .compact(CompactionRequest(revision: 5))) == .compaction)
        var (put, read) = (PutRequest(), RangeRequest())
        read.revision = 3
        let steps = [RequestOp(request: .requestPut(put)), RequestOp(request: .requestRange(read))]
        #expect(
            self.refusal(of: .txn(.init(compare: [], success: [], failure: steps)))
                == .writeWithPastRead
        )
        #expect(self.refusal(of: .txn(.init(compare: [], success: [steps[1]], failure: []))) == nil)
        put.lease = -7
        #expect(self.refusal(of: .put(put)) == .lease)
        #expect(throws: Namespace.Refusal.lease) {
            try self.namespace.confined(.revoke(.init(id: 0)))
        }
    }
}
