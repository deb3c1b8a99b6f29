/// The limits of the container that runs each member, which the lab enforces by the kubelet's rules.
package struct Container: Codable, Hashable, Sendable {
    package struct Probe: Codable, Hashable, Sendable {
        package enum Port: String, Codable, Sendable, CaseIterable { case client, metrics }
        package enum Role: String, Codable, Sendable, CaseIterable { case startup, liveness }

        /// The reason why a kubelet's request cannot reach the port.
        package enum Defect: String, Codable, Sendable, CaseIterable {
            case wrongScheme, noClientCertificate
        }

        /// The check that only opens a TCP connection.
        package static let connect = "connect"
        /// The check that makes a linearizable read.
        package static let read = "read"
        /// That read, which from 3.5 on also fails under an alarm, as `etcdctl endpoint health` does.
        package static let health = "health"
        /// The same through every member, as `etcdctl endpoint health --cluster` does.
        package static let readAll = "read-all"
        /// The check that makes a serializable read.
        package static let localRead = "local-read"

        /// One of the checks above, or the path of an HTTP request.
        package var check = ""
        package var port = Port.client
        package var initialDelay = Duration.zero
        package var period = Duration.seconds(10)
        package var timeout = Duration.seconds(1)
        package var failureThreshold = 3
        /// Overrides the container's.
        package var gracePeriod: Duration?
        package var defect: Defect?

        package init() {}
    }

    /// In bytes.
    package var memoryLimit: Int?
    package var startupProbe: Probe?
    package var livenessProbe: Probe?
    /// The time between SIGTERM and SIGKILL after a failed probe.
    package var gracePeriod = Duration.seconds(30)

    package init() {}

    package subscript(role: Probe.Role) -> Probe? {
        get { role == .startup ? self.startupProbe : self.livenessProbe }
        set {
            switch role {
            case .startup: self.startupProbe = newValue
            case .liveness: self.livenessProbe = newValue
            }
        }
    }

    /// The probe that a starting member must pass.
    package var firstProbe: Probe? { self.startupProbe ?? self.livenessProbe }

    /// The shortest start that a probe can end.
    package var startLimit: Duration? {
        self.firstProbe.map { $0.initialDelay + $0.period * ($0.failureThreshold - 1) }
    }
}
