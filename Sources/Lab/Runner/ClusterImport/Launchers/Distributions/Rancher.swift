import Clusters
import YAMLFiles

/// The `config.yaml` of a server of k3s or RKE2, its drop-ins, and the command line of its unit.
enum Rancher {
    private static let flags = [
        Launch.corruptCheck, "--election-timeout=5000", "--heartbeat-interval=500",
        "--snapshot-count=10000",
    ]
    /// Keys that only a server of k3s or RKE2 has.
    private static let distinctiveKeys: Set = [
        "cluster-init", "control-plane-resource-limits", "datastore-endpoint", "disable-etcd",
        "etcd-arg", "etcd-arg+", "etcd-disable-snapshots", "etcd-expose-metrics", "etcd-s3",
        "etcd-snapshot-retention", "etcd-snapshot-schedule-cron", "kube-apiserver-arg", "tls-san",
        "write-kubeconfig-mode", "kube-apiserver-arg+", "kube-controller-manager-arg",
        "kube-controller-manager-arg+",
    ]

    static func matches(_ document: YAMLValue) -> Bool {
        if !document.keyNames.isDisjoint(with: Self.distinctiveKeys) { return true }
        // Charts and playbooks have the key cni too, but their other keys are no flags.
        return document["cni"] != nil
            && document.entries.allSatisfy { !$0.value.isMapping && !$0.key.contains(/[A-Z_]/) }
    }

    static func members(
        of documents: [YAMLValue],
        _ input: inout Input
    ) throws(YAMLError) -> [Member] {
        try Self.checkDatastore(of: documents, &input)
        try Self.checkServersAgree(in: documents, input)
        let arguments = Self.list("etcd-arg", in: documents)
        for document in documents {
            input.dropped.formUnion(
                document.keyNames.filter { $0.contains(/^etcd-(?!arg)|^cluster-reset|probe/) }
            )
        }
        Self.readBackups(of: documents, &input)
        if documents.count == input.rancherCommands.count {
            input.note("If this server has a config.yaml, its settings are missing; give it too.")
        }
        let position = (arguments.first ?? documents[0]).position
        var launch = Launch(distribution: "k3s and RKE2", flags: Self.flags, at: position, &input)
        launch.storage.dataDirectory = Self.list("data-dir", in: documents).last?.text
        let unit = input.components.first { $0.rancherConfiguration != nil }
        if let unit { Self.apply(unit, to: &launch, &input) }
        if unit?.program != "k3s" {
            launch.hasUnknownProbe = true
            input.note(
                "If this is RKE2 and not k3s, the copy lacks RKE2's liveness probe, which depends on its release; to include it, import agent/pod-manifests/etcd.yaml and server/db/etcd/config instead."
            )
        }
        launch.words += arguments.map { "--\($0.text.drop { $0 == "-" })" }
        for item in documents.flatMap({ $0["control-plane-resource-limits"]?.asList ?? [] }) {
            for limit in item.text.split(separator: ",") where limit.hasPrefix("etcd-memory=") {
                let size = String(limit.trimmingPrefix("etcd-memory="))
                try launch.limitMemory(to: size, in: .kubernetes, at: item.position, &input)
            }
        }
        return try launch.members(&input)
    }

    /// The files of one server override each other, but those of several must not.
    private static func checkServersAgree(
        in documents: [YAMLValue],
        _ input: Input
    ) throws(YAMLError) {
        let commands = input.rancherCommands
        let files = Dictionary(
            grouping: documents.dropLast(commands.count),
            by: \.position.file.fileName
        )
        for namesakes in [commands] + files.sorted(by: { $0.key < $1.key }).map(\.value) {
            guard let first = namesakes.first else { continue }
            let arguments = Self.list("etcd-arg", in: [first]).map(\.text)
            let other = namesakes.first {
                $0.position.file != first.position.file
                    && Self.list("etcd-arg", in: [$0]).map(\.text) != arguments
            }
            guard let other else { continue }
            throw YAMLError(
                at: other.position,
                "this server has another etcd-arg than that of \(first.position.file); import one server at a time"
            )
        }
    }

    /// etcd runs in the process of k3s, and so restarts with it; that of RKE2 runs in a pod.
    private static func apply(
        _ unit: ComponentCommand,
        to launch: inout Launch,
        _ input: inout Input
    ) {
        let own = unit.launch
        for name in own.words.compactMap(Placeholder.unsetName(of:)) {
            input.note("Nothing in the input sets \(name), so it adds no flag.")
        }
        guard unit.program == "k3s" else { return }
        (launch.limits, launch.ignoresFailure) = (own.limits, own.ignoresFailure)
        input.dropped.formUnion(own.unreadDirectives.union(own.variables.all.keys))
        // The limit is for all of Kubernetes.
        if own.limits?.memory != .unlimited { input.dropped.insert("MemoryMax") }
    }

    /// The items of a key; a later file replaces them, or adds to them with a plus after the key.
    static func list(_ key: String, in documents: [YAMLValue]) -> [YAMLValue] {
        var items: [YAMLValue] = []
        for document in documents {
            items = document[key]?.asList ?? items
            items += document["\(key)+"]?.asList ?? []
        }
        return items
    }

    /// Copies a schedule of snapshots that has a constant period.
    private static func readBackups(of documents: [YAMLValue], _ input: inout Input) {
        func value(_ key: String) -> String? { Self.list(key, in: documents).last?.text }
        let (cron, retention) = ("etcd-snapshot-schedule-cron", "etcd-snapshot-retention")
        guard (value("etcd-disable-snapshots") ?? "false") == "false",
            let minutes = value(cron).flatMap(Self.periodMinutes),
            let keep = Int(value(retention) ?? "5"), (1...10_000).contains(keep)
        else { return }
        input.backups = (minutes, keep)
        input.dropped.subtract([cron, retention])
    }

    /// Nil unless the schedule has one of the common forms with a constant period.
    private static func periodMinutes(ofCron text: String) -> Int? {
        func step(_ field: Substring, dividing whole: Int) -> Int? {
            if field == "*" { return 1 }
            if Int(field) != nil { return whole }
            guard let step = Int(field.trimmingPrefix("*/")), step > 0 else { return nil }
            return whole.isMultiple(of: step) ? step : nil
        }
        let fields = text.split(separator: " ")
        guard fields.dropFirst(2) == ["*", "*", "*"], let minutes = step(fields[0], dividing: 60),
            let hours = step(fields[1], dividing: 24), minutes == 60 || hours == 1
        else { return nil }
        return minutes * hours
    }

    /// Refuses a server that runs no etcd, and remarks on one that may not.
    private static func checkDatastore(
        of documents: [YAMLValue],
        _ input: inout Input
    ) throws(YAMLError) {
        let entries = documents.flatMap(\.entries)
        if let external = entries.last(where: { $0.key == "datastore-endpoint" }) {
            throw YAMLError(
                at: external.value.position,
                "this cluster has an external datastore; if that is etcd, import the unit or the manifest of one of its members"
            )
        }
        if let entry = entries.last(where: { $0.key == "disable-etcd" }), entry.value.text == "true"
        {
            throw YAMLError(
                at: entry.position,
                "this server runs no etcd; give the configuration of one that does"
            )
        }
        if !entries.contains(where: { $0.key.contains(/^(cluster-init|server|cni)$|^etcd-/) }) {
            input.note(
                "If \(documents[0].position.file) is for k3s, it does not turn on etcd; k3s uses SQLite unless it has cluster-init or server."
            )
        }
    }
}
