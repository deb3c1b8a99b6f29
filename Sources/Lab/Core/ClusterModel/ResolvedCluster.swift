package import Basics

/// A cluster in which nothing is left to derive: what is rendered, launched, recorded and printed.
package struct ResolvedCluster: Codable, Hashable, Sendable {
    /// The cluster's name, unique among the clusters of a user.
    package var name: String
    /// `--initial-cluster-token`: members of different clusters never mistake each other for peers.
    package var token: String
    /// Where the lab keeps what belongs to this cluster: data, logs, units, the control socket.
    package var stateDirectory: String
    /// The store of the members that have none of their own.
    package var storeKind: StoreKind
    /// The store's executable: an absolute path on the members' hosts.
    package var binary: String
    /// The store's version, such as `3.4.23`; nil when it was neither told nor could be asked.
    package var version: String?
    package var links: LinkMode
    package var initialState: InitialState
    package var systemd: SystemdSettings
    /// The members, in the order of the file.
    package var members: [ResolvedMember]
    /// Whether the lab makes the certificates.
    package var tls: Automatic?
    /// Whether the lab makes root and enables authentication.
    package var users: Automatic?
    /// The default of `systemd.openFilesMax`, which depends on the shell; older records lack it.
    package var openFilesCeiling: Int?
    /// The members according to the cluster file that was last applied; nil while they equal `members`.
    package var originalMembers: [ResolvedMember]?
    /// The members that operations have removed.
    ///
    /// A host that was lost at the time still has their units.
    package var removedMembers: [ResolvedMember]?
    /// The operation in progress, which `tern up` completes if the supervisor dies.
    package var pendingOperation: PendingOperation?
    /// The kind of systemd manager that runs the members; nil for the process launcher.
    package var launcher: Launcher?
    /// Whether the units stay on their hosts, so that the lab only attaches to them.
    package var isInstalled: Bool?
    /// True after `tern units uninstall`, because the data matters as much as before.
    package var wasInstalled: Bool?
    /// The suffix of the unit names of a run's temporary cluster under systemd.
    package var runID: String?
    /// Whether the stores' binaries are files of this machine that are copied to the other hosts.
    package var copiesBinary: Bool?
    /// The calls of the members that pass through the lab, for disk faults.
    package var diskInterception: DiskInterception?
    /// Whether the wall clocks of a system's members can jump, which needs `diskInterception` too.
    package var interceptsClocks: Bool?
    /// Whether only syncs are intercepted until a restore restarts the members.
    package var defersWriteInterception: Bool?
    /// The profile of a store other than etcd and `ternd`.
    package var profile: StoreProfile?
    /// The services that start before the members, in order.
    package var dependencies: [Service]?
    package var data: InitialData?
    package var zones: Zones?
    package var kubernetes: ControlPlane?
    /// The time that the lab adds to every sync of a member.
    package var syncTime: Duration?
    /// The etcd release of the real cluster that this one copies, or `unknown`.
    package var release: String?
    /// The flags of the cluster file that a substitute for that release lacks.
    package var omittedFlags: [String]?
    /// The flags of the cluster file that the copy's release knows only under another name.
    package var renamedFlags: [String]?
    package var realCluster: RealCluster?
    package var container: Container?
    package var backups: BackupSchedule?
    /// The `ternctl` of an installed timer on this machine, whichever copy of the lab looks at it later.
    package var backupProgram: String?
    /// The system whose members follow those of the store.
    package var system: ReplicatedSystem?
    /// Further names and addresses in the members' certificates of `tls: auto`.
    package var certificateNames: [String]?
    /// The number of CAs that the members of `tls: auto` trust; nil for one.
    package var authorityCount: Int?
    /// Set from the user's consent to a rebuild until it is done: the members that had no data then.
    package var rebuildsWithout: [String]?
    /// The units that ran the members before the lab's.
    package var formerUnits: FormerUnits?

    package init(
        name: String,
        token: String,
        stateDirectory: String,
        storeKind: StoreKind,
        binary: String,
        version: String?,
        links: LinkMode,
        initialState: InitialState,
        systemd: SystemdSettings,
        members: [ResolvedMember],
        tls: Automatic? = nil,
        users: Automatic? = nil
    ) {
        self.name = name
        self.token = token
        self.stateDirectory = stateDirectory
        self.storeKind = storeKind
        self.binary = binary
        self.version = version
        self.links = links
        self.initialState = initialState
        self.systemd = systemd
        self.members = members
        self.tls = tls
        self.users = users
    }

    package subscript(name: String) -> ResolvedMember? {
        self.members.first { $0.name == name }
    }

    /// The members that run on this machine.
    package var localMembers: [ResolvedMember] {
        self.members.filter(\.isLocal)
    }

    /// `--initial-cluster`: every member's name and advertised peer URL.
    package var initialCluster: String {
        self.storeMembers.filter { $0.isUnlisted != true }.map {
            "\($0.name)=\($0.advertisePeerURL)"
        }
        .joined(separator: ",")
    }

    /// The URLs that clients use, in the order of the members.
    ///
    /// A learner serves no clients.
    package var endpoints: [MemberURL] {
        self.voters.map(\.advertiseClientURL)
    }
}

package struct ResolvedMember: Codable, Hashable, Sendable {
    /// The member's name, unique in the cluster.
    package var name: String
    package var host: String
    /// Whether that host is this machine; only the launcher `systemd` reaches other hosts.
    package var isLocal: Bool
    /// Where the member keeps its data: an absolute path.
    package var dataDirectory: String
    /// Where the store process really listens for clients.
    package var listenClientURL: MemberURL
    /// What clients connect to: the lab's client-side proxy when links are proxied.
    package var advertiseClientURL: MemberURL
    /// Where the store process really listens for its peers.
    package var listenPeerURL: MemberURL
    /// What its peers connect to: the lab's peer-side proxy when links are proxied.
    package var advertisePeerURL: MemberURL
    /// Flags besides those that Tern derives; the cluster's and then the member's, sorted by name.
    package var extraFlags: [ServerFlag]
    /// Environment variables, sorted by name.
    package var environment: [EnvironmentVariable]
    /// What the file says of the lab's client for this member: absolute paths.
    package var client: ClientFiles?
    /// The member's own store; nil for the cluster's.
    package var store: MemberStore?
    /// Whether it joins a running cluster when it starts without data; nil for an initial member.
    package var joins: Bool?
    /// Whether it is a learner; nil for a voter.
    package var isLearner: Bool?
    /// The name of an existing unit, which the lab controls but never writes.
    package var unit: String?
    /// The number in its addresses with `links: netns`.
    package var networkNumber: Int?
    package var zone: String?
    /// True from a `force-new-cluster` of another member until this one is added again.
    package var isUnlisted: Bool?
    /// The service of the system that it belongs to; nil for a member of the store.
    package var service: String?
    /// True while it runs the upgrade command of its service.
    package var isUpgraded: Bool?
    /// Further URLs for clients, which the lab does not use itself.
    package var moreListenClientURLs: [MemberURL]?
    package var moreAdvertiseClientURLs: [MemberURL]?
    /// The peer URL that the store still lists, after the file has changed it.
    package var formerPeerURL: MemberURL?
    /// The store that the file asks for, if only an upgrade can prepare the member for it.
    package var nextStore: MemberStore?

    package init(
        name: String,
        host: String,
        isLocal: Bool,
        dataDirectory: String,
        listenClientURL: MemberURL,
        advertiseClientURL: MemberURL,
        listenPeerURL: MemberURL,
        advertisePeerURL: MemberURL,
        extraFlags: [ServerFlag] = [],
        environment: [EnvironmentVariable] = [],
        client: ClientFiles? = nil
    ) {
        self.name = name
        self.host = host
        self.isLocal = isLocal
        self.dataDirectory = dataDirectory
        self.listenClientURL = listenClientURL
        self.advertiseClientURL = advertiseClientURL
        self.listenPeerURL = listenPeerURL
        self.advertisePeerURL = advertisePeerURL
        self.extraFlags = extraFlags
        self.environment = environment
        self.client = client
    }
}

package enum StoreKind: String, Codable, Sendable, CaseIterable {
    /// etcd, any version from 3.4.
    case etcd
    case tern
    /// The store of a cluster file's profile.
    case custom

    /// The kinds that can be chosen by name.
    package static let allCases: [StoreKind] = [.etcd, .tern]
}

/// The path of a cluster's traffic.
package enum LinkMode: String, Codable, Sendable, CaseIterable {
    /// Every link passes through a proxy of the lab, which can then cut or slow it.
    case proxy
    case direct
    /// Every member has a network namespace, in which faults drop packets.
    case netns
}

/// `--initial-cluster-state`.
package enum InitialState: String, Codable, Sendable, CaseIterable {
    case new
    case existing
}

package struct ServerFlag: Codable, Hashable, Sendable {
    /// The name without its dashes.
    package var name: String
    package var value: String

    package init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }

    /// Whether Go reads its value as true.
    package var isOn: Bool { ["1", "t", "true"].contains(self.value.lowercased()) }

    /// The flag as one argument.
    ///
    /// The form with `=` is the only one that also works for truth values.
    package var argument: String {
        "--\(self.name)=\(self.value)"
    }
}

/// The one value of `tls` and `users`: the lab makes what is needed.
package enum Automatic: String, Codable, Sendable, CaseIterable {
    case auto
}

/// The files of the lab's client, under the names of etcdctl's flags.
package struct ClientFiles: Codable, Hashable, Sendable {
    package var cacert: String?
    package var cert: String?
    package var key: String?

    package init(cacert: String? = nil, cert: String? = nil, key: String? = nil) {
        self.cacert = cacert
        self.cert = cert
        self.key = key
    }

    /// Those that are given, each with its name.
    package var named: [(name: String, path: String)] {
        [("cacert", self.cacert), ("cert", self.cert), ("key", self.key)]
            .compactMap { name, path in path.map { (name, $0) } }
    }
}

/// The calls of a member that pass through the lab.
package enum DiskInterception: String, Codable, Sendable {
    /// Only syncs, which is cheap.
    case syncs
    /// Also all writes, including those to sockets, and the changes to directories.
    case writes
}
