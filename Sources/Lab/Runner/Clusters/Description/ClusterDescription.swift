package import YAMLFiles
import Basics
package import ClusterModel
import Faults

/// What a cluster file may say: read by the strict reader and printed by `tern schema cluster`.
package enum ClusterDescription {
    static let nameForm = YAMLText(
        "a cluster name",
        pattern: "[a-z0-9]+(-[a-z0-9]+)*",
        rule: "lower-case letters and digits, with single dashes between them"
    )
    package static let memberNameForm = ClusterDescription.identifierForm("a member name")

    static func identifierForm(_ noun: String) -> YAMLText {
        YAMLText(
            noun,
            pattern: "[A-Za-z0-9][A-Za-z0-9._-]{0,62}",
            rule: "letters, digits, dots, dashes and underscores, at most 63"
        )
    }

    package static let flagNameForm = YAMLText(
        "a flag name",
        pattern: "[a-z0-9]+(-[a-z0-9]+)*",
        rule: "without its leading dashes"
    )
    static let variableNameForm = YAMLText(
        "the name of an environment variable",
        pattern: "[A-Za-z_][A-Za-z0-9_]*"
    )
    static let hostForm = YAMLText(
        "a host name or address",
        pattern: "[A-Za-z0-9:][A-Za-z0-9.:_-]*",
        rule: "letters, digits and . : _ -; a user for ssh belongs in ~/.ssh/config"
    )
    static let urlForm = YAMLText(
        "a URL",
        pattern: "https?://[^/ ,]+:[0-9]+/?",
        rule: "a scheme, a host and a port, as in http://127.0.0.1:2379"
    )
    static let signalForm = YAMLText(
        "the name of a signal",
        pattern: "SIG[A-Z0-9+-]+",
        rule: "as in SIGTERM"
    )
    static let wordForm = YAMLText("a word without spaces", pattern: "[^ \\t,=]+")
    static let releaseForm = YAMLText(
        "a release",
        pattern: #"unknown|[0-9]+\.[0-9]+(\.[0-9]+)?"#,
        rule: "a version in quotes, such as \"3.5.24\", or unknown"
    )
    static let pathForm = YAMLText("a path")
    static let accountForm = YAMLText("an account name", pattern: "[A-Za-z_][A-Za-z0-9_-]*")
    static let unitForm = YAMLText("the name of a service", pattern: "[A-Za-z0-9][A-Za-z0-9:_.@-]*")

    static let port = YAMLShape.integer(1...65_535)
    static let flags = YAMLShape.table(keys: Self.flagNameForm, .scalar)

    package static let cluster = FileKeys<ClusterSpec, ResolvedCluster>(
        "cluster",
        "A cluster that Tern renders as units, starts and tests."
    ) { keys in
        keys.add(
            "apiVersion",
            .choice(["tern/v1"]),
            required: true,
            "The version of this format.",
            write: { _ in .string("tern/v1") }
        )
        keys.add(
            "kind",
            .choice(["Cluster"]),
            required: true,
            "The kind of file.",
            write: { _ in .string("Cluster") }
        )
        keys.add(
            "name",
            .text(Self.nameForm),
            required: true,
            "The cluster's name; units, state and sockets are named after it.",
            read: { $0.name = $1.string ?? "" },
            write: { .string($0.name) }
        )
        keys.add(
            "token",
            .text(Self.wordForm),
            "The initial cluster token, from which the cluster and member IDs are derived. Default: the name.",
            read: { $0.token = $1.string },
            write: { .string($0.token) }
        )
        keys.add(
            "initialState",
            .choice(InitialState.allCases.map(\.rawValue)),
            "Whether the members bootstrap a new cluster or join an existing one. Default: new.",
            read: { $0.initialState = $1.word() ?? $0.initialState },
            write: { .word($0.initialState) }
        )
        keys.add(
            "store",
            Self.store.shape,
            "The store that the members run. Default: etcd, or ternd on a machine without etcd.",
            check: { $0.store = Self.store.read($1, over: $0.store, &$2) },
            write: {
                $0.storeMembers.isEmpty
                    ? nil
                    : Self.store.document(
                        StoreSpec(
                            kind: $0.storeKind,
                            profile: $0.profile,
                            binary: $0.binary,
                            version: $0.version,
                            release: $0.release
                        )
                    )
            }
        )
        keys.add(
            "members",
            .either([.integer(1...99), .list(Self.member.shape, count: 1...99)]),
            "The number of members, named n1, n2, …, or a list of members. Required without a system.",
            check: { $0.readMembers($1, &$2) },
            write: {
                $0.storeMembers.isEmpty ? nil : .array($0.storeMembers.map(Self.member.document))
            }
        )
        keys.add(
            "system",
            SystemDescription.system.shape,
            "A system without etcd's API, and its client. With members, it stands on them.",
            check: { $0.system = SystemDescription.system.read($1, over: ReplicatedSystem(), &$2) },
            write: { $0.system.map(SystemDescription.system.document) }
        )
        keys.add(
            "ports",
            .either([.choice(["auto"]), Self.clusterPorts.shape]),
            "The ports of the local members. Default: auto, which allocates free ports at"
                + " startup and keeps them as long as the data exists.",
            check: {
                $0.basePorts = Self.clusterPorts.read($1, over: MemberSpec(name: ""), &$2).ports
            }
        )
        keys.add(
            "links",
            .choice(LinkMode.allCases.map(\.rawValue)),
            "The path of the traffic: through the lab's proxies, which can cut and delay it, direct, or"
                + " between network namespaces, which can also drop packets."
                + " Default: proxy when all members are on this machine, otherwise direct.",
            read: { $0.links = $1.word() },
            write: { .word($0.links) }
        )
        keys.add(
            "launcher",
            .choice(Launcher.allCases.map(\.rawValue)),
            "The program that runs the members: the lab itself, the user's systemd manager, or the"
                + " system manager of each host. Default: process, or systemd if all members"
                + " are on other hosts.",
            read: { $0.launcher = $1.word() },
            write: { $0.launcher.map(JSONText.word) }
        )
        keys.add(
            "copyBinary",
            .boolean,
            "Whether the store's binary is found on this machine and copied to the other hosts."
                + " Default: false.",
            read: { $0.copiesBinary = $1.boolean ?? false },
            write: { $0.copiesBinary.map(JSONText.boolean) }
        )
        keys.add(
            "scheme",
            .choice(["http", "https"]),
            "The scheme of all derived URLs. Default: http, or https with tls: auto. Otherwise"
                + " store.flags names the certificates for https.",
            read: { $0.scheme = $1.word() ?? $0.scheme }
        )
        keys.add(
            "tls",
            .choice(Automatic.allCases.map(\.rawValue)),
            "With auto, the lab generates a CA and certificates, and clients and peers"
                + " use mutual TLS. Default: determined by scheme and the flags.",
            read: { $0.tls = $1.word() ?? .auto },
            write: { $0.tls.map(JSONText.word) }
        )
        keys.add(
            "certificateNames",
            .list(.text(Self.hostForm), count: 1...100),
            "Further names and addresses in the members' certificates of tls: auto, such as that of a load balancer.",
            read: { $0.certificateNames = $1.words },
            write: { $0.certificateNames.map { .strings($0) } }
        )
        keys.add(
            "client",
            Self.client.shape,
            "The TLS files of the lab's client, for members with their own certificates.",
            check: { $0.client = Self.client.read($1, over: ClientFiles(), &$2) }
        )
        keys.add(
            "users",
            .choice(Automatic.allCases.map(\.rawValue)),
            "With auto, the lab creates the user root with a random password, enables authentication, and"
                + " logs in as root. Default: no users.",
            read: { $0.users = $1.word() },
            write: { $0.users.map(JSONText.word) }
        )
        keys.add(
            "systemd",
            Self.systemd.shape,
            "The restart policy, limits and account of the rendered units.",
            check: { $0.systemd = Self.systemd.read($1, over: $0.systemd, &$2) },
            write: { Self.systemd.document($0.systemd) }
        )
        keys.add(
            "dependencies",
            .list(ServiceDescription.dependency.shape, count: 0...32),
            "Services that the store needs. Each starts when the one before it is ready, and the members start last.",
            check: { spec, list, problems in
                spec.dependencies = list.items.map {
                    ServiceDescription.dependency.read($0, over: Service(), &problems)
                }
            },
            write: {
                $0.dependencies.map { .array($0.map(ServiceDescription.dependency.document)) }
            }
        )
        keys.add(
            "data",
            .text(YAMLText("a snapshot file or a size")),
            "The contents of a new cluster: a snapshot file, relative to this file, or a size such as 2GB of generated objects. Default: empty.",
            read: { spec, value in
                spec.data = value.string.map { InitialData($0, in: spec.directory) }
            },
            write: { $0.data.map { .string($0.argument) } }
        )
        keys.add(
            "backups",
            BackupSchedule.keys.shape,
            "A service and a timer that take regular backups. Default: none.",
            check: { $0.backups = BackupSchedule.keys.read($1, over: BackupSchedule(), &$2) },
            write: { $0.backups.map(BackupSchedule.keys.document) }
        )
        keys.add(
            "zones",
            ZonesDescription.zones.shape,
            "The zones and the network between them.",
            check: { $0.zones = ZonesDescription.zones.read($1, over: Zones(), &$2) },
            write: { $0.zones.map(ZonesDescription.zones.document) }
        )
        keys.add(
            "syncTime",
            .duration,
            "The time that is added to every sync of a member's disk. Default: none.",
            read: { $0.syncTime = $1.duration == .zero ? nil : $1.duration },
            write: { $0.syncTime.map { .string(SpanText.whole($0)) } }
        )
        keys.add(
            "container",
            ContainerDescription.container.shape,
            "The memory limit and the probes of the container that runs each member.",
            check: {
                $0.container = ContainerDescription.container.read($1, over: Container(), &$2)
            },
            write: { $0.container.map(ContainerDescription.container.document) }
        )
        keys.add(
            "realCluster",
            RealClusterDescription.keys.shape,
            "Facts of the real cluster that this file copies, for an assessment.",
            check: {
                $0.realCluster = RealClusterDescription.keys.read($1, over: RealCluster(), &$2)
            },
            write: { $0.realCluster.map(RealClusterDescription.keys.document) }
        )
        keys.add(
            "kubernetes",
            ControlPlane.keys.shape,
            "kube-apiservers and controller-managers on top of the members.",
            check: { $0.kubernetes = ControlPlane.keys.read($1, over: ControlPlane(), &$2) },
            write: { $0.kubernetes.map(ControlPlane.keys.document) }
        )
        keys.add(
            "stateDirectory",
            .text(Self.pathForm),
            "The directory for the data, logs and units of the local members, relative"
                + " to this file. Default: tern/clusters/NAME under $XDG_STATE_HOME or"
                + " ~/.local/state.",
            read: { $0.stateDirectory = $1.string },
            write: { .string($0.stateDirectory) }
        )
    }

    static let store = FileKeys<StoreSpec, StoreSpec>(
        "store",
        "The store that the members run."
    ) { keys in
        keys.add(
            "kind",
            .choice(StoreKind.allCases.map(\.rawValue)),
            "The store kind. Default: etcd, or tern on a machine without etcd.",
            read: { $0.kind = $1.word() ?? $0.kind },
            write: { $0.kind == .custom ? nil : .word($0.kind) }
        )
        keys.add(
            "binary",
            .text(Self.pathForm),
            "The executable: a name to look up in PATH, or a path, relative to this file."
                + " Default: $TERN_ETCD, etcd in PATH, or tern/etcd/usr/bin/etcd under"
                + " $XDG_CACHE_HOME or ~/.cache.",
            read: { $0.binary = $1.string },
            write: { $0.binary.map(JSONText.string) }
        )
        keys.add(
            "version",
            .text(Self.wordForm),
            "The required version, such as \"3.4.23\". Default: the version that the"
                + " executable reports.",
            read: { $0.version = $1.string },
            write: { $0.version.map(JSONText.string) }
        )
        keys.add(
            "release",
            .text(Self.releaseForm),
            "The etcd release of the real cluster that this file copies, or unknown. The lab runs the"
                + " nearest release at hand, and says if it differs. Not for a single member.",
            read: { $0.release = $1.string },
            write: { $0.release.map(JSONText.string) }
        )
        keys.add(
            "profile",
            Self.profile.shape,
            "The command line and the features of a store other than etcd and ternd. Not for a single member.",
            check: {
                ($0.kind, $0.profile) = (.custom, Self.profile.read($1, over: StoreProfile(), &$2))
            },
            write: { $0.profile.map(Self.profile.document) }
        )
        keys.add(
            "flags",
            Self.flags,
            "Additional flags for every member, without leading dashes.",
            read: { $0.flags = $1.settings(ServerFlag.init) }
        )
        keys.add(
            "terndFlags",
            Self.flags,
            "Flags for the members that run ternd, in a file that serves both stores.",
            read: { $0.terndFlags = $1.settings(ServerFlag.init) }
        )
        keys.add(
            "environment",
            EnvironmentDescription.shape,
            EnvironmentDescription.summary("Environment variables for every member."),
            read: { $0.environment = EnvironmentDescription.read($1) }
        )
    }

    static let profile = FileKeys<StoreProfile, StoreProfile>(
        "profile",
        "An etcd-compatible store."
    ) { keys in
        keys.add(
            "name",
            .text(Self.identifierForm("a store name")),
            required: true,
            "The store's name in messages and reports.",
            read: { $0.name = $1.string ?? "" },
            write: { .string($0.name) }
        )
        keys.add(
            "arguments",
            ServiceDescription.words,
            required: true,
            "A member's arguments, with placeholders such as {name}, {dataDirectory} and {listenClient}.",
            read: { $0.arguments = $1.words },
            write: { .strings($0.arguments) }
        )
        keys.add(
            "versionArguments",
            ServiceDescription.words,
            "The arguments that print the version. Default: it is not asked.",
            read: { $0.versionArguments = $1.words },
            write: { $0.versionArguments.isEmpty ? nil : .strings($0.versionArguments) }
        )
        keys.add(
            "notify",
            .boolean,
            "Whether a member reports readiness with sd_notify. The lab always waits for a linearizable read. Default: false.",
            read: { $0.notifies = $1.boolean ?? false },
            write: { .boolean($0.notifies) }
        )
        keys.add(
            "etcdFiles",
            .boolean,
            "Whether the data directory has etcd's layout and formats. Default: false.",
            read: { if $1.boolean == true { $0.lacks = [] } },
            write: { .boolean(!$0.lacks.contains(.etcdFiles)) }
        )
        keys.add(
            "lacks",
            .list(
                .choice(StoreFeature.allCases.filter { $0 != .etcdFiles }.map(\.rawValue)),
                count: 0...100
            ),
            "The calls and response fields that the store lacks. Default: none.",
            read: { $0.lacks += $1.words.compactMap(StoreFeature.init) },
            write: { .strings($0.lacks.filter { $0 != .etcdFiles }.map(\.rawValue)) }
        )
        keys.add(
            "exits",
            ExitsDescription.shape,
            ExitsDescription.summary,
            check: { $0.exits = ExitsDescription.read($1, &$2) },
            write: { ExitsDescription.document($0.exits) }
        )
    }

    static let member = FileKeys<MemberSpec, ResolvedMember>(
        "member",
        "One member of the cluster."
    ) { keys in
        keys.add(
            "name",
            .text(Self.memberNameForm),
            required: true,
            "The member's name, unique in the cluster.",
            read: { $0.name = $1.string ?? "" },
            write: { .string($0.name) }
        )
        keys.add(
            "host",
            .text(Self.hostForm),
            "The host that the member runs on, as ssh knows it. Default: its address, or this machine.",
            read: { $0.host = $1.string },
            write: { $0.networkNumber == nil ? .string($0.host) : nil }
        )
        keys.add(
            "zone",
            .text(ZonesDescription.nameForm),
            "The member's zone. Default: the next of zones.names.",
            read: { $0.zone = $1.string },
            write: { $0.zone.map(JSONText.string) }
        )
        keys.add(
            "address",
            .text(Self.hostForm),
            "The address in the member's URLs. Default: the host, or 127.0.0.1.",
            read: { $0.address = $1.string }
        )
        keys.add(
            "ports",
            Self.memberPorts.shape,
            "The member's ports.",
            check: { $0 = Self.memberPorts.read($1, over: $0, &$2) },
            write: { $0.networkNumber == nil ? nil : Self.memberPorts.document($0) }
        )
        keys.add(
            "unit",
            .text(Self.unitForm),
            "An existing service that runs the member, such as etcd.service. The lab controls"
                + " it, but never changes its file or its data. Default: a rendered unit.",
            read: { $0.unit = $1.string.map { $0.hasSuffix(".service") ? $0 : "\($0).service" } },
            write: { $0.unit.map(JSONText.string) }
        )
        keys.add(
            "store",
            Self.store.shape,
            "The member's own store. Its kind, binary and version replace the cluster's, and its flags"
                + " and environment are added to the cluster's.",
            check: { $0.readStore($1, &$2) },
            write: {
                $0.store.map {
                    Self.store.document(
                        StoreSpec(kind: $0.kind, binary: $0.binary, version: $0.version)
                    )
                }
            }
        )
        keys.add(
            "urls",
            Self.urls.shape,
            "The member's URLs, overriding the derived ones.",
            check: { $0.urls = Self.urls.read($1, over: $0.urls, &$2) },
            write: { $0.networkNumber == nil ? Self.urls.document($0) : nil }
        )
        keys.add(
            "dataDirectory",
            .text(Self.pathForm),
            "The data directory. Default: data/NAME in the state directory, or"
                + " /var/lib/etcd on another host.",
            read: { $0.dataDirectory = $1.string },
            write: { .string($0.dataDirectory) }
        )
        keys.add(
            "flags",
            Self.flags,
            "Additional flags, which override store.flags.",
            read: { $0.flags += $1.settings(ServerFlag.init) },
            write: { JSONText.settings($0.extraFlags.map { ($0.name, $0.value) }) }
        )
        keys.add(
            "environment",
            EnvironmentDescription.shape,
            EnvironmentDescription.summary(
                "Environment variables, which override those of the store."
            ),
            read: { $0.environment += EnvironmentDescription.read($1) },
            write: { EnvironmentDescription.document($0.environment) }
        )
        keys.add(
            "client",
            Self.client.shape,
            "The TLS files of the lab's client for this member, overriding the cluster's.",
            check: { $0.client = Self.client.read($1, over: ClientFiles(), &$2) },
            write: { $0.client.map(Self.client.document) }
        )
    }

    static let client = FileKeys<ClientFiles, ClientFiles>(
        "client",
        "The TLS files of the lab's client, relative to this file."
    ) { keys in
        keys.add(
            "cacert",
            .text(Self.pathForm),
            "The trusted CA certificates. Default: the member's trusted-ca-file, or the"
                + " system's. With auto-tls, the member's certificate is not verified.",
            read: { $0.cacert = $1.string },
            write: { $0.cacert.map(JSONText.string) }
        )
        keys.add(
            "cert",
            .text(Self.pathForm),
            "The client certificate.",
            read: { $0.cert = $1.string },
            write: { $0.cert.map(JSONText.string) }
        )
        keys.add(
            "key",
            .text(Self.pathForm),
            "The private key of the client certificate.",
            read: { $0.key = $1.string },
            write: { $0.key.map(JSONText.string) }
        )
    }

    static let clusterPorts = FileKeys<MemberSpec, ResolvedMember>(
        "ports",
        "The ports of the first member at an address, incremented for each additional"
            + " member."
    ) { keys in
        keys.add(
            "client",
            Self.port,
            required: true,
            "The client port.",
            read: { $0.clientPort = $1.integer }
        )
        keys.add(
            "peer",
            Self.port,
            required: true,
            "The peer port.",
            read: { $0.peerPort = $1.integer }
        )
    }

    static let memberPorts = FileKeys<MemberSpec, ResolvedMember>(
        "ports",
        "The ports of one member."
    ) { keys in
        keys.add(
            "client",
            Self.port,
            "The client port.",
            read: { $0.clientPort = $1.integer },
            write: { .integer($0.advertiseClientURL.port) }
        )
        keys.add(
            "peer",
            Self.port,
            "The peer port.",
            read: { $0.peerPort = $1.integer },
            write: { .integer($0.advertisePeerURL.port) }
        )
    }

    private static let oneOrMoreURLs = YAMLShape.either([
        .text(Self.urlForm), .list(.text(Self.urlForm), count: 1...20),
    ])

    private static func document(of first: MemberURL, and more: [MemberURL]?) -> JSONText {
        guard let more else { return .string("\(first)") }
        return .strings(([first] + more).map { "\($0)" })
    }

    static let urls = FileKeys<MemberSpec.URLs, ResolvedMember>(
        "urls",
        "The URLs of one member."
    ) { keys in
        keys.add(
            "listenClient",
            Self.oneOrMoreURLs,
            "The URL to listen on for client traffic, or a list of them.",
            check: { ($0.listenClient, $0.moreListenClient) = $1.urls(&$2) },
            write: { Self.document(of: $0.listenClientURL, and: $0.moreListenClientURLs) }
        )
        keys.add(
            "advertiseClient",
            Self.oneOrMoreURLs,
            "The URL advertised to clients, or a list of them. The lab uses the first.",
            check: { ($0.advertiseClient, $0.moreAdvertiseClient) = $1.urls(&$2) },
            write: { Self.document(of: $0.advertiseClientURL, and: $0.moreAdvertiseClientURLs) }
        )
        keys.add(
            "listenPeer",
            .text(Self.urlForm),
            "The URL to listen on for peer traffic.",
            check: { $0.listenPeer = $1.url(&$2) },
            write: { .string("\($0.listenPeerURL)") }
        )
        keys.add(
            "advertisePeer",
            .text(Self.urlForm),
            "The URL advertised to peers.",
            check: { $0.advertisePeer = $1.url(&$2) },
            write: { .string("\($0.advertisePeerURL)") }
        )
    }

    static let systemd = FileKeys<SystemdSpec, SystemdSettings>(
        "systemd",
        "The settings of the rendered units."
    ) { keys in
        keys.add(
            "restart",
            .choice(RestartPolicy.allCases.map(\.rawValue)),
            "The restart policy. Default: no for a proxied cluster, where the experiment"
                + " controls restarts, otherwise on-failure.",
            read: { $0.restart = $1.word() },
            write: { .word($0.restart) }
        )
        keys.add(
            "restartDelay",
            .duration,
            "The delay before a restart. Default: 100ms proxied, otherwise 5s.",
            read: { $0.restartDelayMilliseconds = $1.milliseconds },
            write: { .milliseconds($0.restartDelayMilliseconds) }
        )
        keys.add(
            "startLimitBurst",
            .integer(0...10_000),
            "The maximum number of starts in startLimitInterval; 0 disables the limit."
                + " Default: no limit, or 5 if direct links have a startLimitInterval.",
            read: { $0.startLimitBurst = $1.integer },
            write: { .integer($0.startLimitBurst) }
        )
        keys.add(
            "startLimitInterval",
            .duration,
            "The interval of startLimitBurst. Default: 2m if direct links have a startLimitBurst, otherwise 0s.",
            read: { $0.startLimitIntervalMilliseconds = $1.milliseconds },
            write: { .milliseconds($0.startLimitIntervalMilliseconds) }
        )
        keys.add(
            "timeoutStop",
            .duration,
            "The timeout of a graceful stop, before SIGKILL. Default: 10s proxied, otherwise"
                + " 90s.",
            read: { $0.timeoutStopMilliseconds = $1.milliseconds },
            write: { .milliseconds($0.timeoutStopMilliseconds) }
        )
        keys.add(
            "killSignal",
            .text(Self.signalForm),
            "The signal of a graceful stop. Default: SIGTERM.",
            read: { $0.killSignal = $1.string },
            write: { .string($0.killSignal) }
        )
        keys.add(
            "openFiles",
            .integer(64...1_048_576),
            "The limit on open files and connections. Default: 65536, or this machine's"
                + " limit if that is lower.",
            read: { $0.openFilesMax = $1.integer },
            write: { .integer($0.openFilesMax) }
        )
        keys.add(
            "watchdog",
            .duration,
            "The watchdog timeout of ternd members. systemd also ends a paused member after it."
                + " Default: no watchdog.",
            read: { $0.watchdogMilliseconds = $1.milliseconds },
            write: { $0.watchdogMilliseconds.map(JSONText.milliseconds) }
        )
        keys.add(
            "user",
            .text(Self.accountForm),
            "The account that runs the process.",
            read: { $0.user = $1.string },
            write: { $0.user.map(JSONText.string) }
        )
        keys.add(
            "group",
            .text(Self.accountForm),
            "The group that runs the process.",
            read: { $0.group = $1.string },
            write: { $0.group.map(JSONText.string) }
        )
        keys.add(
            "hardening",
            .boolean,
            "Whether the unit sandboxes the process. Default: true.",
            read: { $0.isHardened = $1.boolean },
            write: { .boolean($0.isHardened) }
        )
    }
}
