import Faults
import Histories
import LabEvents

extension FaultRecord {
    /// The events that a launcher reports for a kill, a stop or a pause.
    var processEvents: [LabEvent] {
        let rest: [(state: MemberStateEvent.State, time: Int64?)] = [
            (.exited, self.start), (.started, self.end), (.ready, self.end),
        ]
        return switch self.fault.process?.effect {
        case .signal(9): self.events([(.killed, self.start)] + rest)
        case .stop: self.events([(.stopping, self.requestedStart)] + rest)
        case .freeze: self.events([(.paused, self.start), (.running, self.end)])
        default: []
        }
    }

    /// Those and the fault's own last event.
    var events: [LabEvent] {
        self.processEvents + [FaultStateEvent(self, origin: 0).event(at: self.end ?? self.start)]
    }

    private func events(_ changes: [(state: MemberStateEvent.State, time: Int64?)]) -> [LabEvent] {
        self.resolved.flatMap { member in
            changes.compactMap { state, time in
                time.map(MemberStateEvent(state, of: member).event(at:))
            }
        }
    }
}
