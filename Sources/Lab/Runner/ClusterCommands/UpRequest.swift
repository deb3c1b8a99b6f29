import Basics
package import ClusterModel
package import Clusters
import Launchers
import Platform
package import Supervision

/// Which cluster to bring up: a file, a name, or a number of members.
package struct UpRequest: Sendable {
    private enum Definition: Sendable {
        case spec(ClusterSpec)
        /// Only its name is known: what was running under it last is to run again.
        case known(String)
    }

    private var definition: Definition
    /// What rendered units say they come from.
    let source: String
    /// The `tern` that is to supervise; this process's own file when nil.
    package var executable: String?
    /// A link mode that wins over the file's.
    package var links: LinkMode?
    /// Whether the units are written to stay, as by `tern units install`.
    package var installs = false
    package var installation = InstallationOptions()
    /// Whether all disk faults are possible, or none; nil for those that need only syncs.
    package var allowsDiskFaults: Bool?
    /// The process with which the cluster ends; nil if it lives until `tern down`.
    private(set) var owner: ProcessIdentity?
    /// Whether ternd runs because this machine has no etcd.
    private(set) var substitutesStore = false

    private var store: StoreChoice?
    /// The cluster's name, if options that an installation lacks have chosen it.
    private var chosenName: String?

    /// The installation of the same cluster with the same options.
    package var installCommand: String {
        let file = self.chosenName == nil ? ShellWord.quoted(self.source) : "FILE"
        return "tern units install \(file)" + (self.store.map { " --store \($0)" } ?? "")
            + (self.chosenName.map { ", where FILE has \"name: \($0)\"" } ?? "")
    }

    var hasFile: Bool { if case .spec = self.definition { true } else { false } }

    package init(_ spec: ClusterSpec) {
        self.init(definition: .spec(spec), source: spec.file)
    }

    /// What `tern up [FILE|NAME] [--nodes N] [--name NAME]` means.
    ///
    /// - Parameters:
    ///   - word: A file, the name of a shipped one, or of a cluster that was up before.
    ///   - nodes: How many members, without any file.
    ///   - name: A name that wins over the file's.
    ///   - store: A kind of store that wins over the file's.
    ///   - catalog: Where clusters that were up before are known.
    /// - Throws: `YAMLError` when the file is wrong, `ControlError` when there is none.
    package init(
        word: String?,
        nodes: Int?,
        name: String?,
        store: StoreChoice? = nil,
        catalog: ClusterCatalog
    ) throws {
        try self.init(word, nodes, name, catalog)
        self.store = store
        if case .spec(let spec) = self.definition, name != nil || spec.file == "--nodes" {
            self.chosenName = spec.name
        }
        guard let store else {
            guard case .spec(let spec) = self.definition else { return }
            // A record that cannot be read is told of when the cluster is started.
            let previous = try? self.directory(in: catalog).cluster()
            let options = ResolutionOptions(previous: previous)
            self.definition = .spec(spec.onStoreAtHand(options))
            self.substitutesStore = spec.substitutesStore(options)
            return
        }
        guard case .spec(let spec) = self.definition else {
            guard let cluster = try self.directory(in: catalog).cluster() else { return }
            let stores = cluster.stores + cluster.original.stores
            if stores.contains(where: store.includes) { return }
            throw ControlError(
                "cluster \(self.source) runs on \(ClusterText.stores(cluster.reportedStores)); omit --store, or"
                    + " \(cluster.upgradeAdvice(to: store))",
                exitCode: 64
            )
        }
        self.definition = .spec(spec.running(store))
    }

    private init(
        _ word: String?,
        _ nodes: Int?,
        _ name: String?,
        _ catalog: ClusterCatalog
    ) throws {
        if let nodes {
            guard word == nil else {
                throw ControlError("give either a cluster file or --nodes, not both", exitCode: 64)
            }
            self.init(try Self.spec(nodes: nodes, name: name))
            return
        }
        let known = try catalog.names()
        if let file = Self.file(meantBy: word, known: known) {
            var spec = try ClusterSpec.load(file)
            if let name { spec.name = try Self.checked(name) }
            self.init(word == file ? spec : try Self.keepingStore(spec, catalog))
            return
        }
        guard let word else {
            self.init(try Self.keepingStore(Self.spec(nodes: 3, name: name), catalog))
            return
        }
        guard known.contains(word) else { throw Self.unknown(word, known) }
        guard name == nil || name == word else {
            throw ControlError(
                "cannot rename cluster \(word); use --name with a cluster file",
                exitCode: 64
            )
        }
        self.init(definition: .known(word), source: word)
    }

    /// The cluster on the store that it has, unless it is new: whoever names no file and no store
    /// means the cluster as it is.
    private static func keepingStore(
        _ spec: ClusterSpec,
        _ catalog: ClusterCatalog
    ) throws -> ClusterSpec {
        try catalog.directory(of: spec.name).cluster().map {
            spec.running(StoreChoice($0.storeKind))
        } ?? spec
    }

    private init(definition: Definition, source: String) {
        self.definition = definition
        self.source = source
    }

    /// What was up before wins over what is shipped elsewhere, but not over a file that is here.
    private static func file(meantBy word: String?, known: [String]) -> String? {
        let here = "\(ShippedFiles.directory)/\(word ?? "three").yaml"
        guard let word else { return Files.isFile(here) ? here : nil }
        if Files.isFile(word) { return word }
        if Files.isFile(here) { return here }
        let isName = !word.contains("/") && !known.contains(word)
        return isName ? ShippedFiles.file(word) : nil
    }

    private static func unknown(_ word: String, _ known: [String]) -> ControlError {
        if Files.isDirectory(word) {
            return ControlError(
                "\(word) is a directory; give a cluster file",
                exitCode: 64
            )
        }
        if ShippedFiles.isPath(word) {
            return ControlError("\(word): no such file", exitCode: 64)
        }
        if ShippedFiles.file(word, in: ExperimentCatalog.subdirectory) != nil {
            return ControlError(
                "\(word) is an experiment, not a cluster; use tern run \(word)",
                exitCode: 64
            )
        }
        if let count = Int(word), count > 0 {
            return ControlError(
                "\"\(word)\" is neither a file nor a cluster; did you mean \"--nodes \(count)\"?",
                exitCode: 64
            )
        }
        let choices = Set(known + ShippedFiles.names()).sorted()
        let hint = Suggestion.clause(for: word, in: choices)
        let list = choices.isEmpty ? "" : " (known: \(choices.joined(separator: ", ")))"
        return ControlError(
            "\"\(word)\" is neither a file nor a cluster\(hint)\(list)",
            exitCode: 64
        )
    }

    private static func spec(nodes: Int, name: String?) throws -> ClusterSpec {
        guard (1...99).contains(nodes) else {
            throw ControlError("--nodes must be between 1 and 99, not \(nodes)", exitCode: 64)
        }
        let words = [1: "one", 3: "three", 5: "five"]
        let name = try self.checked(name ?? words[nodes] ?? "nodes-\(nodes)")
        let text = "apiVersion: tern/v1\nkind: Cluster\nname: \(name)\nmembers: \(nodes)\n"
        return try ClusterSpec(parsing: text, file: "--nodes").withoutPlaces()
    }

    /// The name, if a cluster file could give it too.
    package static func checked(_ name: String) throws -> String {
        let text = "apiVersion: tern/v1\nkind: Cluster\nname: \"\(name)\"\nmembers: 1\n"
        do {
            return try ClusterSpec(parsing: text, file: "--name").name
        } catch {
            throw ControlError(
                "invalid cluster name \"\(name)\": use lower-case letters and digits, separated by"
                    + " single dashes",
                exitCode: 64
            )
        }
    }

    /// Sets the contents of a new cluster.
    package mutating func start(with data: InitialData, in catalog: ClusterCatalog) throws {
        guard case .spec(let spec) = self.definition else {
            if try self.directory(in: catalog).cluster()?.data?.argument == data.argument { return }
            throw ControlError(
                "cluster \(self.source) already has data; omit --data, or replace the data with tern restore",
                exitCode: 64
            )
        }
        self.definition = .spec(spec.starting(with: data))
    }

    /// Selects the launcher.
    ///
    /// Without one, a cluster that is up or installed keeps its own.
    package mutating func choose(_ launcher: Launcher?, in catalog: ClusterCatalog) throws {
        let directory = try self.directory(in: catalog)
        let previous = try? directory.cluster()
        let hasInstalledData = previous?.isOrWasInstalled ?? false
        let isKept = hasInstalledData || directory.isSupervised
        let isFixed =
            if case .known = self.definition { true } else { hasInstalledData }
        if isFixed, let previous, let links = self.links, links != previous.links {
            throw ControlError(
                "cluster \(previous.name) has links: \(previous.links.rawValue); use --links with a cluster file and another --name",
                exitCode: 64
            )
        }
        guard case .spec(let spec) = self.definition else {
            guard launcher == nil || launcher == previous?.launcher ?? .process else {
                throw ControlError(
                    "cannot change the launcher of cluster \(self.source); use --launcher with its cluster file",
                    exitCode: 64
                )
            }
            return
        }
        let fallback = isKept ? previous?.launcher : nil
        let chosen = launcher ?? spec.launcher ?? fallback ?? (self.installs ? .systemd : nil)
        if self.installs, directory.isInstalled, let installed = previous?.launcher,
            chosen != installed
        {
            throw ControlError(
                "cluster \(spec.name) is installed with the launcher \(installed.rawValue); keep it, or"
                    + " first run tern units uninstall \(spec.name)",
                exitCode: 64
            )
        }
        self.definition = .spec(spec.launched(by: chosen))
        // The proxies end with the supervisor, and installed members must work without it.
        guard self.installs || hasInstalledData else { return }
        self.links = .direct
        let variables = spec.store.environment + spec.members.flatMap(\.environment)
        if let variable = variables.first(where: \.isInherited) {
            throw ControlError(
                "an installed cluster cannot take \(variable.name) from the caller, since each operator would change it; give it a value",
                exitCode: 64
            )
        }
    }

    /// Lets the cluster end with a process; call it after the launcher is chosen.
    package mutating func tie(to pid: Int32, in catalog: ClusterCatalog) throws {
        let owner = ProcessIdentity(pid: pid)
        guard owner.isAlive else {
            throw ControlError("--owner: there is no process \(pid)", exitCode: 64)
        }
        let usesSystemd =
            switch self.definition {
            case .spec(let spec): spec.usesSystemd()
            case .known: try self.directory(in: catalog).cluster()?.usesSystemd == true
            }
        guard !usesSystemd else {
            throw ControlError(
                "--owner needs the launcher process, because members under systemd outlive the lab",
                exitCode: 64
            )
        }
        self.owner = owner
    }

    /// Brings the cache of the installed cluster that a file or a name means up to date, if there is one.
    package static func refreshCluster(meantBy word: String) async throws {
        let catalog = ClusterCatalog()
        try await (try? UpRequest(word, nil, nil, catalog).directory(in: catalog))?.refresh()
    }

    /// The directory of the cluster with a file's name, after a look at the file's own hosts.
    ///
    /// With `needsSameHosts`, it throws if that cluster has none of them.
    package static func findCluster(
        describedBy word: String,
        launcher: Launcher? = nil,
        needsSameHosts: Bool = false
    ) async throws -> ClusterDirectory {
        let catalog = ClusterCatalog()
        var request = try UpRequest(word, nil, nil, catalog)
        if case .spec(let spec) = request.definition {
            request.definition = .spec(spec.launched(by: launcher ?? spec.launcher))
        }
        let directory = try request.directory(in: catalog)
        let described = request.describedCluster(in: directory)
        try await directory.refresh(describedAs: described)
        if needsSameHosts, let described, let known = try directory.cluster(),
            !known.sharesHost(with: described)
        {
            throw ClusterDirectory.namesake(described, of: known)
        }
        return directory
    }

    /// The same request for the cluster as it is on record, whatever a file says.
    func forKnownCluster(_ name: String) -> UpRequest {
        var request = UpRequest(definition: .known(name), source: name)
        request.executable = self.executable
        return request
    }

    /// The cluster as its file alone describes it, if systemd runs it; nil if the file has a problem.
    func describedCluster(in directory: ClusterDirectory) -> ResolvedCluster? {
        guard case .spec(let spec) = self.definition, spec.usesSystemd() else { return nil }
        return try? spec.resolve(
            ResolutionOptions(stateDirectory: directory.path, links: .direct, needsBinary: false)
        )
    }

    /// Where the ports come from when the cluster has data; without its file, from the data.
    var portOrigin: PortOrigin {
        guard case .spec(let spec) = self.definition else { return .data }
        return spec.portOrigin
    }

    /// Throws one sentence when a cluster is up, there or under this name, and is not the one asked for.
    package func checkIsUpAsAsked(in directory: ClusterDirectory, of catalog: ClusterCatalog) throws
    {
        guard case .spec(let spec) = self.definition else { return }
        let home = [directory, catalog.directory(of: spec.name)].first {
            $0.isSupervised || $0.isInstalled
        }
        guard let home, let running = try home.cluster() else { return }
        // The catalog's link leads to a state directory that the file does not name.
        let isInPlace = home == directory && (spec.stateDirectory != nil || catalog.owns(home))
        let options = ResolutionOptions(
            stateDirectory: isInPlace ? running.stateDirectory : directory.path,
            links: self.links
        )
        guard let difference = try spec.difference(from: running, options) else { return }
        guard running.isInstalled != true || running.hasForeignUnits else {
            throw ControlError(
                "cluster \(running.name) is installed \(difference.phrase); apply the file with"
                    + " \(self.installCommand), or start it unchanged with tern up \(running.name)",
                exitCode: 64
            )
        }
        let advice =
            if running.hasForeignUnits {
                "forget it first with tern units uninstall \(running.name)"
            } else if difference.fitsData {
                "stop it first with tern down \(running.name)"
            } else {
                "change it with operations such as tern add and tern upgrade"
            }
        throw ControlError(
            "cluster \(running.name) is already up, \(difference.phrase); \(advice), or start the"
                + " new cluster with a different --name",
            exitCode: 64
        )
    }

    /// Throws if the state directory is that of a cluster with another name.
    func checkIsUnclaimed(_ directory: ClusterDirectory) throws {
        guard case .spec(let spec) = self.definition, let other = try? directory.cluster()?.name,
            other != spec.name
        else { return }
        throw ControlError(
            "\(directory.path) belongs to cluster \(other); choose another stateDirectory, or use that name",
            exitCode: 64
        )
    }

    package func directory(in catalog: ClusterCatalog) throws -> ClusterDirectory {
        switch self.definition {
        case .known(let name):
            return catalog.directory(of: name)
        case .spec(let spec):
            guard let written = spec.stateDirectory else {
                return catalog.directory(of: spec.name)
            }
            // As everything in the file, relative to the file.
            let parent = try Files.absolute(Files.parent(of: spec.file))
            let path = written.hasPrefix("/") ? written : "\(parent)/\(written)"
            return ClusterDirectory(path: try Files.absolute(path))
        }
    }

    /// Everything derived, and the ports held until they are bound.
    ///
    /// Members that have data keep the ports they had, since a store remembers its peers' URLs.
    func resolve(
        previous: ResolvedCluster?,
        in directory: ClusterDirectory
    ) throws -> (ResolvedCluster, PortReservation?) {
        switch self.definition {
        case .known(let name):
            guard let previous else {
                throw ControlError(
                    "cluster \(name) has no saved configuration; give its cluster file"
                )
            }
            try previous.checkProgramsExist()
            return (previous, nil)
        case .spec(let spec):
            var options = ResolutionOptions(
                stateDirectory: directory.path,
                links: self.links,
                previous: previous
            )
            options.installs = self.installs
            options.reservation = try spec.reservePorts(options)
            let cluster = try spec.resolve(options)
            // A member stays on the program of its last upgrade.
            if previous != nil { try cluster.checkProgramsExist() }
            return (cluster, options.reservation)
        }
    }
}

extension ResolvedCluster {
    /// Throws if the store that a stopped cluster of local processes last ran has been moved or deleted.
    fileprivate func checkProgramsExist() throws(ControlError) {
        guard !self.usesSystemd, self.system == nil else { return }
        let programs = self.storeMembers.filter(\.isLocal).map { self.store(of: $0).binary }
        guard let missing = programs.first(where: { $0.hasPrefix("/") && !Files.exists($0) })
        else { return }
        throw ControlError(
            "cluster \(self.name) runs \(missing), which no longer exists; put the program or a link to it there"
        )
    }
}

extension StoreChoice {
    fileprivate func includes(_ store: MemberStore) -> Bool {
        guard let wanted = self.version else { return self.kind == store.kind }
        return self.kind == store.kind && "\(store.version ?? "").".hasPrefix("\(wanted).")
    }
}
