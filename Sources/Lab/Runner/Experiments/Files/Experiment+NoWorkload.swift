import ClusterModel
import Verdicts
import Workloads

/// Runs with `workload: none`, in which only the user's programs use the system.
extension Experiment {
    static let noWorkload = "none"

    /// The workload's kinds, as in `register+watch`.
    package var workloadName: String {
        self.hasWorkload
            ? self.workload.kinds.map(\.rawValue).joined(separator: "+") : Self.noWorkload
    }

    /// Changes the defaults of the keys that are about the lab's requests.
    mutating func dropWorkload() {
        self.hasWorkload = false
        self.hasCanary = false
        self.clients = 0
        self.rate = 0
        self.expectations.linearizable = false
        self.expectations.lostAcks = nil
    }

    /// Refuses whatever would seem to be tested, although it needs the lab's requests.
    func checkWithoutWorkload(on system: ReplicatedSystem?) throws(UnfitExperiment) {
        guard system != nil, !self.programs.isEmpty else {
            throw UnfitExperiment(
                description: "workload: none needs a program, and a cluster file with a system"
            )
        }
        let expected = self.expectations
        let keys: KeyValuePairs = [
            "rate": self.rate > 0, "clients": self.clients > 0, "canary": self.hasCanary,
            "clientTimeout": self.clientTimeout != nil, "clientPinning": self.pinning != nil,
            "an assessment": self.disturbance == .assessment,
            "linearizable": expected.linearizable, "isolation": expected.isolation != nil,
            "lostAcks": expected.lostAcks != nil,
            "allowDuplicates": expected.allowDuplicates != nil,
            "watch": expected.watch, "lease": expected.lease,
            "failedRequests": expected.failedRequests != nil,
            "a limit on outages, recoveries or elections": expected.limitsAvailability,
        ]
        guard let key = keys.first(where: \.value)?.key else { return }
        throw UnfitExperiment(
            description: "\(key) needs the lab's own requests; remove it, or remove workload: none"
        )
    }
}
