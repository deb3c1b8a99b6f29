import Basics
import EtcdAPI
import MVCC
import Testing

/// Rows that a disk changed, below the place where their pages show it.
@Suite struct `A damaged row` {
    private static let revision = RevisionKey.encode(Revision(5))

    private static let rows: [(bucket: Bucket, key: [UInt8], value: [UInt8], says: String)] = [
        (.key, [1, 2, 3], [], "a key of 3 bytes is no revision"),
        (.key, Self.revision, [0xFF], "the row of revision 5 is no KeyValue"),
        (
            .key, Self.revision,
            KeyValue(key: [1], createRevision: 4, modRevision: 4, version: 1).encode(),
            "the row of revision 5 says it is of 4"
        ),
        (
            .key, Self.revision,
            KeyValue(key: [1], createRevision: 9, modRevision: 5, version: 1).encode(),
            "says it is version 1 of a key created by 9"
        ),
        (.lease, [1], [0xFF], "the row of a lease is no Lease"),
        (.meta, Array("finishedCompactRev".utf8), [1], "the progress of a compaction"),
    ]

    @Test(arguments: Self.rows.indices)
    func `keeps a keyspace from being opened, in a sentence`(index: Int) throws {
        let (bucket, key, value, says) = Self.rows[index]
        var store = MemoryBackend()
        store.put(bucket, key.span, value.span)
        let fault = #expect(throws: RowFault.self) { _ = try Keyspace(checking: store) }
        #expect(fault?.description.contains(says) == true, "\(String(describing: fault))")
    }
}
