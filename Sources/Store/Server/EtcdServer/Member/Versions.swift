import Basics
import EtcdClient
import HTTP
import ReplicaCore
import V2

/// The body of `/version`.
struct VersionAnswer {
    /// The version of the server, such as 3.6.14.
    var server: String
    var cluster: String
    /// The version of the stored form; told from 3.6 on.
    var storage: String?

    init(server: String, cluster: String, storage: String?) {
        self.server = server
        self.cluster = cluster
        self.storage = storage
    }

    /// Reads what another member says; nil when it names no server version.
    init?(parsing body: [UInt8]) {
        var said: [String: String] = [:]
        var reader = JSONReader(body)
        try? reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            guard try reader.kind() == .string else { return try reader.skip() }
            said[name] = try reader.string()
        }
        guard let server = said["etcdserver"] else { return nil }
        self.server = server
        self.cluster = said["etcdcluster"] ?? "not_decided"
        self.storage = said["storage"]
    }

    /// The body as etcd writes it.
    var json: [UInt8] {
        var writer = JSONWriter()
        writer.object { writer in
            writer.member("etcdserver", self.server)
            writer.member("etcdcluster", self.cluster)
            if let storage = self.storage { writer.member("storage", storage) }
        }
        return writer.bytes
    }
}

extension V2Ability {
    /// By which a `ternd` with the v2 API tells its peers so; its version is one of etcd's.
    fileprivate static let header = (name: "X-Tern-V2", value: "1")

    /// Reads a peer's answer to `/version`.
    ///
    /// Go's server dates every answer, and `ternd` none.
    init(_ versions: VersionAnswer, _ response: HTTPResponse) {
        if response.header(Self.header.name) != nil {
            self = .same
        } else if response.header("Date") != nil, let version = ClusterVersion(versions.server) {
            self = .etcd(version)
        } else {
            self = .passesOver
        }
    }
}

extension Member {
    var versionsForClients: HTTPResponse {
        var response = HTTPResponse.json(self.versions.json)
        let value = V2BackupHeader.value(hasData: !self.core.v2Store.isUntouched)
        response.headers = [(V2BackupHeader.name, value)]
        return response
    }

    var versionsForPeers: HTTPResponse {
        var response = HTTPResponse.json(self.versions.json)
        response.headers = [V2Ability.header, Self.snapshotHeader]
        return response
    }

    var versions: VersionAnswer {
        VersionAnswer(
            server: self.configuration.compatibility.serverVersion,
            cluster: self.core.cluster.version?.description ?? "not_decided",
            storage: self.core.storageVersion?.description
        )
    }
}
