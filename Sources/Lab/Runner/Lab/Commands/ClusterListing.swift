import Clusters
import Platform

package struct ClusterListing: Codable, Hashable, Sendable {
    package enum State: String, Codable, Sendable {
        /// Its supervisor answers.
        case up
        /// Its supervisor is there but does not answer.
        case silent
        /// Its supervisor was killed, or the machine restarted: tern down or tern up cleans up.
        case crashed
        /// It was taken down; its data is still there.
        case down
        /// Its units stay on their hosts; a supervisor attaches for each command.
        case installed
    }

    package var name: String
    package var state: State
    package var directory: String
    package var record: SupervisorRecord?
    /// What its supervisor says, when it answers.
    package var status: ClusterStatus?

    package static func of(_ name: String, at directory: ClusterDirectory) async -> ClusterListing {
        var listing = ClusterListing(name: name, state: .down, directory: directory.path)
        switch directory.supervision() {
        case .none:
            break
        case .stale(let record):
            listing.state = .crashed
            listing.record = record
        case .running(let record):
            listing.record = record
            listing.status = try? await directory.client.status()
            listing.state = listing.status == nil ? .silent : .up
        }
        if listing.status == nil, directory.isInstalled { listing.state = .installed }
        return listing
    }
}

extension ClusterDirectory {
    /// The cluster's name, as its directory is called in the catalog.
    package var name: String {
        self.path.split(separator: "/").last.map(String.init) ?? self.path
    }

    /// A client of the cluster's supervisor.
    ///
    /// An installed cluster gets one if it has none.
    package func runningClient() async throws -> ControlClient {
        if self.isInstalled, !self.isSupervised { try await self.attach() }
        switch self.supervision() {
        case .running:
            return self.client
        case .stale:
            throw ControlError(
                "the supervisor of \(self.name) was killed; run tern up \(self.name) to restart"
                    + " the cluster, or tern down \(self.name) to clean up"
            )
        case .none:
            throw ControlError(
                "cluster \(self.name) is down; start it with tern up \(self.name)",
                exitCode: 64
            )
        }
    }
}

extension ClusterDirectory {
    /// Whether the cluster's units stay on their hosts, with or without a supervisor.
    var isInstalled: Bool { (try? self.cluster())?.isInstalled == true }

    var isSupervised: Bool { if case .running = self.supervision() { true } else { false } }

    /// Starts a supervisor for installed units, and gives it a moment to observe the members.
    private func attach() async throws {
        if case .stale(let record) = self.supervision() { try self.cleanUpAfterDeath(of: record) }
        do {
            _ = try await SupervisorProcess.start(in: self, ownership: .detached)
        } catch {
            // Another command may have been faster.
            guard self.isSupervised else { throw error }
        }
        for _ in 0..<100 {
            let status = try await self.client.status()
            let isSeen = status.members.allSatisfy {
                !$0.process.state.hasProcess || $0.observation != nil
            }
            let claims = status.members.contains { $0.observation?.claimsToLead == true }
            if isSeen, !claims || !status.leader.isEmpty { return }
            try await Task.sleep(for: .milliseconds(20))
        }
    }
}

extension ClusterCatalog {
    /// What `tern down` means: to end nothing is no error, so that it may be done again.
    package func meantByDown(
        _ name: String?,
        all: Bool = false,
        deletesData: Bool
    ) throws -> [ClusterDirectory] {
        let known = try self.names()
        let deletable = deletesData ? known + (try self.failures()) : known
        if all { return deletable.map { self.directory(of: $0) }.filter { !$0.isInstalled } }
        if let name {
            let isKnown = deletable.contains(name) || !Files.exists(self.root)
            return [isKnown ? self.directory(of: name) : try self.find(name)]
        }
        let left = known.filter {
            self.directory(of: $0).supervision() != .none || self.directory(of: $0).isInstalled
        }
        if left.isEmpty, !deletesData || known.isEmpty { return [] }
        let candidates = left.isEmpty ? Candidates.any : .supervised
        let directory = try self.find(nil, among: candidates, advice: "tern down NAME, or --all")
        // Scripts run a bare tern down to clean up, and others may depend on an installed cluster.
        guard !directory.isInstalled else {
            throw ControlError(
                "cluster \(directory.name) is installed; to stop it, name it: tern down \(directory.name)",
                exitCode: 64
            )
        }
        return [directory]
    }
}
