import FoundationEssentials
package import LabEvents
import YAMLFiles
import Launchers
import Basics
package import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Glibc
import Platform

extension ResolvedCluster {
    /// Writes the initial data into the directories of a cluster that has never run.
    ///
    /// `willRestore` demands space for a second copy on every member. A failure leaves no data behind.
    ///
    /// - Returns: The inspection of the data, if that is a snapshot.
    @discardableResult
    package func seed(
        willRestore: Bool = false,
        progress: (String) -> Void
    ) async throws -> SnapshotEvent? {
        guard let data = self.data else { return nil }
        if let taken = self.localStorage.first(where: { (try? Files.list($0).isEmpty) == false }) {
            throw ControlError(
                "cannot start from \(data.text), because \(taken) is not empty",
                exitCode: 64
            )
        }
        let inspection = self.hasPrivateData ? try await self.inspect(data.argument) : nil
        if let alarms = inspection?.alarms, !alarms.isEmpty {
            progress(
                "note: the snapshot has the alarm \(alarms), which the lab disarms in its copy"
            )
        }
        try Files.makeDirectories(self.stateDirectory)
        try self.requireSpace(
            data.bytes * (self.members.count * (willRestore ? 2 : 1) + 1),
            for: data.text
        )
        if self.hasPrivateData, self.users != nil {
            progress(
                "note: the cluster runs with authentication, as users or \(InitialData.passwordVariable) demands"
            )
        }
        do { try await self.load(data, progress: progress) } catch {
            await Task {
                for directory in self.members.flatMap(self.storeDirectories(of:)) {
                    _ = try? await directory.delete(on: LocalFiles())
                }
            }.value
            throw error
        }
        return inspection
    }

    /// Throws if the snapshot is unusable, or exceeds the quota even without its free space.
    private func inspect(_ snapshot: String) async throws -> SnapshotEvent {
        let output = try await Self.usingSnapshot { try await Ternctl.inspect(snapshot) }
        if let obstacle = try await self.v2Obstacle(inspect: { output }) {
            throw ControlError(obstacle, exitCode: 64)
        }
        let inspection = try JSONDecoder().decode(SnapshotEvent.self, from: Data(output.utf8))
        if let problem = self.quotaProblem(ofDataBytes: Int(inspection.sizeInUse)) {
            throw ControlError(problem, exitCode: 64)
        }
        return inspection
    }

    private static func usingSnapshot<Result>(
        _ body: () async throws -> Result
    ) async throws -> Result {
        do { return try await body() } catch let error as ClustersError {
            throw ControlError(
                "cannot start from the snapshot: \(error.reason.trimmingPrefix("Error: "))",
                exitCode: 64
            )
        }
    }

    private func load(_ data: InitialData, progress: (String) -> Void) async throws {
        let scratch = "\(self.stateDirectory)/tern-generated-\(UInt64.random(in: .min ... .max))"
        let leftovers = Leftovers([scratch], haveUniqueNames: true)
        defer { leftovers.delete() }
        var snapshot = data.argument
        if case .generated(let bytes) = data {
            progress("generating \(Quantity.text(ofBytes: bytes)) of objects")
            snapshot = try await self.generate(bytes, in: scratch)
        }
        for member in self.members {
            try Task.checkCancellation()
            progress("loading \(data.text) into \(member.name)")
            try await Self.usingSnapshot {
                try await Ternctl.restore(
                    [snapshot, "--initial-cluster-token", self.token, "--disarm-alarms"],
                    as: member,
                    of: self,
                    into: self.storage(of: member)
                )
            }
            for path in self.storage(of: member) where chmod(path, 0o700) != 0 {
                throw PlatformError("restricting", path)
            }
        }
    }

    /// Throws unless the file system of the state directory has so many bytes free.
    func requireSpace(_ bytes: Int, for purpose: String) throws {
        var status = statvfs()
        guard statvfs(self.stateDirectory, &status) == 0,
            case let free = Int(status.f_bavail * status.f_frsize), free < bytes
        else { return }
        throw ControlError(
            "\(purpose) needs \(Quantity.text(ofBytes: bytes)) in \(self.stateDirectory), but only \(Quantity.text(ofBytes: free)) is free"
        )
    }

    /// Fills a store with objects of this total size, and returns the path of its snapshot.
    private func generate(_ bytes: Int, in directory: String) async throws -> String {
        try Files.makeDirectories(directory)
        defer { try? Files.remove("\(directory)/store") }
        let store = StandaloneStore(
            member: self.members[0],
            cluster: self,
            arguments: [
                "--data-dir=\(directory)/store", "--quota-backend-bytes=-1",
            ]
        )
        return try await store.run { client, _ in
            var objects = GeneratedObjects()
            while objects.bytes < bytes {
                _ = try await client.txn(
                    TxnRequest(
                        success: (0..<100).map { _ in
                            RequestOp(request: .requestPut(objects.next()))
                        }
                    )
                )
            }
            try await client.saveSnapshot(
                to: "\(directory)/snapshot.db",
                within: ClusterAdmin.transferLimit + self.extraTime
            )
            return "\(directory)/snapshot.db"
        }
    }
}

/// Keys and sizes like those of Kubernetes' objects, under a prefix that no apiserver reads.
private struct GeneratedObjects {
    private static let kinds = [
        ("pods", 6_000), ("events", 700), ("configmaps", 2_500), ("secrets", 3_500),
        ("replicasets", 3_000), ("leases", 500),
    ]

    private var random = SeededRandom(seed: 0)
    private let noise = Entropy.bytes(256).flatMap { _ in Entropy.bytes(256) }
    private var count = 0
    /// The size of the objects so far, with about that of their keys and revisions.
    private(set) var bytes = 0

    mutating func next() -> PutRequest {
        self.count += 1
        let (kind, usual) = Self.kinds[self.random.below(Self.kinds.count)]
        let size = usual / 2 + self.random.below(usual)
        self.bytes += size + 100
        let start = self.random.below(self.noise.count - size)
        return PutRequest(
            key: Array(
                "/generated/\(kind)/namespace-\(self.random.below(100))/object-\(self.count)".utf8
            ),
            value: Array(self.noise[start..<start + size])
        )
    }
}
