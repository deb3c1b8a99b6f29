package import YAMLFiles
import Faults
import Basics
package import ClusterModel

/// The keys that a cluster's dependencies and an experiment's programs share.
package enum ServiceDescription {
    package static let words = YAMLShape.list(.scalar, count: 1...10_000)
    static let dependency = Self.service(isDependency: true)

    package static func service(isDependency: Bool) -> FileKeys<Service, Service> {
        FileKeys<Service, Service>("dependency", "A service that the store needs.") { keys in
            keys.add(
                "name",
                .text(ClusterDescription.identifierForm("a name")),
                required: isDependency,
                "The name in faults and logs."
                    + (isDependency ? "" : " Instances add their number. Default: app."),
                read: { $0.name = $1.string ?? $0.name },
                write: { .string($0.name) }
            )
            keys.add(
                "command",
                Self.words,
                required: isDependency,
                "The program and its arguments."
                    + (isDependency ? "" : " A command after -- overrides that of app."),
                read: { $0.command = $1.words },
                write: { $0.command.isEmpty ? nil : .strings($0.command) }
            )
            keys.add(
                "directory",
                .text(YAMLText("a directory")),
                "The working directory, relative to this file. Default: this file's.",
                read: { $0.directory = $1.string ?? "." },
                write: { .string($0.directory) }
            )
            keys.add(
                "environment",
                EnvironmentDescription.shape,
                EnvironmentDescription.summary("Additional environment variables."),
                read: { $0.environment = EnvironmentDescription.read($1) },
                write: { EnvironmentDescription.document($0.environment) }
            )
            keys.add(
                "ready",
                Self.readiness.shape,
                "The readiness check. Default: it is ready when it has started.",
                check: { $0.readiness = Self.readiness.read($1, over: $0.readiness, &$2) },
                write: { $0.readiness.hasConditions ? Self.readiness.document($0.readiness) : nil }
            )
            keys.add(
                "restart",
                .choice(RestartPolicy.allCases.map(\.rawValue)),
                "The restart policy, as in systemd. Default: no.",
                read: { $0.restart = $1.word() ?? .no },
                write: { $0.restart == .no ? nil : .word($0.restart) }
            )
        }
    }

    private static let readiness = FileKeys<Service.Readiness, Service.Readiness>(
        "ready",
        "The conditions for being ready."
    ) { keys in
        keys.add(
            "output",
            .text(YAMLText("a text")),
            "A text in a line of its output.",
            read: { $0.output = $1.string },
            write: { $0.output.map(JSONText.string) }
        )
        keys.add(
            "command",
            Self.words,
            "A command that must exit with status 0. It has the service's directory and environment.",
            read: { $0.command = $1.words },
            write: { $0.command.isEmpty ? nil : .strings($0.command) }
        )
        keys.add(
            "timeout",
            .duration,
            "The longest wait. Default: 1m.",
            read: { $0.timeout = $1.duration ?? $0.timeout },
            write: { .string(SpanText.whole($0.timeout)) }
        )
    }
}
