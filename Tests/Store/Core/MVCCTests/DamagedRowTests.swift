import Basics
import EtcdAPI
import MVCC
import Testing

/// Rows that a disk changed, below the place where their pages show it.
@Suite struct `A damaged row` {
    private static let revision = RevisionKey.encode(Revision(5))

    private static let rows: [(bucket: Bucket, key: [UInt8], value: [UInt8], says: String)] = [
        (.key, [1, 2, 3], [], "a key of 3 bytes is not a valid revision"),
        (.key, Self.revision, [0xFF], "the record of revision 5 is not a valid KeyValue"),
        (
            .key, Self.revision,
            KeyValue(key: [1], createRevision: 4, modRevision: 4, version: 1).encode(),
            "the record of revision 5 has modification revision 4"
        ),
        (
            .key, Self.revision,
            KeyValue(key: [1], createRevision: 9, modRevision: 5, version: 1).encode(),
            "has inconsistent version 1 and creation revision 9"
        ),
        (.lease, [1], [0xFF], "a lease record is invalid"),
        (.meta, Array("finishedCompactRev".utf8), [1], "the compaction progress"),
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
