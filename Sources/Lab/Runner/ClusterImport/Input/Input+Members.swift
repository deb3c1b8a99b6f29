import YAMLFiles

extension Input {
    /// Every member that the files define.
    ///
    /// Launchers come first, because they use the other files. A file that is left describes a member by itself.
    mutating func members() throws(YAMLError) -> [Member] {
        var members: [Member] = []
        for launch in try Launch.services(in: &self) {
            guard let member = try launch.member(&self) else { throw launch.lackOfEtcd }
            members.append(member)
        }
        members += try self.membersOfManifests()
        // A script may begin with assignments, so each file of variables is tried as one too.
        for index in self.files.indices
        where !self.files[index].isUsed && self.files[index].kind != .yaml {
            members += try self.members(ofScript: index)
        }
        if members.isEmpty {
            while let file = self.unusedFile(where: { $0.kind == .yaml }) {
                members += try file.documents().map { Member(configuration: $0, self) }
            }
            guard !members.isEmpty else { return try self.memberOfVariables().map { [$0] } ?? [] }
        }
        for file in self.files where !file.isUsed {
            self.note(
                "Nothing is copied from \(file.path), because etcd's command does not lead to that file."
            )
        }
        return members
    }

    private mutating func membersOfManifests() throws(YAMLError) -> [Member] {
        var documents: [YAMLValue] = []
        for index in self.files.indices
        where self.files[index].kind == .yaml && !self.files[index].isUsed {
            let own = try self.files[index].documents()
            guard
                own.count != 1 || !Member.isConfiguration(own[0])
                    || ComposeProject.services(of: own[0]) != nil
            else { continue }
            self.files[index].isUsed = true
            documents += own
        }
        var members = try KubernetesObjects(objects: documents).members(&self)
        if documents.contains(where: {
            ComposeProject.services(of: $0) != nil && $0["cluster"] == nil
        }) {
            members += try ComposeProject(documents.filter { $0["cluster"] == nil }, &self).members(
                &self
            )
        }
        guard members.isEmpty else { return members }
        // kubeadm keeps its configuration in the ConfigMap kubeadm-config.
        for entry in documents.flatMap({ $0["data"]?.entries ?? [] })
        where entry.key == "ClusterConfiguration" {
            documents += try File(embedded: entry).documents()
        }
        var launches: [Launch] = []
        for document in documents {
            launches += try Launch(distribution: document, &self).map { [$0] } ?? []
        }
        if let first = launches.first {
            return try first.merging(launches.dropFirst()).members(&self)
        }
        guard let document = documents.first else { return [] }
        throw YAMLError(
            at: (document["kind"] ?? document).position,
            "found no etcd here; expected a pod, a StatefulSet, a Compose file, etcd's configuration file, or that of kubeadm, k3s, RKE2 or Talos"
        )
    }

    private mutating func members(ofScript index: Int) throws(YAMLError) -> [Member] {
        let file = self.files[index]
        let command = /(?m)(^|\s)([^\s=]*\/)?(etcd|ternd)([ \t]+[-\\'"$]|[ \t]*$)|\srun\s/
        guard file.kind == .script || file.text.contains(command)
        else { return [] }
        var shell = Launch("etcd", at: file.start, self)
        shell.variables.isOpen = true
        self.files[index].isUsed = true
        // A pasted line may begin with a prompt.
        let text = file.text.replacing(/(?m)^\[\S+@\S+ [^\]\n]*\][#$]\s/, with: "")
        let all = try shell.members(ofScript: text, at: file.start, &self)
        guard !all.isEmpty else {
            guard file.kind == .variables else { throw shell.lackOfEtcd }
            self.files[index].isUsed = false
            return []
        }
        // Commands with the same name are alternatives for one member.
        var seen: Set<String?> = []
        return all.filter { seen.insert($0["name"]).inserted }.compactMap { first in
            all.filter { $0["name"] == first["name"] }.usualStart(&self)
        }
    }

    /// The member that files of variables describe without their unit.
    private mutating func memberOfVariables() throws(YAMLError) -> Member? {
        guard let first = self.files.first else { return nil }
        var launch = Launch("etcd", at: first.start, self)
        launch.variables.isOpen = true
        while let file = self.unusedFile(where: { $0.kind == .variables }) {
            try VariableFile(file: file, dialect: .dotenv).read(into: &launch.variables, &self)
        }
        // Units pass a variable such as Debian's DAEMON_ARGS to etcd.
        for (name, value, position) in launch.variables.exported
        where EtcdFlags.isCommon(value)
            || value.hasPrefix("-") && name.contains(/(ARGS|OPTS|OPTIONS|FLAGS)$/)
        {
            launch.words += ShellLexer.words(of: value)
            launch.position = position
            launch.variables.set(name, nil, at: position)
        }
        return try Member(launch, &self).flatMap { $0.settings.isEmpty ? nil : $0 }
    }
}

extension Launch {
    /// The launch of a distribution with the patches of further files.
    fileprivate func merging(_ patches: ArraySlice<Launch>) -> Launch {
        var whole = patches.reduce(into: self) { whole, patch in
            whole.additions = (patch.replacesAdditions ? [] : whole.additions) + patch.additions
            (whole.release, whole.memoryLimit) = (
                patch.release ?? whole.release, patch.memoryLimit ?? whole.memoryLimit
            )
        }
        whole.words += whole.additions
        return whole
    }
}
