import Basics
import ClusterModel
import Faults
import YAMLFiles

/// The key `maintenance` of a system's service.
enum MaintenanceDescription {
    private static let nameForm = YAMLText(
        "the name of an operation",
        pattern: "[A-Za-z][A-Za-z0-9_-]{0,62}",
        rule: "a letter, and then letters, digits, dashes and underscores"
    )

    static let maintenance = FileKeys<Maintenance, Maintenance>(
        "maintenance",
        "The commands of cluster operations."
    ) { keys in
        for key in MaintenanceKey.allCases {
            keys.add(
                key.rawValue,
                ServiceDescription.words,
                Self.summary(of: key),
                read: { $0[key] = $1.words },
                write: { $0[key].map { .strings($0) } }
            )
        }
        keys.add(
            "operations",
            .table(keys: Self.nameForm, ServiceDescription.words),
            "Commands by name, for the step operate.",
            read: { maintenance, table in
                for entry in table.entries { maintenance.operations[entry.key] = entry.value.words }
            },
            write: { maintenance in
                let sorted = maintenance.operations.sorted { $0.key < $1.key }
                return sorted.isEmpty ? nil : .object(sorted.map { ($0.key, .strings($0.value)) })
            }
        )
        keys.add(
            "timeout",
            .duration,
            "The time limit of a command, including its repetitions. Default: 1m.",
            read: { $0.timeout = $1.duration ?? $0.timeout },
            write: { .string(SpanText.whole($0.timeout)) }
        )
    }

    private static func summary(of key: MaintenanceKey) -> String {
        switch key {
        case .moveLeader: "A command that makes the member the leader."
        case .add: "A command that adds the member to the cluster, after its start."
        case .remove: "A command that removes the member from the cluster, before it is killed."
        case .members:
            "A command that prints the names or addresses of the cluster's members, as the probe of add and remove."
        case .caughtUp:
            "A command that succeeds if the member has all writes that were acknowledged before the command began."
        case .upgrade: "The command that a member runs after an upgrade, in place of the service's."
        case .version: "A command that prints the member's version, as the probe of an upgrade."
        }
    }
}

extension Maintenance {
    /// A copy with each command transformed; `transform` gets the command and its key.
    func mappingCommands(_ transform: ([String], String) throws -> [String]) rethrows -> Maintenance
    {
        var mapped = self
        for key in MaintenanceKey.allCases {
            mapped[key] = try self[key].map { try transform($0, key.rawValue) }
        }
        for (name, command) in self.operations.sorted(by: { $0.key < $1.key }) {
            mapped.operations[name] = try transform(command, "operations.\(name)")
        }
        return mapped
    }
}
