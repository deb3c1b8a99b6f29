package import Faults
package import Histories
import LabEvents

extension History {
    /// When an operation first started a member on its new or damaged disk; nil if it never did.
    ///
    /// `old-disk` lets its member run on its own files for a while, and a start in that time does not count.
    package func firstStart(of member: String, by operation: FaultRecord) -> Int64? {
        guard !operation.spared.contains(member) else { return nil }
        let earliest = operation.revertedAt ?? operation.requestedStart
        return self.events(of: MemberStateEvent.self).first { time, event in
            // Only an automatic start has a detail.
            time >= earliest && event.member == member && event.state == .started
                && event.detail == nil
        }?.time
    }
}
