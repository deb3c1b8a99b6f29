package import ClusterModel
package import Faults
import YAMLFiles

extension ClusterSpec {
    /// Whether any member runs etcd or another store with its API.
    package var hasStore: Bool { self.members.contains { $0.service == nil } }

    /// Whether its members may address each other by name.
    package var needsHostNames: Bool { self.members.contains { $0.service != nil } }

    /// The service that operations change by commands; nil if they use etcd's API.
    package var plannedService: PlannedService? { self.system?.plannedService }

    /// Whether its members report no leader; nil for etcd and `ternd`.
    package var lacksLeader: Bool? {
        self.system.map { !$0.hasOneLeader } ?? self.store.profile?.lacks.contains(.leader)
    }

    /// The settings of its client program.
    package var clientSettings: [ClientSetting] {
        get { self.system?.settings ?? [] }
        set { self.system?.settings = newValue }
    }

    /// A step may use up the time limits of the services, for one member after the other.
    package var serviceStepTimeMax: Duration {
        guard let system = self.system else { return .zero }
        var time = system.resolvedPromises.faultLength * 2
        for group in system.groups {
            let command = group.maintenance?.timeout ?? .zero
            time += (group.service.readiness.timeout + command) * group.count
        }
        return time
    }

    /// Gives the members of each service its program and its environment.
    static func assignServices(of system: ReplicatedSystem?, to members: inout [ResolvedMember]) {
        for service in system?.groups.map(\.service) ?? [] {
            for index in members.indices where members[index].service == service.name {
                members[index].store = MemberStore(
                    kind: .custom,
                    binary: service.command.first ?? "",
                    version: nil,
                    name: service.name
                )
                members[index].environment = service.environment
            }
        }
    }

    /// Appends the members of the system, and returns the keys that do not fit one.
    ///
    /// A system's members exchange their own addresses, so only network namespaces can part them.
    mutating func addSystem() -> [YAMLProblem] {
        guard let system = self.system else { return [] }
        var problems = ["tls", "users", "data", "container", "kubernetes", "store.profile"]
            .filter { self.positions[$0] != nil }
            .map { self.problem($0, "\($0) cannot be combined with a system") }
        if self.links ?? .netns != .netns {
            problems.append(
                self.problem("links", "a system needs links: netns, which is its default")
            )
        }
        self.links = .netns
        self.systemd.isHardened = self.systemd.isHardened ?? false
        var taken: Set = [ReplicatedSystem.storeService, "n", "c"]
        for (index, group) in system.groups.enumerated() where !group.service.name.isEmpty {
            let (name, path) = (group.service.name, "system.services.\(index)")
            if group.reportsTerms ?? false, !group.hasRoles {
                problems.append(self.problem("\(path).terms", "terms needs the key role"))
            }
            if group.leaders == .several, !group.hasRoles || group.reportsTerms == true {
                problems.append(
                    self.problem(
                        "\(path).leaders",
                        "leaders: several needs the key role, without terms"
                    )
                )
            }
            if group.roleSource == .client, system.client.command.isEmpty {
                problems.append(self.problem("\(path).role", "role: client needs system.client"))
            }
            if index > 0, group.quorum != nil {
                problems.append(
                    self.problem("\(path).quorum", "only the first service can have a quorum")
                )
            }
            if index > 0, group.maintenance != nil {
                problems.append(
                    self.problem(
                        "\(path).maintenance",
                        "only the first service can have maintenance"
                    )
                )
            }
            guard name.wholeMatch(of: /[a-z]([a-z0-9-]*[a-z])?/) != nil, taken.insert(name).inserted
            else {
                let rule =
                    "lower case, ends in a letter, and differs from etcd, n, c and the other services"
                problems.append(self.problem("\(path).name", "the name of a service is \(rule)"))
                continue
            }
            let zones = group.zones ?? []
            if zones.count > group.count {
                problems.append(
                    self.problem("\(path).zones", "\(name) has more zones than members")
                )
            }
            for (number, memberName) in group.names.enumerated() {
                var member = MemberSpec(name: memberName, service: name)
                member.zone = zones.isEmpty ? nil : zones[number % zones.count]
                self.members.append(member)
            }
        }
        return problems
    }

    /// The system with absolute directories, and with absolute programs if they are needed.
    func placedSystem(_ options: ResolutionOptions) throws -> ReplicatedSystem? {
        guard var system = self.system else { return nil }
        guard self.effectiveLinks(options) == .netns else {
            throw YAMLError([
                self.problem("system", "a system needs links: netns, which is its default")
            ])
        }
        func place(_ service: Service, at path: String) throws -> Service {
            let placed = service.placed(besides: self.file)
            do { return try placed.located() } catch {
                guard options.needsBinary else { return placed }
                throw YAMLError([self.problem(path, "\(error)")])
            }
        }
        system.client = try place(system.client, at: "system.client")
        for (index, group) in system.groups.enumerated() {
            func locate(_ command: [String], at key: String) throws -> [String] {
                var service = group.service
                service.command = command
                service.readiness = .init()
                return try place(service, at: "system.services.\(index).\(key)").command
            }
            system.groups[index].service = try place(
                group.service,
                at: "system.services.\(index).command"
            )
            system.groups[index].role = try locate(group.role, at: "role")
            system.groups[index].maintenance = try group.maintenance?.mappingCommands {
                try locate($0, at: "maintenance.\($1)")
            }
            if var initialization = group.initialization {
                let former = options.previous?.system?.groups.first {
                    $0.service.name == group.service.name
                }
                initialization.command = try locate(initialization.command, at: "init")
                initialization.isDone = former?.initialization?.isDone ?? false
                system.groups[index].initialization = initialization
            }
        }
        return system
    }
}
