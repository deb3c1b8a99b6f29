package import Histories

/// The writes that a collection has lost, as its last reads show them.
package protocol LostElements: Sendable {
    /// Ascending.
    var lost: [OperationID] { get }
    /// The evidence of one of them.
    var loss: Violation? { get }
    /// A reason why the reads do not show that all other writes have survived.
    var doubt: Undecided? { get }
}
