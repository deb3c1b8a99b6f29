/// The conditions under which a probe fails on a healthy member of a release of etcd.
///
/// A property is true only if that is certain, so an unknown release is taken to have every endpoint.
package struct ProbeBehavior: Equatable, Sendable {
    /// Whether the release answers its path with 404.
    package private(set) var isNotFound = false
    package private(set) var needsQuorum = false
    /// Whether it fails while the alarm NOSPACE is set.
    package private(set) var needsSpace = false

    package init(of probe: Container.Probe, on release: EtcdRelease?) {
        let path = String(probe.check.prefix { $0 != "?" })
        let query = probe.check.dropFirst(path.count + 1).split(separator: "&")
        switch path {
        case Container.Probe.read:
            self.needsQuorum = true
        case Container.Probe.health, Container.Probe.readAll:
            self.needsQuorum = true
            self.needsSpace = ReleaseTable.alarmsInEndpointHealth.includes(release) == true
        case "/health":
            self.needsQuorum =
                !query.contains("serializable=true")
                || ReleaseTable.serializableHealth.includes(release) == false
            self.needsSpace =
                !query.contains("exclude=NOSPACE")
                || ReleaseTable.alarmExclusion.includes(release) == false
        case "/version":
            self.isNotFound = probe.port == .metrics
        default:
            guard let availability = ReleaseTable.healthPaths[path] else {
                self.isNotFound = ["/health", "/live", "/ready"].contains { path.hasPrefix($0) }
                return
            }
            let hasAllChecks = path == "/readyz" && !query.contains("exclude=linearizable_read")
            self.isNotFound = availability.includes(release) == false
            self.needsQuorum = hasAllChecks || path == "/readyz/linearizable_read"
        }
    }
}

extension Container {
    /// A sentence about the first probe that can never pass on a release.
    package func obstacle(on release: EtcdRelease?) -> String? {
        Probe.Role.allCases.compactMap { self[$0]?.obstacle(as: $0, on: release) }.first
    }
}

extension Container.Probe {
    /// A sentence if it can never pass on a release.
    package func obstacle(as role: Role, on release: EtcdRelease?) -> String? {
        let cause: String
        switch self.defect {
        case .wrongScheme: cause = "its scheme is not that of its port"
        case .noClientCertificate: cause = "its port demands a client certificate"
        case nil:
            guard ProbeBehavior(of: self, on: release).isNotFound else { return nil }
            let store = release.map { "etcd \($0.number)" } ?? "etcd"
            cause = "\(store) answers \(self.check) with 404"
        }
        return
            "The \(role.rawValue) probe can never pass, because \(cause), so the kubelet kills every member."
    }
}

extension Container.Probe.Role {
    /// The best path for this probe that a release is certain to serve on its metrics port.
    package func soundCheck(on release: EtcdRelease?) -> String {
        let choices: [(path: String, availability: ReleaseTable.Availability)] =
            switch self {
            case .liveness:
                [
                    ("/livez", ReleaseTable.livezAndReadyz),
                    ("/health?exclude=NOSPACE&serializable=true", ReleaseTable.serializableHealth),
                ]
            case .startup:
                [
                    ("/readyz", ReleaseTable.livezAndReadyz),
                    ("/health?exclude=NOSPACE", ReleaseTable.alarmExclusion),
                ]
            }
        return choices.first { $0.availability.includes(release) == true }?.path ?? "/metrics"
    }
}
