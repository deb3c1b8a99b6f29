import ClusterModel
import Timelines

/// The copy is bootstrapped by the lab, so these conclusions come from the real cluster's settings.
extension ReviewEvidence {
    /// The objection to every answer that involves a restart.
    var objectionToRestarts: String? {
        let problems = self.cluster.bootstrapProblems
        var sentences = problems.filter { $0 == .dataInMemory || $0 == .dataOutsideVolume }.map(
            \.evidence
        )
        // A single member has no others to remove.
        if problems.contains(.forceNewCluster), self.analysis.initialVoters.count > 1 {
            sentences.append(
                "A member has force-new-cluster, so its next start splits the cluster, and can lose acknowledged writes."
            )
        }
        return sentences.isEmpty ? nil : sentences.joined(separator: " ")
    }

    var doubtOfStorage: String? {
        self.cluster.bootstrapProblems.first { $0 == .dataPlaceUnknown }?.evidence
    }

    var bootstrapAdvice: [Advice] {
        self.cluster.bootstrapProblems.map { problem in
            Advice(
                kind: .bootstrap,
                change: problem.remedy,
                evidence: problem.evidence,
                source: problem.source,
                // Only the user can find out where the data is.
                edits: problem == .dataPlaceUnknown ? [] : [.correctBootstrap(problem)]
            )
        }
    }
}

extension BootstrapProblem {
    fileprivate var evidence: String { "A member \(self.setting). \(self.consequence)" }

    fileprivate var source: String {
        switch self {
        case .forceNewCluster: "etcd's guide \"Disaster recovery\""
        case .dataInMemory, .dataOutsideVolume, .dataPlaceUnknown:
            "etcd's guide \"Runtime reconfiguration\""
        default: "etcd's clustering guide, \"Static\""
        }
    }
}
