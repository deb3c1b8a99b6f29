import Basics
import EtcdAPI
import MVCC
import Testing

@Suite struct LongComparisonTests {
    private let keyspace = Keyspace(MemoryBackend())

    private func putAll(_ value: UInt8) throws {
        var response = WireWriter()
        for key in UInt8(1)...100 {
            try self.keyspace.put(
                PutRequest(key: [key], value: [value]),
                header: ResponseHeader(),
                into: &response
            )
        }
    }

    /// The store is at revision 101 when the transaction begins.
    @Test(arguments: [0, 50, 150] as [Int64])
    func `runs in steps, and sees no later write or compaction`(revision: Int64) throws {
        try self.putAll(1)
        var compare = Compare(result: .equal, target: .value, key: [0])
        (compare.rangeEnd, compare.targetUnion) = ([0], .value([1]))
        let range = RangeRequest(key: [0], rangeEnd: [0], revision: revision)
        let request = TxnRequest(
            compare: [compare],
            success: [RequestOp(request: .requestRange(range))]
        )
        let expected = Result { () throws(EtcdError) in
            var writer = WireWriter()
            try self.keyspace.txn(request, header: ResponseHeader(), into: &writer)
            return writer.bytes
        }

        let limit = RangeLimit(keys: 1_000, bytes: 10)
        var writer = WireWriter()
        let long = try self.keyspace.txn(
            reading: request,
            header: ResponseHeader(),
            limit: limit,
            into: &writer
        )
        var read = try #require(long)
        try self.putAll(2)
        try self.keyspace.compact(60)
        #expect(read.isTouched(byCompactionAt: 60))
        var compareSteps = 0
        let actual = Result { () throws(EtcdError) in
            while try !self.keyspace.readStep(&read, limit: limit, into: &writer) {
                if case .comparison = read { compareSteps += 1 }
            }
            return writer.bytes
        }
        #expect(actual == expected)
        #expect(compareSteps == 8)
    }
}
