import ClusterModel
import Clusters
import Testing

@Suite struct FlagTranslationTests {
    @Test(arguments: [
        ("3.4.23", "compaction-batch-limit", "--experimental-compaction-batch-limit=1"),
        ("3.5.16", "experimental-initial-corrupt-check", "--experimental-initial-corrupt-check=1"),
        ("3.5.16", "snapshot-count", "--snapshot-count=1"),
        ("3.6.14", "experimental-memory-mlock", "--experimental-memory-mlock=1"),
        ("3.7.1", "experimental-compaction-batch-limit", "--compaction-batch-limit=1"),
        ("3.7.1", "experimental-initial-corrupt-check", "--feature-gates=InitialCorruptCheck=1"),
        ("3.7.1", "experimental-unknown", "--experimental-unknown=1"),
    ])
    func `a flag gets the name of its etcd release`(version: String, name: String, argument: String)
    {
        var store = MemberStore(kind: .etcd, binary: "/store", version: version)
        #expect(store.translated(ServerFlag(name, "1")).argument == argument)
        store.kind = .tern
        #expect(store.translated(ServerFlag(name, "1")).name == name)
    }
}
