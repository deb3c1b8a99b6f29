/// What a cluster file may say: read by the strict reader and printed by `tern schema cluster`.
package enum ClusterDescription {
    static let nameForm = YAMLText(
        "a cluster name",
        pattern: "[a-z0-9]+(-[a-z0-9]+)*",
        rule: "lower-case letters and digits, with single dashes between them"
    )
    package static let memberNameForm = YAMLText(
        "a member name",
        pattern: "[A-Za-z0-9][A-Za-z0-9._-]{0,62}",
        rule: "letters, digits, dots, dashes and underscores, at most 63"
    )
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
        pattern: "[A-Za-z0-9:][A-Za-z0-9.:_-]*"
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
    static let pathForm = YAMLText("a path")
    static let accountForm = YAMLText("an account name", pattern: "[A-Za-z_][A-Za-z0-9_-]*")
    static let unitForm = YAMLText("the name of a service", pattern: "[A-Za-z0-9][A-Za-z0-9:_.@-]*")

    static let port = YAMLShape.integer(1...65_535)
    static let environment = YAMLShape.table(keys: Self.variableNameForm, .scalar)
    static let flags = YAMLShape.table(keys: Self.flagNameForm, .scalar)

    package static let cluster = YAMLObject(
        "cluster",
        "A cluster that Tern renders as units, starts and tests.",
        [
            YAMLField(
                "apiVersion",
                .choice(["tern/v1"]),
                required: true,
                "The version of this format."
            ),
            YAMLField(
                "kind",
                .choice(["Cluster"]),
                required: true,
                "The kind of file."
            ),
            YAMLField(
                "name",
                .text(Self.nameForm),
                required: true,
                "The cluster's name; units, state and sockets are named after it."
            ),
            YAMLField(
                "token",
                .text(Self.wordForm),
                "The initial cluster token, from which the cluster and member IDs are derived. Default: the name."
            ),
            YAMLField(
                "initialState",
                .choice(InitialState.allCases.map(\.rawValue)),
                "Whether the members bootstrap a new cluster or join an existing one. Default: new."
            ),
            YAMLField(
                "store",
                .object(Self.store),
                "The store that the members run. Default: etcd, or ternd on a machine without etcd."
            ),
            YAMLField(
                "members",
                .either([.integer(1...99), .list(.object(Self.member), count: 1...99)]),
                required: true,
                "The number of members, named n1, n2, …, or a list of members."
            ),
            YAMLField(
                "ports",
                .either([.choice(["auto"]), .object(Self.clusterPorts)]),
                "The ports of the local members. Default: auto, which allocates free ports at"
                    + " startup and keeps them as long as the data exists."
            ),
            YAMLField(
                "links",
                .choice(LinkMode.allCases.map(\.rawValue)),
                "The path of the traffic: through the lab's proxies, which can cut and delay it, direct, or"
                    + " between network namespaces, which can drop packets."
                    + " Default: proxy when all members are on this machine, otherwise direct."
            ),
            YAMLField(
                "launcher",
                .choice(Launcher.allCases.map(\.rawValue)),
                "The program that runs the members: the lab itself, the user's systemd manager, or the"
                    + " system manager of each host. Default: process, or systemd if all members"
                    + " are on other hosts."
            ),
            YAMLField(
                "copyBinary",
                .boolean,
                "Whether the store's binary is found on this machine and copied to the other hosts."
                    + " Default: false."
            ),
            YAMLField(
                "scheme",
                .choice(["http", "https"]),
                "The scheme of all derived URLs. Default: http, or https with tls: auto. Otherwise"
                    + " store.flags names the certificates for https."
            ),
            YAMLField(
                "tls",
                .choice(Automatic.allCases.map(\.rawValue)),
                "With auto, the lab generates a CA and certificates, and clients and peers"
                    + " use mutual TLS. Default: determined by scheme and the flags."
            ),
            YAMLField(
                "client",
                .object(Self.client),
                "The TLS files of the lab's client, for members with their own certificates."
            ),
            YAMLField(
                "users",
                .choice(Automatic.allCases.map(\.rawValue)),
                "With auto, the lab creates the user root with a random password, enables authentication, and"
                    + " logs in as root. Default: no users."
            ),
            YAMLField(
                "systemd",
                .object(Self.systemd),
                "The restart policy, limits and account of the rendered units."
            ),
            YAMLField(
                "stateDirectory",
                .text(Self.pathForm),
                "The directory for the data, logs and units of the local members, relative"
                    + " to this file. Default: tern/clusters/NAME under $XDG_STATE_HOME or"
                    + " ~/.local/state."
            ),
        ]
    )

    static let store = YAMLObject(
        "store",
        "The store that the members run.",
        [
            YAMLField(
                "kind",
                .choice(StoreKind.allCases.map(\.rawValue)),
                "The store kind. Default: etcd, or tern on a machine without etcd."
            ),
            YAMLField(
                "binary",
                .text(Self.pathForm),
                "The executable: a name to look up in PATH, or a path, relative to this file."
                    + " Default: $TERN_ETCD, etcd in PATH, or tern/etcd/usr/bin/etcd under"
                    + " $XDG_CACHE_HOME or ~/.cache."
            ),
            YAMLField(
                "version",
                .text(Self.wordForm),
                "The required version, such as \"3.4.23\". Default: the version that the"
                    + " executable reports."
            ),
            YAMLField(
                "flags",
                Self.flags,
                "Additional flags for every member, without leading dashes."
            ),
            YAMLField(
                "environment",
                Self.environment,
                "Environment variables for every member."
            ),
        ]
    )

    static let member = YAMLObject(
        "member",
        "One member of the cluster.",
        [
            YAMLField(
                "name",
                .text(Self.memberNameForm),
                required: true,
                "The member's name, unique in the cluster."
            ),
            YAMLField(
                "host",
                .text(Self.hostForm),
                "The host that the member runs on, as ssh knows it. Default: its address, or this machine."
            ),
            YAMLField(
                "address",
                .text(Self.hostForm),
                "The address in the member's URLs. Default: the host, or 127.0.0.1."
            ),
            YAMLField("ports", .object(Self.memberPorts), "The member's ports."),
            YAMLField(
                "unit",
                .text(Self.unitForm),
                "An existing service that runs the member, such as etcd.service. The lab controls"
                    + " it, but never changes its file or its data. Default: a rendered unit."
            ),
            YAMLField(
                "store",
                .object(Self.store),
                "The member's own store. Its kind, binary and version replace the cluster's, and its flags"
                    + " and environment are added to the cluster's."
            ),
            YAMLField(
                "urls",
                .object(Self.urls),
                "The member's URLs, overriding the derived ones."
            ),
            YAMLField(
                "dataDirectory",
                .text(Self.pathForm),
                "The data directory. Default: data/NAME in the state directory, or"
                    + " /var/lib/etcd on another host."
            ),
            YAMLField("flags", Self.flags, "Additional flags, which override store.flags."),
            YAMLField(
                "environment",
                Self.environment,
                "Environment variables, which override those of the store."
            ),
            YAMLField(
                "client",
                .object(Self.client),
                "The TLS files of the lab's client for this member, overriding the cluster's."
            ),
        ]
    )

    static let client = YAMLObject(
        "client",
        "The TLS files of the lab's client, relative to this file.",
        [
            YAMLField(
                "cacert",
                .text(Self.pathForm),
                "The trusted CA certificates. Default: the member's trusted-ca-file, or the"
                    + " system's. With auto-tls, the member's certificate is not verified."
            ),
            YAMLField("cert", .text(Self.pathForm), "The client certificate."),
            YAMLField("key", .text(Self.pathForm), "The private key of the client certificate."),
        ]
    )

    static let clusterPorts = YAMLObject(
        "ports",
        "The ports of the first member at an address, incremented for each additional"
            + " member.",
        [
            YAMLField("client", Self.port, required: true, "The client port."),
            YAMLField("peer", Self.port, required: true, "The peer port."),
        ]
    )

    static let memberPorts = YAMLObject(
        "ports",
        "The ports of one member.",
        [
            YAMLField("client", Self.port, "The client port."),
            YAMLField("peer", Self.port, "The peer port."),
        ]
    )

    static let urls = YAMLObject(
        "urls",
        "The URLs of one member.",
        [
            YAMLField(
                "listenClient",
                .text(Self.urlForm),
                "The URL to listen on for client traffic."
            ),
            YAMLField("advertiseClient", .text(Self.urlForm), "The URL advertised to clients."),
            YAMLField(
                "listenPeer",
                .text(Self.urlForm),
                "The URL to listen on for peer traffic."
            ),
            YAMLField("advertisePeer", .text(Self.urlForm), "The URL advertised to peers."),
        ]
    )

    static let systemd = YAMLObject(
        "systemd",
        "The settings of the rendered units.",
        [
            YAMLField(
                "restart",
                .choice(RestartPolicy.allCases.map(\.rawValue)),
                "The restart policy. Default: no for a proxied cluster, where the experiment"
                    + " controls restarts, otherwise on-failure."
            ),
            YAMLField(
                "restartDelay",
                .duration,
                "The delay before a restart. Default: 100ms proxied, otherwise 5s."
            ),
            YAMLField(
                "startLimitBurst",
                .integer(0...10_000),
                "The maximum number of starts in startLimitInterval; 0 disables the limit."
                    + " Default: 0 proxied, otherwise 5."
            ),
            YAMLField(
                "startLimitInterval",
                .duration,
                "The interval of startLimitBurst. Default: 0s proxied, otherwise 2m."
            ),
            YAMLField(
                "timeoutStop",
                .duration,
                "The timeout of a graceful stop, before SIGKILL. Default: 10s proxied, otherwise"
                    + " 90s."
            ),
            YAMLField(
                "killSignal",
                .text(Self.signalForm),
                "The signal of a graceful stop. Default: SIGTERM."
            ),
            YAMLField(
                "openFiles",
                .integer(64...1_048_576),
                "The limit on open files and connections. Default: 65536, or this machine's"
                    + " limit if that is lower."
            ),
            YAMLField(
                "watchdog",
                .duration,
                "The watchdog timeout of ternd members. systemd also ends a paused member after it."
                    + " Default: no watchdog."
            ),
            YAMLField("user", .text(Self.accountForm), "The account that runs the process."),
            YAMLField("group", .text(Self.accountForm), "The group that runs the process."),
            YAMLField(
                "hardening",
                .boolean,
                "Whether the unit sandboxes the process. Default: true."
            ),
        ]
    )
}
