package import ClusterModel
package import Histories

extension ControlPlaneEndpoint {
    /// The settings in a history's header; nil if they are missing or unreadable.
    init?(recordedIn history: History) {
        let timing = history.words(of: .endpointTiming).compactMap { UInt16($0) }
        guard let check = history[.endpointCheck].flatMap(Check.init), timing.count == 3 else {
            return nil
        }
        self.init()
        self.check = check
        self.intervalMilliseconds = Int(timing[0])
        self.failureThreshold = Int(timing[1])
        self.successThreshold = Int(timing[2])
        self.closesConnections = history[.endpointCloses] == "yes"
    }
}

extension ControlPlane {
    /// The header fields of its endpoint.
    package var endpointFields: [LabEvent.Field] {
        guard let endpoint = self.endpoint else { return [] }
        return HeaderKey.fields([
            .endpointCheck: endpoint.check.rawValue,
            .endpointTiming:
                "\(endpoint.intervalMilliseconds) \(endpoint.failureThreshold) \(endpoint.successThreshold)",
            .endpointCloses: endpoint.closesConnections ? "yes" : "no",
            .anonymousAuth: self.refusesAnonymous ? "no" : nil,
            .topology: self.topology.rawValue,
        ])
    }
}
