import YAMLFiles

/// The Kubernetes objects of the input.
struct KubernetesObjects {
    private static let readContainerKeys: Set = [
        "name", "image", "command", "args", "env", "envFrom", "ports", "volumeMounts", "resources",
        "livenessProbe", "startupProbe",
    ]
    private static let readPodKeys: Set = [
        "containers", "volumes", "hostNetwork", "terminationGracePeriodSeconds",
    ]

    /// The keys of the volumes that end with their pod.
    private static let keysOfVolumesWithinPod: Set = [
        "name", "emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI", "image",
    ]

    let objects: [YAMLValue]

    /// Whether a document has pods, or is a ConfigMap that they can refer to.
    static func matches(_ document: YAMLValue) -> Bool {
        Self.podSpec(of: document) != nil
            || document["kind"]?.string == "ConfigMap" && !Kubeadm.matches(document)
    }

    static func members(of objects: [YAMLValue], _ input: inout Input) throws(YAMLError) -> [Member]
    {
        try Self(objects: objects).members(&input)
    }

    /// The specification of an object's pods; nil if it has none.
    static func podSpec(of object: YAMLValue) -> YAMLValue? {
        [object[path: "spec.template.spec"], object["spec"]].compactMap(\.self).first {
            $0["containers"] != nil
        }
    }

    /// Whether a controller has created an object, so that both describe the same members.
    private static func owns(_ controller: YAMLValue, _ object: YAMLValue) -> Bool {
        let namespaces = [controller, object].compactMap { $0[path: "metadata.namespace"]?.text }
        guard Set(namespaces).count <= 1, let kind = controller["kind"]?.text,
            let name = controller[path: "metadata.name"]?.text
        else { return false }
        guard let owners = object[path: "metadata.ownerReferences"] else {
            let stem = object[path: "metadata.name"]?.text.replacing(/-\d+$/, with: "-")
            return kind == "StatefulSet" && object["kind"]?.text == "Pod" && stem == "\(name)-"
        }
        return owners.items.contains { owner in
            // The ReplicaSet between a Deployment and its pods may be missing from the input.
            if kind == "Deployment", owner["kind"]?.text == "ReplicaSet" {
                return owner["name"]?.text.replacing(/-\w+$/, with: "") == name
            }
            return owner["kind"]?.text == kind && owner["name"]?.text == name
        }
    }

    /// The members of all pods; a pod that is named for etcd must have one.
    func members(_ input: inout Input) throws(YAMLError) -> [Member] {
        var members: [Member] = []
        let controllers = self.objects.filter { $0[path: "spec.template.spec"] != nil }
        for object in self.objects where !["Job", "CronJob"].contains(object["kind"]?.string) {
            guard let spec = Self.podSpec(of: object) else { continue }
            if controllers.contains(where: { Self.owns($0, object) }) { continue }
            let containers = spec["containers"]?.items ?? []
            let named = containers.filter { $0["name"]?.string == "etcd" }
            let candidates =
                named.isEmpty
                ? containers.filter { Launch.isEtcd(image: $0["image"]?.text ?? "") } : named
            for container in candidates {
                var launch = try self.launch(of: container, in: spec, of: object, &input)
                if object[path: "spec.template"] != nil {
                    let replicas = object[path: "spec.replicas"]?.text ?? "1"
                    launch.replicas =
                        object["kind"]?.string == "DaemonSet"
                        ? nil : Int(Placeholder.filling(replicas, from: input.supplied))
                    // The list of members may be in a Secret.
                    launch.findsMembers = launch.replicas == nil || launch.variables.isOpen
                }
                guard let member = try launch.member(&input) else {
                    if named.isEmpty { continue }
                    throw launch.lackOfEtcd
                }
                members.append(member)
                let resources = (container["resources"]?.entries ?? []).flatMap { kind in
                    kind.value.entries.map { "\(kind.key).\($0.key)" }
                }
                input.dropped.formUnion(resources.filter { $0 != "limits.memory" })
                input.dropped.formUnion(
                    container.entries.map(\.key).filter { !Self.readContainerKeys.contains($0) }
                )
                input.dropped.formUnion(
                    spec.entries.map(\.key).filter { !Self.readPodKeys.contains($0) }
                )
                input.dropped.formUnion(
                    containers.filter { !candidates.contains($0) }.map {
                        "container \($0["name"]?.text ?? "")"
                    }
                )
            }
        }
        return members
    }

    private func launch(
        of container: YAMLValue,
        in spec: YAMLValue,
        of object: YAMLValue,
        _ input: inout Input
    ) throws(YAMLError) -> Launch {
        let items = (container["command"]?.items ?? []) + (container["args"]?.items ?? [])
        // The longest word is the script, if there is one.
        let position = items.max { $0.text.count < $1.text.count }.flatMap {
            $0.text.contains("\n") ? $0 : items.first
        }?.position
        var launch = Launch(
            object[path: "metadata.name"]?.text ?? "etcd",
            at: position ?? container.position,
            input
        )
        try self.readVariables(of: container, into: &launch, &input)
        func words(_ key: String) -> [String] {
            (container[key]?.items ?? []).map { launch.variables.expandingAsKubelet($0.text) }
        }
        let (command, arguments) = (words("command"), words("args"))
        try input.spend((command + arguments).map(\.utf8.count).reduce(0, +), at: launch.position)
        launch.run(
            command,
            arguments,
            ofImage: Placeholder.filling(container["image"]?.text ?? "", from: input.supplied)
        )
        launch.mounts = self.mounts(of: container, volumes: spec["volumes"]?.items ?? [])
        launch.storage.workingDirectory = container["workingDir"]?.text
        for mount in container["volumeMounts"]?.items ?? [] {
            let medium = Self.medium(ofVolume: mount["name"]?.text, in: spec, of: object)
            let path = Placeholder.filling(mount["mountPath"]?.text ?? "", from: input.supplied)
            launch.storage.mount(medium, at: path)
        }
        launch.podContainer = container
        launch.gracePeriod = spec["terminationGracePeriodSeconds"]?.integer.map {
            .seconds(min(max($0, 0), 86_400))
        }
        launch.isControlPlane =
            object[path: "metadata.labels.tier"]?.string == "control-plane"
            || launch.words.contains { $0.contains("/etc/kubernetes/pki/") }
        if let limit = container[path: "resources.limits.memory"] {
            try launch.limitMemory(to: limit.text, in: .kubernetes, at: limit.position, &input)
        }
        return launch
    }

    private static func medium(
        ofVolume name: String?,
        in spec: YAMLValue,
        of object: YAMLValue
    ) -> Storage.Medium {
        let claims = object[path: "spec.volumeClaimTemplates"]?.items ?? []
        if claims.contains(where: { $0[path: "metadata.name"]?.text == name }) { return .disk }
        guard let volume = spec["volumes"]?.items.first(where: { $0["name"]?.text == name }) else {
            return .unknown
        }
        if volume[path: "emptyDir.medium"]?.text == "Memory" { return .memory }
        if let path = volume[path: "hostPath.path"] { return Storage.host.medium(of: path.text) }
        // Its driver decides whether it outlasts the pod.
        if volume["csi"] != nil { return .unknown }
        // A volume without a source is an emptyDir.
        return volume.keyNames.isSubset(of: Self.keysOfVolumesWithinPod) ? .container : .disk
    }

    private func configMap(_ name: YAMLValue?) -> YAMLValue? {
        self.objects.first {
            $0["kind"]?.string == "ConfigMap" && $0[path: "metadata.name"]?.text == name?.text
        }
        .map { $0["data"] ?? $0 }
    }

    private func readVariables(
        of container: YAMLValue,
        into launch: inout Launch,
        _ input: inout Input
    ) throws(YAMLError) {
        for source in container["envFrom"]?.items ?? [] {
            let name = source[path: "configMapRef.name"]
            if let name, let data = self.configMap(name) {
                for entry in data.entries {
                    launch.variables.set(
                        (source["prefix"]?.text ?? "") + entry.key,
                        entry.value.text,
                        at: entry.position
                    )
                }
            } else if let name, source[path: "configMapRef.optional"]?.boolean != true {
                throw YAMLError(
                    at: name.position,
                    "the settings are in the ConfigMap \(name.text); give its manifest too"
                )
            } else {
                let object =
                    name.map { "the ConfigMap \($0.text)" }
                    ?? "the Secret \(source[path: "secretRef.name"]?.text ?? "")"
                input.note(
                    "The variables of \(object) are not read; give any setting of etcd among them with --set."
                )
                launch.variables.isOpen = true
            }
        }
        for item in container["env"]?.items ?? [] {
            guard let name = item["name"]?.scalarText else { continue }
            let reference = item[path: "valueFrom.configMapKeyRef"]
            let stored = reference.flatMap {
                self.configMap($0["name"])?[$0["key"]?.text ?? ""]?.text
            }
            let value =
                item["valueFrom"] == nil
                ? launch.variables.expandingAsKubelet(item["value"]?.text ?? "")
                : stored ?? Placeholder.unknown(name)
            try input.spend(value.utf8.count, at: item.position)
            launch.variables.set(name, value, at: item.position)
        }
    }

    private func mounts(of container: YAMLValue, volumes: [YAMLValue]) -> [String: Input.File] {
        var files: [String: Input.File] = [:]
        for mount in container["volumeMounts"]?.items ?? [] {
            guard
                let source = volumes.first(where: { $0["name"]?.text == mount["name"]?.text })?[
                    "configMap"
                ],
                let directory = mount["mountPath"]?.text
            else { continue }
            for entry in self.configMap(source["name"])?.entries ?? [] {
                let name =
                    source["items"]?.items.first { $0["key"]?.text == entry.key }?["path"]?.text
                    ?? entry.key
                guard mount["subPath"]?.text ?? name == name else { continue }
                let path =
                    mount["subPath"] == nil
                    ? "/" + (directory.split(separator: "/") + [name[...]]).joined(separator: "/")
                    : directory
                files[path] = Input.File(embedded: entry)
            }
        }
        return files
    }
}

extension Input.File {
    /// The text of a ConfigMap's entry, on the lines that it has in its manifest.
    init(embedded entry: YAMLEntry) {
        self.init(
            path: entry.position.file,
            text: String(repeating: "\n", count: entry.position.line) + entry.value.text
        )
    }
}

extension Variables {
    /// Replaces `$(NAME)` and `$$`; a reference to an undefined variable stays as it is.
    func expandingAsKubelet(_ text: String) -> String {
        var size = 0
        return text.replacing(/\$\$|\$\(([\w.-]+)\)/) { match in
            let value = match.1.map { self[String($0)] ?? String(match.0) } ?? "$"
            size += value.utf8.count
            // The caller refuses the input for its size.
            return size > 32 << 20 ? "" : value
        }
    }
}
