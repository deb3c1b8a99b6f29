/// Something that a fault needs from the machine, the launcher, the links or the store.
package enum Capability: Hashable, Sendable {
    case blockedLinks, delayedLinks, packetLoss, reorderedPackets, localLinks, peerLinks
    case ownProcesses, syncCalls, fileCalls, clocks, clockCalls, breakpoints
    case ownUnits, ownCertificates, threeVoters, backupTimer
    /// The lab may change members or data; `mustBeScheduled` if a run has to know of it in advance.
    case changes(mustBeScheduled: Bool)
    case builtInStore
    case store(StoreFeature)
    /// The members under test have etcd's API.
    case etcdAPI
    /// The members under test are a service of the cluster file's `system`.
    case service
    case twoReplicas
    case command(MaintenanceKey)
    case namedOperation(String)

    /// Its description in the help and the manual.
    package var text: String {
        switch self {
        case .blockedLinks: "links: proxy, links: netns or several hosts"
        case .delayedLinks: "links: proxy or links: netns"
        case .packetLoss, .reorderedPackets: "links: netns"
        case .localLinks: "all members on this machine"
        case .peerLinks: "a store with peer ports"
        case .ownProcesses: "the launcher process"
        case .syncCalls: "intercepted syncs"
        case .fileCalls: "intercepted writes"
        case .clocks: "a vDSO that can be patched"
        case .clockCalls: "a vDSO that can be patched, and intercepted syncs"
        case .breakpoints: "hardware breakpoints"
        case .ownUnits: "units that the lab rendered"
        case .ownCertificates: "tls: auto"
        case .backupTimer: "the key backups in the cluster file"
        case .threeVoters: "three voters"
        case .changes: "in a run, a cluster that the run starts"
        case .builtInStore: "etcd or ternd"
        case .store(let feature): "the store feature \(feature.rawValue)"
        case .etcdAPI: "a store with etcd's API"
        case .service: "a cluster file with a system"
        case .twoReplicas: "two members"
        case .command(let key): "the key maintenance.\(key.rawValue)"
        case .namedOperation(let name): "the key maintenance.operations.\(name)"
        }
    }
}

/// A command under the key `maintenance` of a service.
package enum MaintenanceKey: String, CaseIterable, Sendable {
    case moveLeader, add, remove, members, caughtUp, upgrade, version
}

/// A call, a response field or a convention of etcd that another store may lack.
package enum StoreFeature: String, Codable, CaseIterable, Sendable {
    /// Status, with a leader and a term.
    case leader
    case hashes, membership, backup, compaction, defragmentation, leases, locks, users
    /// Put, DeleteRange, and transactions other than those of kube-apiserver.
    case put
    /// The `version` field of a key.
    case version
    /// A new store is empty, and only clients' writes take revisions.
    case emptyStart
    /// The layout and formats of etcd's data directory, which the shipped crash points also rely on.
    case etcdFiles
}

extension Fault {
    /// Its requirements on the members of a store with etcd's API.
    package var requirements: [Capability] { self.requirements(hasEtcdAPI: true) }

    /// Without etcd's API, an operation needs commands in place of the store's features.
    package func requirements(hasEtcdAPI: Bool) -> [Capability] {
        let onService = self.operation?.requirementsOnService ?? self.clock?.requirementsOnService
        return ((hasEtcdAPI ? nil : onService) ?? self.rules.requirements)
            + (self.needsLeader ? [.store(.leader)] : [])
            + (self.endsAtSnapshot
                ? [.changes(mustBeScheduled: true), .localLinks, .builtInStore] : [])
    }

    /// Whether it can hit the services among its targets.
    package func suits(services isService: (Target) -> Bool) -> Bool {
        guard self.rules.suitsServices, !self.endsAtSnapshot else { return false }
        let services = self.targets.filter(isService)
        guard case .between(let one, let other, _) = self.link?.topology else {
            return services == self.targets
        }
        return [one, other].contains(services) && !self.targets.contains(.clients)
    }
}

extension FaultKind {
    /// Whether a nemesis can aim it at a service.
    package var suitsServices: Bool { self == .cut || self.sample?.rules.suitsServices == true }
}
