import Backends
import ReplicaCore

extension LMDBError {
    static let remedy = "\(StopReason.replacement); if no other member is healthy, restore a backup"

    /// What happened, and what to do where the member's own data are of no use any more.
    var sentence: String {
        self.kind == .damaged ? "\(self); \(Self.remedy)" : "\(self)"
    }
}
