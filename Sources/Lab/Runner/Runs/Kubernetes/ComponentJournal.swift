import ClusterModel
import LabEvents
import Launchers

/// Records the exits and restarts of Kubernetes components, the controller-managers' lease, and the endpoint's decisions.
struct ComponentJournal {
    let session: RunSession
    let logs: String
    var signalled: Set<String> = []
    var exited: Set<String> = []
    /// HAProxy reports each decision twice: as a warning, and in its log.
    var lastDecision: EndpointEvent?

    mutating func take(_ event: MemberEvent) {
        let name = event.member
        let change: ComponentEvent.Change
        switch event.kind {
        case .killed, .stopping:
            self.signalled.insert(name)
            return
        case .started where self.exited.contains(name): change = .restarted
        case .status where name == ControlPlaneEndpoint.name: return self.takeDecision(event)
        case .status: change = .acquiredLease
        case .paused: change = .paused
        case .running: change = .resumed
        case .exited:
            self.exited.insert(name)
            if name == ControlPlaneEndpoint.name { self.lastDecision = nil }
            let lines = (try? MemberLog.lastLines(500, of: "\(self.logs)/\(name).log")) ?? []
            let hasLost =
                lines.last {
                    $0.contains("leaderelection lost") || $0.contains("to acquire leader lease")
                }?.contains("lost") == true
            change = self.signalled.remove(name) != nil ? .stopped : hasLost ? .lostLease : .exited
        default: return
        }
        self.session.recorder.record(
            ComponentEvent(change, of: name),
            at: event.time - self.session.recorder.clock.origin
        )
    }

    private mutating func takeDecision(_ event: MemberEvent) {
        guard let decision = event.detail.flatMap(EndpointEvent.init(logLine:)),
            decision != self.lastDecision
        else { return }
        self.lastDecision = decision
        self.session.recorder.record(decision, at: event.time - self.session.recorder.clock.origin)
    }
}
