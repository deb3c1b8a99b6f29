import Faults

extension [FaultRecord] {
    /// `.max` if a fault has not ended, and nil without a fault.
    var lastHeal: Int64? { self.map { $0.end ?? .max }.max() }
}
