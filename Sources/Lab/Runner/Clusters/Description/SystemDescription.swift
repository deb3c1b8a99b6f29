import Basics
import ClusterModel
package import YAMLFiles

/// The key `system` of a cluster file.
package enum SystemDescription {
    package static let settings = YAMLShape.table(
        keys: YAMLText(
            "the name of a setting",
            pattern: "[A-Za-z][A-Za-z0-9_-]*",
            rule: "a letter, followed by letters, digits, - and _"
        ),
        .scalar
    )

    static let system = FileKeys<ReplicatedSystem, ReplicatedSystem>(
        "system",
        "A replicated system without etcd's API."
    ) { keys in
        keys.add(
            "name",
            .text(ClusterDescription.identifierForm("a system name")),
            required: true,
            "The system's name in messages and reports."
                + " At most 63 letters, digits, dots, dashes and underscores, starting with a letter or digit.",
            read: { $0.name = $1.string ?? "" },
            write: { .string($0.name) }
        )
        keys.add(
            "client",
            ServiceDescription.words,
            "The program that performs the lab's operations, with its arguments. Only runs with workload: none can do without.",
            read: { $0.client.command = $1.words },
            write: { $0.client.command.isEmpty ? nil : .strings($0.client.command) }
        )
        keys.add(
            "directory",
            .text(YAMLText("a directory")),
            "The client's working directory, relative to this file. Default: this file's.",
            read: { $0.client.directory = $1.string ?? "." },
            write: { .string($0.client.directory) }
        )
        keys.add(
            "environment",
            EnvironmentDescription.shape,
            EnvironmentDescription.summary("Additional environment variables of the client."),
            read: { $0.client.environment = EnvironmentDescription.read($1) },
            write: { EnvironmentDescription.document($0.client.environment) }
        )
        keys.add(
            "settings",
            Self.settings,
            "The client's settings with their default values. An experiment can override them.",
            read: { $0.settings = $1.settings(ClientSetting.init) },
            write: { JSONText.settings(($0.settings ?? []).map { ($0.name, $0.value) }) }
        )
        keys.add(
            "services",
            .list(Self.group.shape, count: 1...15),
            required: true,
            "The kinds of members. Each starts when the one before it is ready. Clients and roles such as @leader refer to the first.",
            check: { system, list, problems in
                system.groups = list.items.map { Self.group.read($0, over: .init(), &problems) }
            },
            write: { .array($0.groups.map(Self.group.document)) }
        )
        keys.add(
            "promises",
            PromisesDescription.promises.shape,
            "The claims to which an assessment and a search hold the system.",
            check: { $0.promises = PromisesDescription.promises.read($1, over: .init(), &$2) },
            write: { $0.promises.map(PromisesDescription.promises.document) }
        )
    }

    private static let group = FileKeys<ReplicatedSystem.Group, ReplicatedSystem.Group>(
        "service",
        "The members of a system that run one command."
    ) { keys in
        keys.include(ServiceDescription.dependency, at: \ReplicatedSystem.Group.service)
        keys.add(
            "maintenance",
            MaintenanceDescription.maintenance.shape,
            "The commands of cluster operations. First service only.",
            check: {
                $0.maintenance = MaintenanceDescription.maintenance.read($1, over: .init(), &$2)
            },
            write: { $0.maintenance.map(MaintenanceDescription.maintenance.document) }
        )
        keys.add(
            "members",
            .integer(1...15),
            "The number of members, whose names add a number to that of the service. Default: 3.",
            read: { $0.count = $1.integer ?? $0.count },
            write: { .integer($0.count) }
        )
        keys.add(
            "zones",
            .list(.text(ZonesDescription.nameForm), count: 1...15),
            "The zones of its members, in turn. Default: the next of zones.names.",
            read: { $0.zones = $1.words },
            write: { $0.zones.map(JSONText.strings) }
        )
        keys.add(
            "init",
            ServiceDescription.words,
            "A command that runs once for the first member, when all members of the service are ready. Its failure fails the start.",
            read: { $0.initialization = .init(command: $1.words) },
            write: { $0.initialization.map { .strings($0.command) } }
        )
        keys.add(
            "role",
            .either([.choice(["client"]), ServiceDescription.words]),
            "A command that prints a member's role, or client to ask the client; leader, primary and master mean @leader.",
            read: { group, value in
                if value.isList {
                    group.role = value.words
                } else {
                    group.roleSource = value.word()
                }
            },
            write: { $0.role.isEmpty ? $0.roleSource.map { .word($0) } : .strings($0.role) }
        )
        keys.add(
            "terms",
            .boolean,
            "Whether each role comes with the member's term: the second word of the role command, or the client's field term. Default: false.",
            read: { $0.reportsTerms = $1.boolean },
            write: { $0.reportsTerms.map(JSONText.boolean) }
        )
        keys.add(
            "leaders",
            .choice(ReplicatedSystem.Leaders.allCases.map(\.rawValue)),
            "How many members lead at a time: several in a sharded service, whose elections are then not timed. Default: one.",
            read: { $0.leaders = $1.word() },
            write: { $0.leaders.map { .word($0) } }
        )
        keys.add(
            "quorum",
            .choice(["majority"]),
            "The members that the service needs in order to serve. Time without them counts against no limit. First service only. Default: unknown, so all time counts.",
            read: { $0.quorum = $1.word() },
            write: { $0.quorum.map { .word($0) } }
        )
        keys.add(
            "exits",
            ExitsDescription.shape,
            ExitsDescription.summary,
            check: { $0.exits = ExitsDescription.read($1, &$2) },
            write: { ExitsDescription.document($0.exits) }
        )
    }
}
