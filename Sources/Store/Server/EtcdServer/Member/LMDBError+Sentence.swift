import Backends
import ReplicaCore

extension LMDBError {
    /// What happened, and what to do where the member's own data are of no use any more.
    var sentence: String {
        self.kind == .damaged ? "\(self); \(StopReason.damageRemedy)" : "\(self)"
    }
}
