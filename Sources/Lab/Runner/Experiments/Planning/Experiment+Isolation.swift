import Histories
import Verdicts
import Workloads

extension Experiment {
    /// Holds transactions to an isolation level, and refuses a level for any other workload.
    mutating func resolveIsolation() throws(UnfitExperiment) {
        let name = "the workload \"\(self.workload.kind.rawValue)\""
        guard let model = self.workload.kind.model(hasEtcdAPI: true), model.hasTransactions else {
            guard self.expectations.isolation != nil else { return }
            throw UnfitExperiment(
                description:
                    "\(name) cannot be checked for an isolation level; use the workload \"append\""
            )
        }
        guard self.expectations.linearizable || self.expectations.isolation != nil else {
            throw UnfitExperiment(
                description:
                    "\(name) needs an isolation level in place of linearizable, as in isolation: snapshot"
            )
        }
        guard self.workload.reads == .linearizable else {
            throw UnfitExperiment(
                description: "\(name) has no serializable reads; remove workload.reads"
            )
        }
        guard self.expectations.allowDuplicates != true else {
            throw UnfitExperiment(
                description: "no isolation level allows a duplicate; remove allowDuplicates"
            )
        }
        guard self.disturbance != .assessment else {
            throw UnfitExperiment(
                description: "an assessment cannot use \(name); give it a schedule"
            )
        }
        self.expectations.isolation = self.expectations.isolation ?? .strict
        self.expectations.linearizable = false
    }
}
