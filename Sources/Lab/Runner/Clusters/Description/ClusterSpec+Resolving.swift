import YAMLFiles
import Basics
package import ClusterModel
import Platform

/// What a cluster file leaves to the place and time at which it is used.
package struct ResolutionOptions: Sendable {
    /// A state directory that wins over the file's, such as a run's.
    package var stateDirectory: String?
    /// A link mode that wins over the file's.
    package var links: LinkMode?
    /// Where automatic ports come from; nil takes free ones without holding them.
    package var reservation: PortReservation?
    /// What the cluster was resolved to when its data was written: members keep their ports, because
    /// a store remembers its peers' URLs in its data.
    package var previous: ResolvedCluster?
    /// The machine that members may run on.
    package var machine: Machine
    /// The environment in which executables and directories are looked up.
    package var environment: [String: String]
    /// Whether a missing executable is an error; otherwise only its name is resolved.
    package var needsBinary: Bool
    /// The suffix that makes a cluster under systemd temporary, for a run.
    package var runID: String?
    /// Whether the units are about to be installed, which with `copyBinary` copies the program again.
    package var installs = false
    /// How many open files a member of this machine can be allowed.
    package var openFilesMax = Machine.openFilesMax()

    /// The options of this process on this machine.
    package init(
        stateDirectory: String? = nil,
        links: LinkMode? = nil,
        reservation: PortReservation? = nil,
        previous: ResolvedCluster? = nil,
        machine: Machine = .current(),
        environment: [String: String] = Environment.all(),
        needsBinary: Bool = true
    ) {
        self.stateDirectory = stateDirectory
        self.links = links
        self.reservation = reservation
        self.previous = previous
        self.machine = machine
        self.environment = environment
        self.needsBinary = needsBinary
    }
}

extension ClusterSpec {
    /// Derives everything that the file leaves open.
    ///
    /// Throws `YAMLError` when what is derived contradicts what is written, and `ClustersError` when
    /// this machine lacks something: the executable, or free ports.
    package func resolve(
        _ options: ResolutionOptions = ResolutionOptions()
    ) throws -> ResolvedCluster {
        if let current = options.previous { return try self.resolve(over: current, options) }
        let (cluster, problems) = try self.resolveAlone(options)
        guard problems.isEmpty else { throw YAMLError(problems) }
        return cluster
    }

    /// The cluster as the file describes it, without the changes of any operation.
    func resolveAlone(
        _ options: ResolutionOptions
    ) throws -> (cluster: ResolvedCluster, problems: [YAMLProblem]) {
        let links = self.effectiveLinks(options)
        let stateDirectory = self.effectiveStateDirectory(options)
        let system = try self.placedSystem(options)
        var members: [ResolvedMember] = []
        var ports = try PortPlan(self, options, links: links)
        for (index, member) in self.members.enumerated() {
            members.append(
                try self.resolve(member, index, &ports, links, stateDirectory, options)
            )
        }
        Self.assignServices(of: system, to: &members)
        let binary =
            !self.hasStore
            ? (path: members[0].store?.binary ?? "", version: nil, isHere: false)
            : try self.binary(
                self.store,
                at: "store",
                options,
                isLocal: self.copiesBinary || members.contains(where: \.isLocal)
            )
        let settings = SystemdSettings.defaults(
            forLab: links != .direct,
            openFilesCeiling: members.contains(where: \.isLocal) ? options.openFilesMax : .max
        )
        var cluster = ResolvedCluster(
            name: self.name,
            token: self.token ?? self.name,
            stateDirectory: stateDirectory,
            storeKind: self.hasStore ? self.store.kind : .custom,
            binary: binary.path,
            version: binary.version,
            links: links,
            initialState: self.initialState,
            systemd: self.systemd.over(settings),
            members: members,
            tls: self.tls,
            users: self.users
        )
        cluster.openFilesCeiling = settings.openFilesMax
        (cluster.profile, cluster.system) = (self.store.profile, system)
        (cluster.release, cluster.container) = (self.store.release, self.container)
        cluster.realCluster = self.realCluster
        (cluster.backups, cluster.certificateNames) = (self.backups, self.certificateNames)
        cluster.dependencies =
            self.dependencies.isEmpty
            ? nil : self.dependencies.map { $0.placed(besides: self.file) }
        self.place(&cluster, options)
        self.addConditions(to: &cluster, options)
        cluster.kubernetes = self.controlPlane(ports: ports, options)
        var problems = self.contradictions(in: cluster)
        problems +=
            self.unwritablePaths(of: cluster) + self.profileProblems(in: cluster)
            + self.dependencyProblems(in: cluster) + self.controlPlaneProblems(in: cluster)
        problems +=
            self.variableProblems(in: cluster)
            + self.conditionProblems(in: cluster, previous: options.previous)
        problems += self.backupProblems(in: cluster)
        if binary.isHere, cluster.storeKind.has(.likeEtcd) {
            problems += try self.checkFlags(of: &cluster)
        }
        return (cluster, problems)
    }

    /// A unit names its working directory as the rest of a line, where nothing can be escaped.
    private func unwritablePaths(of cluster: ResolvedCluster) -> [YAMLProblem] {
        let data = cluster.members.enumerated().map {
            (key: "members.\($0.offset).dataDirectory", path: $0.element.dataDirectory)
        }
        let unfit = ([(key: "stateDirectory", path: cluster.stateDirectory)] + data).first {
            !UnitText.fitsLine($0.path)
        }
        guard let unfit else { return [] }
        let sentence =
            "a unit cannot refer to the directory \(UnitText.listItem(unfit.path));"
            + " choose one without control characters or a trailing backslash"
        return [self.problem(unfit.key, sentence)]
    }

    /// Reserves the ports that `resolve` will need, so that they can be held until they are bound;
    /// nil when the file leaves none open.
    package func reservePorts(
        _ options: ResolutionOptions = ResolutionOptions()
    ) throws -> PortReservation? {
        let links = self.effectiveLinks(options)
        guard PortPlan.needsReservation(self, options, links: links) else { return nil }
        return try PortReservation(count: PortPlan.portsNeeded(self), for: self.name)
    }

    func isLocal(_ member: MemberSpec, _ options: ResolutionOptions) -> Bool {
        // An installed member keeps its paths when its own host becomes the control machine.
        if let previous = options.previous, previous.keepsRecord,
            let known = previous.members.first(where: { $0.host == member.effectiveHost })
        {
            return known.isLocal
        }
        return options.machine.isReached(by: member.effectiveHost)
    }

    func effectiveLinks(_ options: ResolutionOptions) -> LinkMode {
        let areAllLocal = self.members.allSatisfy { self.isLocal($0, options) }
        let isProxied = areAllLocal && !self.hasForeignUnits
        // The data of such a cluster is bound to the addresses of its namespaces.
        let kept: LinkMode? = options.previous?.links == .netns ? .netns : nil
        return options.links ?? self.links ?? kept ?? (isProxied ? .proxy : .direct)
    }

    func effectiveStateDirectory(_ options: ResolutionOptions) -> String {
        if let told = options.stateDirectory {
            return StoreBinary.absolute(told)
        }
        if let written = self.stateDirectory {
            return StoreBinary.absolute(written, in: self.directory)
        }
        return Self.defaultStateDirectory(of: self.name, environment: options.environment)
    }

    package static func defaultStateDirectory(
        of name: String,
        environment: [String: String] = Environment.all()
    ) -> String {
        "\(LabState.root(environment: environment))/\(name)"
    }

    /// The directory of the file, which relative paths in it are relative to.
    var directory: String {
        Files.parent(of: StoreBinary.absolute(self.file))
    }

    private func binary(
        _ store: StoreSpec,
        at key: String,
        _ options: ResolutionOptions,
        isLocal: Bool
    ) throws -> (path: String, version: String?, isHere: Bool) {
        let name = store.kind.profile.name
        // A path on other hosts is theirs; here there is nothing to look for or to ask.
        guard isLocal else {
            return (store.binary ?? "/usr/bin/\(name)", store.version, false)
        }
        do {
            if let profile = store.profile {
                guard let written = store.binary else { return (profile.name, nil, false) }
                let path = try StoreBinary.locate(
                    .custom,
                    asWritten: written,
                    in: self.search(options)
                )
                let version = try profile.version(of: path)
                if let version {
                    try self.checkVersion(
                        store.version,
                        of: StoreBinary(path: path, version: version),
                        at: key
                    )
                }
                return (path, version ?? store.version, true)
            }
            let found = try StoreBinary.find(
                store,
                in: self.search(options),
                previous: options.previous
            )
            try self.checkVersion(store.version, of: found, at: key)
            return (found.path, found.version, true)
        } catch let error as ClustersError {
            guard options.needsBinary else {
                return (store.binary ?? name, store.version, false)
            }
            // What the file names wrongly is wrong in the file.
            guard store.binary != nil else { throw error }
            throw YAMLError([self.problem("\(key).binary", error.description)])
        }
    }

    private func search(_ options: ResolutionOptions) -> StoreBinary.SearchPath {
        StoreBinary.SearchPath(
            environment: options.environment,
            directory: self.directory,
            programs: StoreBinary.SearchPath.ownDirectory
        )
    }

    /// The same cluster on ternd, where the file leaves the store open and this machine has no etcd.
    ///
    /// A cluster that has run on etcd, or that has members elsewhere, stays etcd's.
    package func onStoreAtHand(_ options: ResolutionOptions = ResolutionOptions()) -> ClusterSpec {
        let isOpen =
            self.hasStore && self.positions["store.kind"] == nil && self.store.binary == nil
            && self.store.profile == nil && self.store.version == nil
            && options.previous?.storeKind != .etcd
            && self.members.allSatisfy { self.isLocal($0, options) }
        guard isOpen, self.search(options).hasOnlyOwnStore,
            self.store.release == nil || self.search(options).etcdReleases.isEmpty
        else { return self }
        return self.running(.tern)
    }

    /// Whether `onStoreAtHand` puts ternd in the place of etcd for some member.
    package func substitutesStore(_ options: ResolutionOptions = ResolutionOptions()) -> Bool {
        self.members.contains { $0.store == nil && $0.service == nil }
            && self.onStoreAtHand(options).store.kind != self.store.kind
    }

    /// The same cluster on another store, whose binary and version the file cannot know.
    package func running(_ choice: StoreChoice) -> ClusterSpec {
        guard choice.kind != self.store.kind || choice.version != nil, choice.kind != .custom else {
            return self
        }
        var other = self
        other.store.kind = choice.kind
        other.store.binary = nil
        other.store.profile = nil
        other.store.version = choice.version
        other.positions["store.version"] = .none(in: self.file)
        // Told on the command line: what is wrong with it stands nowhere in the file.
        other.positions["store.kind"] = .none(in: self.file)
        return other
    }

    private func checkVersion(
        _ wanted: String?,
        of found: StoreBinary,
        at key: String
    ) throws(YAMLError) {
        guard let wanted, wanted != found.version,
            EtcdRelease(wanted)?.includes(found.version) != true
        else { return }
        let message = "the file requires version \(wanted), but \(found.path) is \(found.version)"
        throw YAMLError([self.problem("\(key).version", message)])
    }

    private func resolve(
        _ member: MemberSpec,
        _ index: Int,
        _ ports: inout PortPlan,
        _ links: LinkMode,
        _ stateDirectory: String,
        _ options: ResolutionOptions
    ) throws -> ResolvedMember {
        let isLocal = self.isLocal(member, options)
        let urls = ports.urls(of: index)
        let derived =
            isLocal
            ? "\(stateDirectory)/data/\(member.name)"
            : self.remoteDataDirectory(of: member, options)
        let data = member.dataDirectory.map { StoreBinary.absolute($0, in: self.directory) }
        // etcd refuses a setting in both forms, so the member's form replaces the store's.
        let own: Set<String> =
            !(member.store ?? self.store).kind.has(.refusesDuplicateSettings)
            ? []
            : Set(
                member.flags.map { ResolvedMember.variable(for: $0.name) }
                    + member.environment.map(\.name)
            )
        let inheritedFlags = self.store.flags(for: (member.store ?? self.store).kind).filter {
            member.service == nil && !own.contains(ResolvedMember.variable(for: $0.name))
        }
        let inheritedVariables = self.store.environment.filter { !own.contains($0.name) }
        var resolved = ResolvedMember(
            name: member.name,
            host: member.effectiveHost,
            isLocal: isLocal,
            dataDirectory: data ?? derived,
            listenClientURL: urls.listenClient,
            advertiseClientURL: urls.advertiseClient,
            listenPeerURL: urls.listenPeer,
            advertisePeerURL: urls.advertisePeer,
            extraFlags: Self.merged(inheritedFlags, member.flags, by: \.name),
            environment: Self.merged(inheritedVariables, member.environment, by: \.name),
            client: urls.listenClient.isSecure ? self.clientFiles(for: member) : nil
        )
        (resolved.unit, resolved.service) = (member.unit, member.service)
        let (listening, advertised) = (
            member.urls.moreListenClient, member.urls.moreAdvertiseClient
        )
        resolved.moreListenClientURLs = listening.isEmpty ? nil : listening
        resolved.moreAdvertiseClientURLs = advertised.isEmpty ? nil : advertised
        if links == .netns { resolved.place(inNamespace: index + 1) }
        if let store = member.store {
            let found = try self.binary(
                store,
                at: "members.\(index).store",
                options,
                isLocal: self.copiesBinary || isLocal
            )
            resolved.store = MemberStore(
                kind: store.kind,
                binary: found.path,
                version: found.version
            )
        }
        return resolved
    }

    /// Where etcd's packages keep data, divided only when a host has several members.
    ///
    /// A member keeps its directory when its host gains or loses a neighbour.
    private func remoteDataDirectory(of member: MemberSpec, _ options: ResolutionOptions) -> String
    {
        if let known = options.previous?[member.name], !known.isLocal { return known.dataDirectory }
        // The directory of a new member must not lie inside that of an older one.
        let hosts = (options.previous?.members ?? []).map(\.host)
        if hosts.contains(member.effectiveHost) { return "/var/lib/etcd-\(member.name)" }
        let neighbours = self.members.count { $0.effectiveHost == member.effectiveHost }
        return neighbours == 1 ? "/var/lib/etcd" : "/var/lib/etcd/\(member.name)"
    }

    /// Both lists, sorted by name; the second wins.
    private static func merged<Item>(
        _ first: [Item],
        _ second: [Item],
        by name: (Item) -> String
    ) -> [Item] {
        var items: [String: Item] = [:]
        for item in first + second { items[name(item)] = item }
        return items.sorted { $0.key < $1.key }.map(\.value)
    }
}
