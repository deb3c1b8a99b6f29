import YAMLFiles

/// The configurations of Kubernetes distributions, which give only their additions to built-in flags.
extension Launch {
    static let corruptCheck = "--experimental-initial-corrupt-check=true"
    static let progressInterval = "--experimental-watch-progress-notify-interval=5s"
    private static let mutualTLS = ["", "peer-"].flatMap {
        ["--\($0)cert-file=lab", "--\($0)trusted-ca-file=lab"]
    }

    /// The etcd of a distribution, with mutual TLS and the built-in `flags`.
    init(
        distribution name: String,
        flags: [String],
        at position: SourcePosition,
        _ input: inout Input
    ) {
        self.init("etcd", at: position, input)
        self.storage = Storage.host
        self.isControlPlane = true
        self.findsMembers = true
        self.builtInFlags = flags
        self.words = ["etcd"] + Self.mutualTLS + flags
        input.note(
            "The copy also has the settings that recent releases of \(name) give etcd by default."
        )
    }

    /// Adds the `extraArgs` of a section.
    mutating func add(_ section: YAMLValue?, reading keys: [String], _ input: inout Input) {
        let arguments = section?["extraArgs"]
        self.position = arguments?.position ?? self.position
        self.words += arguments?.extraArguments ?? []
        input.dropped.formUnion(
            (section?.entries ?? []).map(\.key).filter { $0 != "extraArgs" && !keys.contains($0) }
        )
    }
}

extension YAMLValue {
    /// The arguments in an `extraArgs`, which is a mapping or a list of names and values.
    var extraArguments: [String] {
        self.entries.map { "--\($0.key)=\($0.value.asList.map(\.text).joined(separator: ","))" }
            + self.items.map { "--\($0["name"]?.text ?? "")=\($0["value"]?.text ?? "")" }
    }
}
