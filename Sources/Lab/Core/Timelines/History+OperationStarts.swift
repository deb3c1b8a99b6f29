package import Faults
package import Histories
import LabEvents

extension History {
    /// When an operation first started a member; nil if it never did.
    ///
    /// A restart by the member's policy does not count. For example, `old-disk` lets its member run
    /// on its own files for a while, and the member may exit and return in that time.
    package func firstStart(of member: String, by operation: FaultRecord) -> Int64? {
        self.events(of: MemberStateEvent.self).first { time, event in
            // Only an automatic start has a detail.
            time >= operation.requestedStart && event.member == member && event.state == .started
                && event.detail == nil
        }?.time
    }
}
