package import Faults
package import Histories
import LabEvents

extension History {
    /// When an operation first started a member on its new or damaged disk; nil if it never did.
    ///
    /// Before that, `old-disk` and `replace` may start the member on its own files, which does not count.
    package func firstStart(of member: String, by operation: FaultRecord) -> Int64? {
        guard !operation.spared.contains(member) else { return nil }
        let reset = self.timeOfReset(by: operation)
        let hasAborted = operation.outcome == .notHealed
        if operation.fault.has(.removesMember), hasAborted, reset == nil { return nil }
        let earliest = operation.revertedAt ?? reset ?? operation.requestedStart
        return self.events(of: MemberStateEvent.self).first { time, event in
            // Only an automatic start has a detail.
            time >= earliest && event.member == member && event.state == .started
                && event.detail == nil
        }?.time
    }

    /// The time of the roster event that precedes the start of a replaced member; older histories can lack it.
    private func timeOfReset(by operation: FaultRecord) -> Int64? {
        guard operation.fault.has(.removesMember) else { return nil }
        let window = operation.window(until: .max)
        return self.events(of: RosterEvent.self).first { window.contains($0.time) }?.time
    }
}
