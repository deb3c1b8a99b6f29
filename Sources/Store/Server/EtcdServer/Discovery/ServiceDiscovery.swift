import Basics
import DataDirectories
import ReplicaCore
import StoreBasics

/// The keys in another cluster under which the members of a new one register.
///
/// What may pass is thrown as `RegistryOutage`; everything else ends the start.
protocol Registry: Sendable {
    /// Where whoever plans the cluster puts the number of its members.
    var sizeKey: String { get }
    func size() async throws -> String?
    /// Who is registered, in any order, and how far the other cluster was then.
    func members() async throws -> (members: [Registration], revision: UInt64)
    func register(_ id: String, as entry: String, isKnown: Bool) async throws
    /// Returns when the members may have changed.
    func wait(after revision: UInt64) async throws
    func close() async
}

struct Registration {
    /// The member's id, in hexadecimal.
    var id = ""
    /// `name=url,name=url`.
    var entry = ""
    var created: UInt64 = 0
}

struct RegistryOutage: Error {
    let reason: String
}

/// The initial cluster as its members register it in another one: the first to do so are the cluster.
///
/// Who is registered keeps its place, so that every step can be repeated, after a failure and after a
/// restart.
struct ServiceDiscovery: Sendable {
    let registry: any Registry
    let token: String
    /// This member alone.
    let own: InitialCluster
    let logger: Logger

    /// Registers, and waits for the others and for the service as long as it takes.
    func cluster() async throws -> InitialCluster {
        var pause = Duration.seconds(1)
        while true {
            do {
                let cluster = try await self.attempt()
                await self.registry.close()
                return cluster
            } catch let outage as RegistryOutage {
                self.logger.warn(
                    "retry connecting to discovery service",
                    .text("error", outage.reason)
                )
                try await Task.sleep(for: pause)
                pause = min(pause * 2, .seconds(16))
            } catch {
                await self.registry.close()
                throw ProgramError("discovery: \(error)")
            }
        }
    }

    private func attempt() async throws -> InitialCluster {
        let urls = self.own.unidentified[0].peerURLs
        let id = String(Identity.foundingMember(peerURLs: urls, token: self.token), radix: 16)
        var hasRegistered = false
        while true {
            let size = try await self.size()
            let (members, revision) = try await self.registry.members()
            let first = members.sorted { $0.created < $1.created }.prefix(size)
            let known = first.first { $0.id == id }
            guard known != nil || first.count < size else {
                throw ProgramError(
                    "cluster is full (size \(size) at \(self.registry.sizeKey)); join it "
                        + "with member add and --initial-cluster-state existing, or use another "
                        + "token"
                )
            }
            guard known?.entry == self.own.text else {
                if hasRegistered {
                    throw RegistryOutage(reason: "this member's registration is missing")
                }
                try await self.registry.register(id, as: self.own.text, isKnown: known != nil)
                hasRegistered = true
                continue
            }
            if first.count == size { return try self.cluster(of: first.map(\.entry)) }
            self.logger.info(
                "waiting for peers from discovery service",
                .number("clusterSize", size),
                .number("found-peers", first.count)
            )
            try await self.registry.wait(after: revision)
            // A service that does not let anybody wait is not asked without a break.
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    private func size() async throws -> Int {
        let written = try await self.registry.size()
        guard let size = written.flatMap({ Int($0) }), size > 0 else {
            throw ProgramError(
                "size key \(written == nil ? "not found" : "is bad"); write the number of "
                    + "members to \(self.registry.sizeKey)"
            )
        }
        return size
    }

    private func cluster(of entries: [String]) throws -> InitialCluster {
        let text = entries.joined(separator: ",")
        guard let cluster = try? InitialCluster(parsing: text) else {
            throw ProgramError("invalid peer URL among \(GoValue.quoted(text))")
        }
        guard cluster.members.count == entries.count, !cluster.hasDuplicateURLs,
            cluster.members.contains(self.own.members[0])
        else {
            throw ProgramError(
                "the members \(GoValue.quoted(text)) share a name or a URL; make them "
                    + "unique, and use another token"
            )
        }
        return cluster
    }
}
