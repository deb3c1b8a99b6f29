/// The limits of the container that runs each member, which the lab enforces by the kubelet's rules.
package struct Container: Codable, Hashable, Sendable {
    package struct Probe: Codable, Hashable, Sendable {
        package enum Port: String, Codable, Sendable, CaseIterable { case client, metrics }

        /// The check that only opens a TCP connection.
        package static let connect = "connect"
        /// The check that makes a linearizable read, as `etcdctl endpoint health` does.
        package static let read = "read"

        /// `connect`, `read`, or the path of an HTTP request.
        package var check = ""
        package var port = Port.client
        package var initialDelay = Duration.zero
        package var period = Duration.seconds(10)
        package var timeout = Duration.seconds(1)
        package var failureThreshold = 3

        package init() {}
    }

    /// In bytes.
    package var memoryLimit: Int?
    package var startupProbe: Probe?
    package var livenessProbe: Probe?
    /// The time between SIGTERM and SIGKILL after a failed probe.
    package var gracePeriod = Duration.seconds(30)

    package init() {}

    /// The probe that a starting member must pass.
    package var firstProbe: Probe? { self.startupProbe ?? self.livenessProbe }

    /// The shortest start that a probe can end.
    package var startLimit: Duration? {
        self.firstProbe.map { $0.initialDelay + $0.period * ($0.failureThreshold - 1) }
    }
}
