import Faults
import Histories
import LabEvents
import Timelines

/// The return of a cluster to full redundancy after one event: every voter runs and has caught up.
package enum Redundancy: Sendable, Hashable {
    /// The event stopped, paused or cut off no voter.
    case kept
    /// Counted from the request to heal a fault, or from the request for a restart or an operation.
    case restored(after: Int64)
    /// The operation left fewer voters.
    case reduced
    /// It was not seen before the next event, or a voter was still out of service.
    case notObserved

    init(after fault: FaultRecord, in analysis: RunAnalysis) {
        let timeline = analysis.timeline
        let time = fault.requestedStart..<max(fault.requestedStart, fault.end ?? analysis.duration)
        let (before, after) = (
            timeline.voters(at: time.lowerBound), timeline.voters(at: time.upperBound)
        )
        if fault.isOperation, after.count < before.count {
            self = .reduced
            return
        }
        let alone = Reachability(members: before, under: [fault], at: fault.start)
        let disabled = before.filter { !alone.awake.contains($0) || alone.isCutOff($0) }
        let targets = fault.isRestore ? before : fault.hit
        let affected = before.filter {
            disabled.contains($0)
                || targets.contains($0)
                    && (timeline.dies($0, in: time) || !timeline.starts(of: $0, in: time).isEmpty)
        }
        self = affected.isEmpty ? .kept : .notObserved
        guard let end = fault.end, !affected.isEmpty else { return }
        var origin =
            fault.fault.isInstant ? fault.requestedStart : min(fault.requestedEnd ?? end, end)
        var last = Int64.min
        let returns = affected.map { timeline.starts(of: $0, in: time).last ?? origin }
        for (member, start) in zip(affected, returns) {
            // A replacement catches up as a learner, and votes only after its promotion.
            guard let caughtUp = analysis.catchUps.next(of: member, from: start),
                let voting = timeline.voters(at: caughtUp).contains(member)
                    ? caughtUp
                    : timeline.voters.first(where: {
                        $0.time > caughtUp && $0.members.contains(member)
                    })?.time
            else { return }
            // A unit may restart its member before the heal.
            (origin, last) = (min(origin, start), max(last, voting))
        }
        // Of the earlier faults, only a restore matters.
        let hasRestore = analysis.majority.touchesRestore(origin..<last)
        let first = hasRestore ? 0 : analysis.faults.countInFront { $0.requestedStart < end }
        let others = analysis.faults[first...].prefix { $0.requestedStart <= last }.filter {
            $0.id != fault.id && $0.end ?? .max > origin
        }
        guard !others.contains(where: { $0.requestedStart >= end || $0.isRestore }),
            !after.contains(where: analysis.states.state(at: last).isImpaired)
        else { return }
        self = .restored(after: last - origin)
    }
}
