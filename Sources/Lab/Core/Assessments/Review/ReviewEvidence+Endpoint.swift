import ClusterModel
import Faults
import Histories
import LabEvents
import Timelines

/// The part of an assessment that concerns the endpoint of a control plane.
extension ReviewEvidence {
    /// The endpoint's reaction to a step; nil without an endpoint.
    func endpointReaction(to trial: Trial) -> String? {
        self.overview.endpoint.map {
            "In the worst step, \"\(trial.step.title)\", the endpoint's \($0.settings.check.text) check \($0.reaction(in: trial.row.window))."
        }
    }

    var remarkOnConnections: String? {
        guard let endpoint = self.setup.endpoint, !endpoint.closesConnections else { return nil }
        return
            "These figures are for new connections; the endpoint leaves open ones on a failed apiserver."
    }

    /// With external etcd, all apiservers share a failed member, so no check can single one out.
    var endpointCheck: Advice? {
        let isStacked = self.analysis.history[.topology] == ControlPlane.Topology.stacked.rawValue
        guard let endpoint = self.overview.endpoint, endpoint.settings.check != .readyz,
            self.setup.isBalanced, isStacked, !self.wasBusy
        else { return nil }
        let missed = self.trials(.member, .zone).filter { self.isMissed($0, by: endpoint) }
        guard let worst = missed.worstForRequests else { return nil }
        let refusesAnonymous = self.analysis.history[.anonymousAuth] == "no"
        // The real apiservers may restrict anonymous access in ways that the copy does not show.
        let condition =
            refusesAnonymous
            ? "with a client certificate. They have anonymous-auth=false, so a check without credentials"
            : "once each of them answers 200 to its request. If they refuse anonymous access, as with anonymous-auth=false, give it a client certificate first: a check without credentials"
        return Advice(
            kind: .endpointCheck,
            change:
                "Make the load balancer of the apiservers check /readyz, \(condition) gets 401 and takes every apiserver out.",
            evidence:
                "In the step \"\(worst.step.title)\", its \(endpoint.settings.check.text) check took no apiserver out, and \(worst.failures.text) of requests failed.",
            source: "Kubernetes' page \"Kubernetes API health endpoints\"",
            edits: [.setEndpointCheck(.readyz)]
                + (refusesAnonymous ? [.addEndpointCertificate] : [])
        )
    }

    /// Whether requests kept failing while others were served, and the check passed for all that time.
    private func isMissed(_ trial: Trial, by endpoint: EndpointActivity) -> Bool {
        let window = trial.row.window
        guard window.count > endpoint.settings.removalTimeMax,
            !endpoint.removals.contains(where: { $0.overlaps(window) }),
            !self.analysis.majority.gaps.contains(where: window.overlaps),
            let late = trial.row.lateFailedRequests?.application,
            let time = late.time, let failedTime = late.failedTime
        else { return false }
        // No check helps during an outage of the whole cluster.
        let lateWindow = (window.upperBound - time)..<window.upperBound
        let outageTime = self.analysis.writes.outages.map(\.time).parts(of: lateWindow).length
        let halfOfOneShare = time / Int64(2 * self.setup.apiservers.count)
        return failedTime - outageTime > halfOfOneShare
    }
}
