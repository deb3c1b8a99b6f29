import ClusterModel
import Clusters
import Launchers
import Platform
import TestSupport
import Testing

@Suite struct RecordChoiceTests {
    private let first: ClusterRecord

    init() throws { self.first = try Self.sample(format: 1) }

    private static func sample(format: Int) throws -> ClusterRecord {
        let folder = "\(BuiltTool.repository())/Tests/Lab/Runner/LaunchersTests/Samples"
        let path = "\(folder)/record-\(format).json"
        let content = try Files.read(path, bytesMax: Files.smallFileBytesMax)
        return try #require(try ClusterRecord(content: content, on: "host1"))
    }

    private func record(after previous: ClusterRecord?, by writer: String) -> ClusterRecord {
        ClusterRecord(self.first.cluster, hasServed: true, after: previous, by: writer)
    }

    @Test func `a stored record of format 1 opens whole`() {
        #expect(self.first.number == 1)
        #expect(self.first.cluster.members.map(\.host) == ["host1", "host2", "host3"])
        #expect(self.first.cluster.keepsRecord)
    }

    @Test func `a stored record of format 2 opens whole`() throws {
        let record = try Self.sample(format: 2)
        #expect(record.id == "14f2cfdf05b8e5af" && record.number == 3 && record.hasServed)
        #expect(record.restoredRevision == 1_000_000_002)
        #expect(record.cluster.members.map(\.name) == ["n1", "n2", "n3"])
    }

    @Test func `a record keeps the former cluster only while its flags differ`() {
        func former(of cluster: ResolvedCluster) -> ResolvedCluster? {
            ClusterRecord(cluster, hasServed: true, former: self.first.cluster, after: nil, by: "a")
                .former
        }
        var changed = self.first.cluster
        #expect(former(of: changed) == nil)
        changed.members[0].extraFlags.append(ServerFlag("snapshot-count", "7"))
        #expect(
            former(of: changed)?.members[0].extraFlags == self.first.cluster.members[0].extraFlags
        )
        changed.binary += "-other"
        #expect(former(of: changed) == nil)
    }

    @Test func `the highest number wins, even on one host or only in the cache`() {
        let second = self.record(after: self.first, by: "a")
        #expect(
            ClusterRecord.newest(on: [self.first, second, self.first], cached: self.first) == second
        )
        #expect(ClusterRecord.newest(on: [self.first, self.first], cached: second) == second)
        #expect(ClusterRecord.newest(on: [], cached: nil) == nil)
    }

    @Test func `of two records with one number, that of more hosts wins`() {
        let (one, other) = (
            self.record(after: self.first, by: "a"), self.record(after: self.first, by: "b")
        )
        #expect(ClusterRecord.newest(on: [one, other, other], cached: one) == other)
        #expect(ClusterRecord.newest(on: [one, one, other], cached: other) == one)
    }

    @Test func `a new installation wins over the higher numbers of a deleted one`() {
        let old = self.record(after: self.first, by: "a")
        let new = self.record(after: nil, by: "b")
        #expect(ClusterRecord.newest(on: [new], cached: old) == new)
        #expect(ClusterRecord.newest(on: [old, new, new], cached: old) == new)
    }

    @Test func `a cluster on other hosts is no later installation`() {
        var elsewhere = self.first.cluster
        for index in elsewhere.members.indices { elsewhere.members[index].host += "-staging" }
        func record(after previous: ClusterRecord?) -> ClusterRecord {
            ClusterRecord(elsewhere, hasServed: true, after: previous, by: "b")
        }
        #expect(record(after: nil).isOfOtherCluster(than: self.first))
        #expect(!record(after: self.first).isOfOtherCluster(than: self.first))
        #expect(!self.record(after: nil, by: "b").isOfOtherCluster(than: self.first))
    }

    @Test func `a damaged record counts as missing, and a later format is refused`() throws {
        #expect(try ClusterRecord(content: Array(#"{"format": 1, "clu"#.utf8), on: "host1") == nil)
        #expect(throws: ClustersError.self) {
            try ClusterRecord(content: Array(#"{"format": 3}"#.utf8), on: "host1")
        }
    }
}
