import YAMLFiles

/// The services of Compose files, of which a later one overrides an earlier one.
struct ComposeProject {
    private static let readKeys: Set = [
        "image", "command", "entrypoint", "environment", "env_file", "mem_limit", "extends",
        "deploy",
        "container_name", "hostname", "ports", "expose", "networks", "network_mode", "volumes",
        "depends_on",
    ]

    /// The definitions of each service, in order.
    private var definitions: [(name: String, layers: [YAMLValue])] = []
    /// The variables that the files can refer to: those of `.env`, and unknown ones of the user's shell.
    private var variables: Variables
    /// The named volumes that are a tmpfs.
    private var volumesInMemory: Set<String> = []

    static func members(
        of documents: [YAMLValue],
        _ input: inout Input
    ) throws(YAMLError) -> [Member] {
        let project = try Self(documents, &input)
        return try project.members(&input)
    }

    init(_ documents: [YAMLValue], _ input: inout Input) throws(YAMLError) {
        self.variables = Variables(supplied: input.supplied)
        self.variables.isOpen = true
        for service in documents.flatMap(ComposeFile.services) {
            if let index = self.definitions.firstIndex(where: { $0.name == service.key }) {
                self.definitions[index].layers.append(service.value)
            } else {
                self.definitions.append((service.key, [service.value]))
            }
        }
        for volume in documents.flatMap({ $0["volumes"]?.entries ?? [] }) {
            let options = volume.value["driver_opts"]
            let isInMemory =
                ["tmpfs", "ramfs"].contains(options?["type"]?.text)
                || options?["device"].map { Storage.host.medium(of: $0.text) } == .memory
            if isInMemory { self.volumesInMemory.insert(volume.key) }
        }
        let hasEnvironmentFiles = self.definitions.contains {
            $0.layers.contains { $0["env_file"] != nil }
        }
        if let file = input.unusedFile(where: {
            $0.name == ".env" || $0.kind == .variables && !hasEnvironmentFiles
        }) {
            try VariableFile(file: file, dialect: .dotenv).read(into: &self.variables, &input)
        }
    }

    func members(_ input: inout Input) throws(YAMLError) -> [Member] {
        var members: [Member] = []
        for (name, _) in self.definitions {
            let layers = try self.layers(of: name, depth: 0)
            let image = layers.compactMap { $0["image"] }.last
            let commands = layers.flatMap { [$0["entrypoint"], $0["command"]] }.compactMap(\.self)
                .flatMap(\.asList)
            var scratch = input
            let imageName =
                try image.map { value throws(YAMLError) in try self.text(of: value, &scratch) }
                ?? ""
            let isEtcd = Launch.isEtcd(image: imageName)
            let runsEtcd =
                commands.contains { $0.text.contains(/(^|[\/\s])etcd(\s+-|\s*$)/) }
                && name.contains("etcd")
            guard
                isEtcd || runsEtcd
                    || name.contains("etcd")
                        && Placeholder.firstName(
                            in: imageName.fileName.split(separator: ":").first.map(String.init)
                                ?? "$image"
                        ) != nil
            else { continue }
            for layer in layers { try ComposeFile.checkKeys(ofService: layer) }
            let launch = try self.launch(name, layers, image: imageName, &input)
            if let member = try launch.member(&input) {
                members.append(member)
                let deploy = layers.flatMap { $0["deploy"]?.entries ?? [] }.map {
                    "deploy.\($0.key)"
                }.filter { !["deploy.replicas", "deploy.resources"].contains($0) }
                let limits = layers.flatMap { $0[path: "deploy.resources.limits"]?.entries ?? [] }
                    .map { "limits.\($0.key)" }.filter { $0 != "limits.memory" }
                input.dropped.formUnion(
                    layers.flatMap(\.entries).map(\.key).filter { !Self.readKeys.contains($0) }
                        + deploy + limits
                )
            } else if launch.words.contains(where: { $0.hasSuffix(".sh") }) {
                input.note(
                    "The service \(name) runs a script that was not given, and is not counted as a member."
                )
            }
        }
        return members
    }

    /// The definitions of a service, after those of the service that it extends.
    private func layers(of name: String, depth: Int) throws(YAMLError) -> [YAMLValue] {
        let own = self.definitions.first { $0.name == name }?.layers ?? []
        guard let extends = own.compactMap({ $0["extends"] }).last else { return own }
        let base = (extends["service"] ?? extends).text
        guard base != name, depth < 8, self.definitions.contains(where: { $0.name == base }) else {
            guard name.contains("etcd") else { return own }
            throw YAMLError(
                at: extends.position,
                "\(name) extends a service of another file; import the output of docker compose config"
            )
        }
        return try self.layers(of: base, depth: depth + 1) + own
    }

    private func text(of value: YAMLValue, _ input: inout Input) throws(YAMLError) -> String {
        try ShellLexer.interpolate(value.text, self.variables, at: value.position, &input)
    }

    private func mountVolumes(of service: YAMLValue, in storage: inout Storage, _ input: Input) {
        // The copy does not depend on these values, so one that is missing is no reason to refuse.
        func resolved(_ value: YAMLValue) -> String {
            var scratch = input
            return (try? self.text(of: value, &scratch)) ?? Placeholder.unknown("volume")
        }
        // `compose up` hands it to the next container, but `compose down` does not.
        storage.anonymousVolume = .unknown
        for volume in service["volumes"]?.items ?? [] {
            guard volume.isMapping else {
                storage.mount(resolved(volume), volumesInMemory: self.volumesInMemory)
                continue
            }
            storage.mount(
                type: volume["type"].map(resolved),
                source: volume["source"].map(resolved),
                at: volume["target"].map(resolved) ?? "",
                volumesInMemory: self.volumesInMemory
            )
        }
        for path in service["tmpfs"]?.asList ?? [] {
            storage.mount(.memory, at: String(resolved(path).prefix { $0 != ":" }))
        }
        if service["volumes_from"] != nil { storage.hasUnknownMounts = true }
        if let directory = service["working_dir"] { storage.workingDirectory = resolved(directory) }
    }

    private func launch(
        _ name: String,
        _ layers: [YAMLValue],
        image: String,
        _ input: inout Input
    ) throws(YAMLError) -> Launch {
        func last(_ path: String) -> YAMLValue? { layers.compactMap { $0[path: path] }.last }
        func words(_ key: String) throws(YAMLError) -> [String] {
            var words: [String] = []
            for item in last(key)?.asList ?? [] { words.append(try self.text(of: item, &input)) }
            return last(key)?.isList == false ? words.flatMap(ShellLexer.words) : words
        }
        var launch = Launch(name, at: (last("command") ?? layers[0]).position, input)
        launch.run(try words("entrypoint"), try words("command"), ofImage: image)
        for layer in layers { self.mountVolumes(of: layer, in: &launch.storage, input) }
        var references: [VariableFile.Reference] = []
        for item in layers.flatMap({ $0["env_file"]?.asList ?? [] }) {
            references.append(
                .init(
                    path: try self.text(of: item["path"] ?? item, &input),
                    isOptional: item["required"]?.boolean == false
                )
            )
        }
        try launch.read(
            references,
            as: .dotenv,
            at: (last("env_file") ?? layers[0]).position,
            &input
        )
        for environment in layers.compactMap({ $0["environment"] }) {
            for entry in environment.entries {
                launch.variables.set(
                    entry.key,
                    entry.value.content == .null
                        ? self.variables.text(of: entry.key)
                        : try self.text(of: entry.value, &input),
                    at: entry.position
                )
            }
            for item in environment.items
            where try !launch.variables.assign(self.text(of: item, &input), at: item.position) {
                launch.variables.set(
                    item.text,
                    self.variables.text(of: item.text),
                    at: item.position
                )
            }
        }
        if let limit = last("deploy.resources.limits.memory") ?? last("mem_limit") {
            let size = try self.text(of: limit, &input)
            try launch.limitMemory(to: size, in: .binary, at: limit.position, &input)
        }
        launch.replicas = try last("deploy.replicas").flatMap { value throws(YAMLError) in
            Int(try self.text(of: value, &input))
        }
        return launch
    }
}
