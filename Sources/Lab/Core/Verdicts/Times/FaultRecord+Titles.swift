package import Faults
import LabEvents

extension FaultRecord {
    /// The title with only the last component of each path, because a path cannot be wrapped.
    package var shortTitle: String {
        self.rowTitle.split(separator: " ")
            .map { $0.first == "/" ? "…/\($0.split(separator: "/").last ?? "")" : String($0) }
            .joined(separator: " ")
    }

    /// Nil if the fault took effect and was healed.
    package var problem: String? {
        switch self.outcome {
        case .effective where self.missedItsCondition: "missed its condition"
        case .effective where self.missedItsPoint: "missed its point"
        case .effective: self.isUnverified ? "not seen to take effect" : nil
        case _ where self.isOperation: "failed"
        case .ineffective: self.earlyEnd == nil ? "did not take effect" : "ended early"
        case .notHealed: "did not heal"
        }
    }

    /// One of its titles, followed by its problem if it has one.
    package func withProblem(_ title: String) -> String {
        self.problem.map { "\(title) (\($0))" } ?? title
    }
}
