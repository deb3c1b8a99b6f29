package import ClusterModel
package import YAMLFiles
import Basics
import Faults

/// The key `container` of a cluster file.
package enum ContainerDescription {
    package static let container = FileKeys<Container, Container>(
        "container",
        "The limits of the container that runs each member."
    ) { keys in
        keys.add(
            "memoryLimit",
            .bytes,
            "The anonymous memory above which a member is killed and restarted. Default: no limit.",
            read: { $0.memoryLimit = $1.bytes == 0 ? nil : $1.bytes },
            write: {
                $0.memoryLimit.map {
                    .string($0.isMultiple(of: 1 << 20) ? "\($0 >> 20)MiB" : "\($0)B")
                }
            }
        )
        keys.add(
            "startupProbe",
            Self.probe.shape,
            "The probe that a member must pass once before its liveness probe begins.",
            check: { $0.startupProbe = Self.probe.read($1, over: Container.Probe(), &$2) },
            write: { $0.startupProbe.map(Self.probe.document) }
        )
        keys.add(
            "livenessProbe",
            Self.probe.shape,
            "The probe whose failure restarts a member.",
            check: { $0.livenessProbe = Self.probe.read($1, over: Container.Probe(), &$2) },
            write: { $0.livenessProbe.map(Self.probe.document) }
        )
        keys.add(
            "gracePeriod",
            .duration,
            "The time between SIGTERM and SIGKILL after a failed probe. Default: 30s.",
            read: { $0.gracePeriod = $1.duration ?? $0.gracePeriod },
            write: { $0.firstProbe == nil ? nil : .string(SpanText.whole($0.gracePeriod)) }
        )
    }

    private static let checkForm = YAMLText(
        "a check",
        pattern: "connect|health|read-all|read|local-read|/[!-~]*",
        rule: "connect, read, health, read-all, local-read, or a path such as /livez"
    )

    private static let probe = FileKeys<Container.Probe, Container.Probe>(
        "probe",
        "A periodic check of a member, with the meaning and the defaults that it has in Kubernetes."
    ) { keys in
        keys.add(
            "check",
            .text(Self.checkForm),
            required: true,
            "The path of an HTTP request, connect for a TCP connection, read for a linearizable read, health for etcdctl endpoint health, read-all for that through every member, or local-read for a serializable read.",
            read: { $0.check = $1.string ?? "" },
            write: { .string($0.check) }
        )
        keys.add(
            "port",
            .choice(Container.Probe.Port.allCases.map(\.rawValue)),
            "The port of the check. The metrics port answers before a member has joined its cluster. Default: client.",
            read: { $0.port = $1.word() ?? $0.port },
            write: { .word($0.port) }
        )
        keys.add(
            "initialDelay",
            .duration,
            "The time from a member's start to the first check. Default: 0s.",
            read: { $0.initialDelay = $1.duration ?? $0.initialDelay },
            write: { .string(SpanText.whole($0.initialDelay)) }
        )
        keys.add(
            "period",
            .duration,
            "The time between checks. Default: 10s.",
            check: { $0.period = Self.span($1, &$2) ?? $0.period },
            write: { .string(SpanText.whole($0.period)) }
        )
        keys.add(
            "timeout",
            .duration,
            "The timeout of a check. Default: 1s.",
            check: { $0.timeout = Self.span($1, &$2) ?? $0.timeout },
            write: { .string(SpanText.whole($0.timeout)) }
        )
        keys.add(
            "failureThreshold",
            .integer(1...100_000),
            "The number of consecutive failures that end a member. Default: 3.",
            read: { $0.failureThreshold = $1.integer ?? $0.failureThreshold },
            write: { .integer($0.failureThreshold) }
        )
        keys.add(
            "gracePeriod",
            .duration,
            "The time between SIGTERM and SIGKILL after this probe has failed. Default: the container's.",
            read: { $0.gracePeriod = $1.duration },
            write: { $0.gracePeriod.map { .string(SpanText.whole($0)) } }
        )
        keys.add(
            "defect",
            .choice(Container.Probe.Defect.allCases.map(\.rawValue)),
            "The reason why a kubelet cannot reach the port, so that every check fails. Default: none.",
            read: { $0.defect = $1.word() },
            write: { $0.defect.map(JSONText.word) }
        )
    }

    private static func span(_ value: YAMLValue, _ problems: inout [YAMLProblem]) -> Duration? {
        guard let span = value.duration else { return nil }
        if (.milliseconds(10) ... .seconds(3_600)).contains(span) { return span }
        problems.append(value.problem("expected a time from 10ms to 1h, found \(value.text)"))
        return nil
    }
}
