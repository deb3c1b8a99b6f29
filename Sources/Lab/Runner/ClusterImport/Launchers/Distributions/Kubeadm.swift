import YAMLFiles

/// kubeadm's ClusterConfiguration, by itself or in the ConfigMap kubeadm-config.
enum Kubeadm {
    private static let flags = [
        Launch.corruptCheck, Launch.progressInterval, "--snapshot-count=10000",
        "--listen-metrics-urls=http://127.0.0.1:2381",
    ]
    /// The probes of kubeadm's static pod.
    private static let container = """
        livenessProbe: {httpGet: {path: /livez, port: 2381}, initialDelaySeconds: 10, timeoutSeconds: 15, failureThreshold: 8}
        startupProbe: {httpGet: {path: /readyz, port: 2381}, initialDelaySeconds: 10, timeoutSeconds: 15, failureThreshold: 24}
        """

    static func matches(_ document: YAMLValue) -> Bool {
        Self.isConfiguration(document) || document[path: "data.ClusterConfiguration"] != nil
    }

    /// Other installers, such as KubeSphere, have a kind of the same name.
    private static func isConfiguration(_ document: YAMLValue) -> Bool {
        let isOwnGroup = document["apiVersion"]?.text.hasPrefix("kubeadm.") ?? true
        return document["kind"]?.string == "ClusterConfiguration" && isOwnGroup
    }

    /// The configurations among documents, including those in a ConfigMap.
    static func configurations(in documents: [YAMLValue]) throws(YAMLError) -> [YAMLValue] {
        var all = documents
        for entry in documents.flatMap({ $0["data"]?.entries ?? [] })
        where entry.key == "ClusterConfiguration" {
            all += try Input.File(embedded: entry).documents()
        }
        return all.filter(Self.isConfiguration)
    }

    static func members(
        of documents: [YAMLValue],
        _ input: inout Input
    ) throws(YAMLError) -> [Member] {
        let configurations = try Self.configurations(in: documents)
        guard let position = configurations.first?.position else { return [] }
        var launch = Launch(distribution: "kubeadm", flags: Self.flags, at: position, &input)
        launch.podContainer = try StrictYAML.parse(Self.container, file: position.file)
        for document in configurations {
            if let external = document[path: "etcd.external"] {
                throw YAMLError(
                    at: external.position,
                    "this cluster has an external etcd; import the unit or the manifest of one of its members"
                )
            }
            let local = document[path: "etcd.local"]
            launch.add(local, reading: ["imageTag", "extraEnvs", "dataDir"], &input)
            if let directory = local?["dataDir"] { launch.storage.dataDirectory = directory.text }
            launch.noteRelease(in: local?["imageTag"]?.text ?? "")
            for item in local?["extraEnvs"]?.items ?? [] {
                let name = item["name"]?.text ?? ""
                let value = item["value"]?.text ?? Placeholder.unknown(name)
                launch.variables.set(name, value, at: item.position)
            }
        }
        return try launch.members(&input)
    }
}
