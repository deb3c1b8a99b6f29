import Basics
import Faults

/// A fault, or the links it needs, could not be set up: the lab failed, not the system under test.
package struct ChaosError: ExitCoded, Hashable {
    /// What kind of failure it was; decides the exit status.
    package enum Code: Hashable, Sendable {
        /// The request itself makes no sense for this cluster, such as an unknown member.
        case unusable
        /// It cannot apply to the members as they are now, so an optional step is skipped.
        case inapplicable
        /// The system refused something, such as a port or a signal.
        case failed
    }

    package var code: Code
    /// What was being done, such as `opening the peer proxy of n2`.
    package var operation: String
    /// Why it failed and what to do about it: one sentence without its full stop.
    package var message: String

    package init(_ code: Code, _ operation: String, _ message: String) {
        self.code = code
        self.operation = operation
        self.message = message
    }

    package var exitCode: Int32 { self.code == .failed ? 3 : 64 }

    package var description: String { "\(self.operation): \(self.message)" }
}

/// An optional fault cannot apply now, and nothing was done.
package struct FaultSkipped: Error {
    package let reason: String

    /// Nil if the error is a failure of the lab, or a mistake in the fault.
    ///
    /// After a skipped operation, a correct one may look like a mistake, as a promotion does without its addition.
    package init?(after error: any Error, followsSkippedOperation: Bool = false) {
        let cannotApply =
            (error as? ChaosError).map { $0.code == .inapplicable }
            ?? (error is FaultNotReady || error is UnfitFault
                || followsSkippedOperation && (error as? any ExitCoded)?.exitCode == 64)
        guard cannotApply else { return nil }
        self.reason = "\(error)"
    }
}

/// A fault is not possible in the cluster's present state.
///
/// A run waits for that to change.
package struct FaultNotReady: ExitCoded {
    package let description: String
    package var exitCode: Int32 { 3 }

    package init(_ description: String) {
        self.description = description
    }
}
