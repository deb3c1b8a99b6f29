import Faults
import LabEvents

/// The steps of a run that a crash belongs to.
struct CrashSteps {
    /// How long after a step the member that it started again may still be recovering, in nanoseconds.
    private static let recovery: Int64 = 10_000_000_000

    private let crash: MemberCrash
    private let time: Int64
    /// The member's last step, if that was a power loss.
    private let powerLoss: FaultRecord?
    /// The step that started the process, unless it had long been running since.
    private let restart: FaultRecord?
    /// The other steps that were acting on the member.
    private let active: [FaultRecord]

    init(of crash: MemberCrash, at time: Int64, among faults: [FaultRecord]) {
        let own = faults.filter { $0.hit.contains(crash.member) && $0.requestedStart <= time }
        let start = crash.startedAt ?? .min
        // A process that was never ready is still in its start, however long that has taken.
        let recoveringAt = crash.wasReady ? time : crash.startedAt ?? time
        let restart = own.last {
            ($0.fault.keepsDown || $0.fault.has(.failsDisk) || $0.fault.has(.restartsMembers))
                && $0.requestedStart <= start && recoveringAt - Self.recovery <= $0.end ?? .max
        }
        self.crash = crash
        self.time = time
        self.powerLoss = own.last.flatMap { $0.fault.has(.cutsPower) ? $0 : nil }
        self.restart = restart
        self.active = own.filter {
            $0.id != restart?.id && time <= $0.window(until: .max).upperBound
        }
    }

    /// The start of the step that the crash followed, which may have ended before it.
    var since: Int64? { (self.powerLoss ?? self.restart)?.requestedStart }

    /// Completes the sentence "n1 crashed with signal 11".
    var clause: String {
        if self.powerLoss != nil { return "after a power loss, which a store must survive" }
        let active = self.active.map { "\"\($0.fault)\"" }.joined(separator: " and ")
        if let restart = self.restart {
            let phase = self.crash.wasReady ? "soon after" : "during"
            let others = active.isEmpty ? "" : ", and during \(active)"
            return "\(phase) its restart in the step \"\(restart.fault)\"\(others)"
        }
        if !active.isEmpty { return "during \(active)" }
        return self.crash.sent?.asksToStop(at: self.time) ?? false
            ? "after it was told to stop" : "while no fault was active on it"
    }
}
