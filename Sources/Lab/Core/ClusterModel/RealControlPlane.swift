/// The facts of a real control plane that its copy lacks.
package struct RealControlPlane: Codable, Hashable, Sendable {
    package enum Component: String, Codable, Sendable, CaseIterable {
        case apiserver = "kube-apiserver"
        case controllerManager = "kube-controller-manager"
    }

    /// The release of Kubernetes; nil if it is unknown.
    package var release: String?
    /// Whether clients reach the apiservers through one address; nil if it is unknown.
    package var hasEndpoint: Bool?
    /// The components whose settings are unknown.
    package var unknown: [Component] = []
    /// The settings that the copy drops, as in `kube-apiserver.audit-log-path`.
    package var dropped: [String] = []

    package init() {}

    /// A sentence for each way in which a copy differs from it.
    package func differences(of copy: ControlPlane) -> [String] {
        let release = self.release.map { "your \($0)" } ?? "yours"
        var sentences = [
            "The copy runs this machine's release of Kubernetes, which may differ from \(release).",
            "The copy has no scheduler or kubelet, and no probe restarts its apiservers.",
        ]
        if !self.unknown.isEmpty {
            let names = self.unknown.map(\.rawValue).joined(separator: " and ")
            sentences.append(
                "The settings of your \(names) are unknown, so those of the copy may differ."
            )
        }
        if !self.dropped.isEmpty {
            sentences.append(
                "The copy's control plane lacks \(self.dropped.joined(separator: ", "))."
            )
        }
        if copy.endpoint == nil, self.hasEndpoint != false {
            let verb = self.hasEndpoint == nil ? "may have" : "has"
            sentences.append(
                "Your control plane \(verb) an endpoint, but the copy has no load balancer; describe yours in kubernetes.endpoint."
            )
        }
        return sentences
    }
}
