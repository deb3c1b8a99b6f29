package import ClusterModel
import Clusters
import FoundationEssentials

extension ResolvedCluster {
    /// Why a member would not start on the API v2 data of a snapshot; nil if all would.
    ///
    /// `inspect` returns the output of `Ternctl.inspect`, and is called only if the answer depends on it.
    package func v2Obstacle(inspect: () async throws -> String) async throws -> String? {
        let versions = self.members.map(self.store(of:)).filter { $0.kind.has(.etcdRelease) }
            .compactMap { MinorVersion($0.version) }
        guard let version = versions.first(where: { $0.minor >= 6 }) else { return nil }
        guard try Ternctl.showsV2Data(await inspect()) else { return nil }
        return
            "the backup has API v2 keys, users or roles, with which etcd \(version) does not start;"
            + " restore it on ternd, and delete those before you take another"
    }
}

extension Ternctl {
    /// Reads the output of `inspect`.
    static func showsV2Data(_ output: String) throws -> Bool {
        struct Inspection: Decodable { var v2Size: Int? }
        return try JSONDecoder().decode(Inspection.self, from: Data(output.utf8)).v2Size ?? 0 > 0
    }
}
