import ClusterModel
import YAMLFiles

/// The configurations of Kubernetes distributions, which give only their additions to built-in flags.
extension Launch {
    private static let mutualTLS = ["", "peer-"].flatMap {
        ["--\($0)cert-file=lab", "--\($0)trusted-ca-file=lab"]
    }
    private static let corruptCheck = "--experimental-initial-corrupt-check=true"
    private static let progressInterval = "--experimental-watch-progress-notify-interval=5s"
    /// Keys that only a server of k3s or RKE2 has.
    private static let rancherKeys = [
        "etcd-arg", "etcd-arg+", "cluster-init", "tls-san", "write-kubeconfig-mode",
        "datastore-endpoint", "cni",
        "kube-apiserver-arg", "etcd-expose-metrics", "etcd-snapshot-schedule-cron",
    ]
    /// The probes of kubeadm's static pod.
    private static let kubeadmContainer = """
        livenessProbe: {httpGet: {path: /livez, port: 2381}, initialDelaySeconds: 10, timeoutSeconds: 15, failureThreshold: 8}
        startupProbe: {httpGet: {path: /readyz, port: 2381}, initialDelaySeconds: 10, timeoutSeconds: 15, failureThreshold: 24}
        """

    /// Nil if the document belongs to no distribution.
    init?(distribution document: YAMLValue, _ input: inout Input) throws(YAMLError) {
        self.init("etcd", at: document.position, input)
        (self.isControlPlane, self.findsMembers) = (true, true)
        let name: String
        if document["kind"]?.string == "ClusterConfiguration" {
            name = "kubeadm"
            try self.read(kubeadm: document, &input)
        } else if document["kind"] == nil,
            document[path: "cluster.etcd"] != nil
                || document["machine"] != nil && document["cluster"] != nil
        {
            name = "Talos"
            self.words = [
                Self.corruptCheck, Self.progressInterval,
                "--experimental-compact-hash-check-enabled=true",
            ]
            self.add(document[path: "cluster.etcd"], reading: ["image", "ca"], &input)
            self.noteRelease(in: document[path: "cluster.etcd.image"]?.text.fileName ?? "")
        } else if document["kind"] == nil, Self.rancherKeys.contains(where: { document[$0] != nil })
        {
            name = "k3s and RKE2"
            try self.read(rancher: document, &input)
        } else {
            return nil
        }
        self.words = ["etcd"] + Self.mutualTLS + self.words
        input.note(
            "The copy also has the settings that recent releases of \(name) give etcd by default."
        )
    }

    private mutating func read(kubeadm document: YAMLValue, _ input: inout Input) throws(YAMLError)
    {
        if let external = document[path: "etcd.external"] {
            throw YAMLError(
                at: external.position,
                "this cluster has an external etcd; import the unit or the manifest of one of its members"
            )
        }
        let local = document[path: "etcd.local"]
        self.words = [
            Self.corruptCheck, Self.progressInterval, "--snapshot-count=10000",
            "--listen-metrics-urls=http://127.0.0.1:2381",
        ]
        self.add(local, reading: ["imageTag", "extraEnvs", "dataDir"], &input)
        self.noteRelease(in: local?["imageTag"]?.text ?? "")
        for item in local?["extraEnvs"]?.items ?? [] {
            let name = item["name"]?.text ?? ""
            self.variables.set(
                name,
                item["value"]?.text ?? Placeholder.unknown(name),
                at: item.position
            )
        }
        self.podContainer = try StrictYAML.parse(
            Self.kubeadmContainer,
            file: document.position.file
        )
    }

    /// Adds the `extraArgs` of a section, which are a mapping or a list of names and values.
    private mutating func add(_ section: YAMLValue?, reading keys: [String], _ input: inout Input) {
        let arguments = section?["extraArgs"]
        self.position = arguments?.position ?? self.position
        self.additions += (arguments?.entries ?? []).map {
            "--\($0.key)=\($0.value.asList.map(\.text).joined(separator: ","))"
        }
        self.additions += (arguments?.items ?? []).map {
            "--\($0["name"]?.text ?? "")=\($0["value"]?.text ?? "")"
        }
        input.dropped.formUnion(
            (section?.entries ?? []).map(\.key).filter { $0 != "extraArgs" && !keys.contains($0) }
        )
    }

    private mutating func read(rancher document: YAMLValue, _ input: inout Input) throws(YAMLError)
    {
        if let external = document["datastore-endpoint"] {
            throw YAMLError(
                at: external.position,
                "this cluster has an external datastore; if that is etcd, import the unit or the manifest of one of its members"
            )
        }
        let items = ["etcd-arg", "etcd-arg+"].flatMap { document[$0]?.asList ?? [] }
        self.position = items.first?.position ?? self.position
        self.words = [
            Self.corruptCheck, "--election-timeout=5000", "--heartbeat-interval=500",
            "--snapshot-count=10000",
        ]
        self.additions = items.map { "--\($0.text.drop { $0 == "-" })" }
        self.replacesAdditions = document["etcd-arg"] != nil
        if !document.entries.contains(where: {
            $0.key.contains(/^(cluster-init|server|cni)$|^etcd-/)
        }) {
            input.note(
                "\(document.position.file) does not turn on etcd; k3s uses SQLite unless it has cluster-init or server."
            )
        }
        let limits = document["control-plane-resource-limits"]?.asList.flatMap { item in
            item.text.split(separator: ",").map { ($0, item.position) }
        }
        if let (limit, position) = limits?.last(where: { $0.0.hasPrefix("etcd-memory=") }) {
            let size = String(limit.trimmingPrefix("etcd-memory="))
            try self.limitMemory(to: size, in: .kubernetes, at: position, &input)
        }
        input.dropped.formUnion(
            document.entries.map(\.key).filter { $0.contains(/^etcd-(?!arg)|probe/) }
        )
    }
}
