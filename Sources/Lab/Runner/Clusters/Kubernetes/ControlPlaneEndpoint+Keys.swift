import Basics
import ClusterModel
import Faults
import YAMLFiles

extension ControlPlaneEndpoint {
    static let keys = FileKeys<ControlPlaneEndpoint, ControlPlaneEndpoint>(
        "endpoint",
        "An HAProxy in front of the apiservers."
    ) { keys in
        keys.add(
            "check",
            .choice(Check.allCases.map(\.rawValue)),
            "The health check: a TCP connection, or a request for /livez, /healthz or /readyz. Default: readyz.",
            read: { $0.check = $1.word() ?? $0.check },
            write: { .word($0.check) }
        )
        keys.add(
            "interval",
            .duration,
            "The time between checks, and the timeout of each. Default: 2s.",
            check: {
                $0.intervalMilliseconds =
                    Self.milliseconds($1, atMost: .seconds(60), &$2) ?? $0.intervalMilliseconds
            },
            write: { .milliseconds($0.intervalMilliseconds) }
        )
        keys.add(
            "failureThreshold",
            .integer(1...100),
            "The number of consecutive failures that take an apiserver out. Default: 3.",
            read: { $0.failureThreshold = $1.integer ?? $0.failureThreshold },
            write: { .integer($0.failureThreshold) }
        )
        keys.add(
            "successThreshold",
            .integer(1...100),
            "The number of consecutive successes that take it back. Default: 2.",
            read: { $0.successThreshold = $1.integer ?? $0.successThreshold },
            write: { .integer($0.successThreshold) }
        )
        keys.add(
            "closeConnections",
            .boolean,
            "Whether the open connections to an apiserver are closed when it is taken out. Default: false.",
            read: { $0.closesConnections = $1.boolean ?? false },
            write: { .boolean($0.closesConnections) }
        )
        keys.add(
            "clientCertificate",
            .boolean,
            "Whether the check presents a client certificate, as apiservers without anonymous access require. Default: false.",
            read: { $0.hasClientCertificate = $1.boolean == true ? true : nil },
            write: { $0.hasClientCertificate.map(JSONText.boolean) }
        )
        keys.add(
            "idleTimeout",
            .duration,
            "The time after which a connection without traffic is closed. Default: 24h.",
            check: {
                $0.idleTimeoutMilliseconds = Self.milliseconds($1, atMost: .seconds(86_400), &$2)
            },
            write: { $0.idleTimeoutMilliseconds.map(JSONText.milliseconds) }
        )
        keys.add(
            "binary",
            .text(ClusterDescription.pathForm),
            "The path of haproxy, relative to this file. Default: PATH, /usr/sbin, then tern/haproxy/bin under $XDG_CACHE_HOME or ~/.cache.",
            read: { $0.binary = $1.string },
            write: { $0.binary.map(JSONText.string) }
        )
    }

    private static func milliseconds(
        _ value: YAMLValue,
        atMost limit: Duration,
        _ problems: inout [YAMLProblem]
    ) -> Int? {
        guard let span = value.duration else { return nil }
        if (.milliseconds(100)...limit).contains(span) { return value.milliseconds }
        problems.append(
            value.problem(
                "expected a time from 100ms to \(SpanText.whole(limit)), found \(value.text)"
            )
        )
        return nil
    }
}
