package import Faults

/// The answer to "can this fault work here?", for the command line, runs, the board and `tern doctor`.
package final class Capabilities: Sendable {
    package enum Use: Sendable {
        case byHand
        /// A cluster that is yet to start, and will intercept the calls that its faults need.
        case planned
        case runOnInstalled
        case boardOfRun
    }

    private let cluster: ResolvedCluster
    private let use: Use
    private let instances: [String]
    private let machine: @Sendable (Capability) -> String?

    /// `instances` are those of a run's programs, and `machine` gives the reason why this machine lacks a capability.
    package init(
        of cluster: ResolvedCluster,
        _ use: Use,
        instances: [String] = [],
        machine: @escaping @Sendable (Capability) -> String?
    ) {
        self.cluster = cluster
        self.use = use
        self.instances = instances
        self.machine = machine
    }

    /// Whether a target is an instance of a program, or a dependency.
    package func isService(_ target: Target) -> Bool {
        target.needsProgram || self.instances.contains("\(target)") || self.isDependency(target)
    }

    private func isDependency(_ target: Target) -> Bool {
        self.cluster.serviceNames.contains("\(target)")
    }

    /// An example of a kind, with arguments that suit this cluster.
    package func sample(of kind: FaultKind) -> Fault? {
        self.cluster.plannedService?.sample(of: kind) ?? kind.sample
    }

    /// The reason why a kind of fault cannot work; nil if it can.
    package func obstacle(toKind kind: FaultKind) -> String? {
        self.sample(of: kind).flatMap(self.obstacle(to:))
    }

    /// The reason why a fault cannot work; nil if it can.
    package func obstacle(to fault: Fault) -> String? {
        if let obstacle = self.serviceObstacle(to: fault) { return obstacle }
        for case .node(let name) in fault.targets {
            guard self.cluster.kubernetes?.topology == .stacked else {
                return "a node needs kubernetes: {topology: stacked} in the cluster file"
            }
            guard name == "leader" || self.cluster[name] != nil else {
                return "a node is named after its member, or is @node:leader"
            }
        }
        for case .zone(let zone) in fault.targets where !self.cluster.zoneNames.contains(zone) {
            let known = self.cluster.zoneNames.joined(separator: ", ")
            return known.isEmpty
                ? "the cluster file has no zones"
                : "no member is in zone \(zone); the zones are \(known)"
        }
        guard fault.targets.contains(where: self.isService) else {
            // A run intercepts the file calls of a group of crash points; by hand, its functions may do.
            let hasCalls = self.use == .planned && fault.crashPoint?.group != nil
            let needs = fault.requirements(hasEtcdAPI: self.cluster.hasEtcdAPI)
            return (needs + (hasCalls ? [.syncCalls] : [])).lazy.compactMap(
                self.lack(of:)
            ).first
        }
        if let link = fault.link, fault.targets.contains(where: self.isDependency) {
            return self.obstacle(toServiceLinks: link, of: fault.targets)
        }
        if fault.link == nil, !fault.targets.allSatisfy(self.isService) {
            return "members and services need a fault each"
        }
        guard fault.suits(services: self.isService) else {
            return
                "programs and dependencies take only process faults, without --at; a program can also be"
                + " isolated, or cut off from members in both directions"
        }
        return fault.needsLeader ? self.lack(of: .store(.leader)) : nil
    }

    /// The reason why a step cannot follow the earlier steps of a run; nil if it can.
    ///
    /// Until a new or emptied member has caught up, another may hold the last copy of a write.
    package func obstacle(to fault: Fault, after earlier: [Fault]) -> String? {
        if let obstacle = self.obstacle(to: fault) { return obstacle }
        guard self.cluster.plannedService != nil, fault.has(.discardsData), !fault.isForced,
            let lack = self.lack(of: .command(.caughtUp))
        else { return nil }
        let change = earlier.last { step in
            let members = step.addedMember.map { [$0] } ?? step.namedMembers
            let isSameMember = !members.isEmpty && members == fault.namedMembers
            return !isSameMember && (step.has(.discardsData) || step.has(.addsMember))
        }
        return change.map {
            "after \"\($0)\" it could destroy the last copy of a write, so \(lack)"
        }
    }

    /// The reason why a step cannot have the key `duringFaults`; nil if it can.
    package func obstacle(toOverlapping fault: Fault) -> String? {
        guard self.cluster.plannedService != nil else {
            return "that is only for systems; an operation on a store needs just a quorum"
        }
        guard !fault.isForced else {
            return "--force already starts it at once; remove one of them"
        }
        guard let commands = fault.operation?.commandsDuringFaults else {
            return "that is only for add, remove, replace, upgrade, downgrade and restart --rolling"
        }
        return commands.lazy.compactMap { self.lack(of: .command($0)) }.first
    }

    /// Of the cluster file's services, only apiservers behind an endpoint have proxies.
    private func obstacle(toServiceLinks link: LinkFault, of targets: [Target]) -> String? {
        let apiservers = self.cluster.proxiedAPIServers.map(Target.member)
        guard let first = targets.first(where: apiservers.contains) else {
            let isAPIServer = targets.contains { self.cluster.apiserverNames.contains("\($0)") }
            return
                "the links of a dependency or a Kubernetes component cannot be cut; pause it instead"
                + (isAPIServer ? ", or add kubernetes.endpoint to the cluster file" : "")
        }
        if let silenced = link.cutOffFromClients, silenced.allSatisfy(apiservers.contains) {
            return nil
        }
        return
            "an apiserver can be cut off only from all its clients, as in \"blackhole \(first)\" or \"cut \(first) @clients\""
    }

    private func serviceObstacle(to fault: Fault) -> String? {
        let services = Set(self.cluster.memberServices.values).sorted()
        for case .serviceLeader(let name) in fault.targets {
            let group = self.cluster.serviceGroups.first { $0.service.name == name }
            if group?.leaders == .several { return "\(name) has several leaders; name a member" }
            if group?.hasRoles != true {
                return "the cluster file has no service \(name) with the key role"
            }
        }
        for case .service(let name) in fault.targets where !services.contains(name) {
            return services.isEmpty
                ? "the cluster file has no system"
                : "there is no service \(name); the services are \(services.joined(separator: ", "))"
        }
        guard let service = self.cluster.plannedService else { return nil }
        if let obstacle = self.obstacle(to: fault, on: service) { return obstacle }
        for case .member(let name) in fault.targets
        where self.cluster[name] == nil && name.wholeMatch(of: /c\d+/) != nil {
            return "the clients of a system share one address; use @clients"
        }
        return nil
    }

    /// The arguments and targets of an operation that do not suit a service.
    private func obstacle(to fault: Fault, on service: PlannedService) -> String? {
        func needsAPI(_ fault: Fault) -> Bool {
            fault.requirements(hasEtcdAPI: false).contains(.etcdAPI)
        }
        guard !needsAPI(fault) else {
            let lack = "it needs \(Capability.etcdAPI.text)"
            guard let plain = service.sample(of: fault.kind), !needsAPI(plain) else { return lack }
            return "with these arguments \(lack); write it like \"\(plain)\""
        }
        guard fault.operation != nil else { return nil }
        if let name = fault.addedMember, !service.includes(name) {
            return "the name of a new member is \(service.name) with a number"
        }
        let hitsOthers = fault.targets.contains { target in
            switch target {
            case .member(let name): !service.includes(name)
            case .service(let name), .serviceLeader(let name): name != service.name
            default: false
            }
        }
        return hitsOthers
            ? "operations change only the members of the first service, \(service.name)" : nil
    }

    /// The reason why a capability is missing; nil if it is there.
    package func lack(of capability: Capability) -> String? {
        let (cluster, links) = (self.cluster, self.cluster.links)
        let store = cluster.profile?.name ?? ""
        switch capability {
        case .blockedLinks where links == .direct && !cluster.filtersPackets:
            return cluster.isInstalled == true
                ? "link faults on an installed cluster need several hosts"
                : "link faults need \"links: proxy\" or \"links: netns\" in the cluster file"
        case .delayedLinks where cluster.filtersPackets:
            return "links between hosts can be cut or reset, but not delayed or throttled"
        case .delayedLinks where links == .direct:
            return
                "direct links cannot delay or throttle traffic; use a cluster with \"links: proxy\""
        // Only the relay between namespaces depends on the machine.
        case .delayedLinks where links == .proxy: return nil
        case .packetLoss where links != .netns:
            return
                "packet loss needs \"links: netns\" in the cluster file, as in the shipped cluster netns"
        case .reorderedPackets where links != .netns:
            return
                "reordering needs \"links: netns\" in the cluster file, as in the shipped cluster netns"
        case .peerLinks where cluster.profile?.hasPeers == false:
            return "the members of \(store) have no peer ports; cut them off from @clients instead"
        case .localLinks where cluster.filtersPackets, .ownProcesses where cluster.usesSystemd,
            .builtInStore where !cluster.hasBuiltInStore,
            .etcdAPI where !cluster.hasEtcdAPI, .service where cluster.plannedService == nil,
            .backupTimer where cluster.backups == nil,
            .ownCertificates where cluster.tls == nil:
            return "it needs \(capability.text)"
        case .syncCalls where cluster.diskInterception == nil && self.use != .planned,
            .fileCalls where cluster.diskInterception != .writes && self.use != .planned:
            return self.machine(capability)
                ?? (self.use == .boardOfRun
                    ? "the run's schedule has no such disk fault"
                    : "it needs tern up --disk-faults, after tern down")
        case .clockCalls where cluster.interceptsClocks != true && self.use != .planned:
            return self.machine(capability)
                ?? (self.use == .boardOfRun
                    ? "the run's schedule has no clock fault"
                    : "it needs tern up --disk-faults, after tern down")
        case .backupTimer where !cluster.backsUpLocally:
            return
                "the timer's backups are on the members' hosts, in \(cluster.snapshotDirectory); name a file on this machine"
        case .ownUnits where cluster.hasForeignUnits:
            return "it changes units or data, and the lab did not render this cluster's units"
        case .command(.upgrade) where cluster.hasEtcdAPI: return "it needs --store or --binary"
        case .command(let key) where cluster.maintenance?[key] == nil:
            return "it needs \(capability.text) in the first service of the cluster file"
        case .namedOperation(let name) where cluster.maintenance?.operations[name] == nil:
            return "it needs \(capability.text) in the first service of the cluster file"
        case .twoReplicas where cluster.replicas.count < 2:
            return "another member must keep the data, so it needs \(capability.text)"
        case .threeVoters where cluster.voters.count < 3:
            return "only a minority may be damaged, which takes at least three voters"
        case .changes where self.use == .runOnInstalled:
            return "a run never changes the members or the data of an installed cluster"
        case .changes(mustBeScheduled: true) where self.use == .boardOfRun:
            return "a run can check this only as a part of its schedule"
        case .store(.leader) where cluster.system?.groups.first?.leaders == .several:
            return "the first service of the system has several leaders; name a member"
        case .store(.leader) where cluster.system?.hasOneLeader == false:
            return "the first service of the system lacks the key role"
        case .store(let feature) where cluster.lacks.contains(feature):
            return "the profile of \(store) lacks \"\(feature.rawValue)\""
        case .store(.membership)
        where cluster.profile?.placeholders.contains("initialState") == false:
            return "the arguments of \(store) need {initialState} for a member to join"
        default: return self.machine(capability)
        }
    }
}
