/// The work that one handshake's certificates have caused, over all the chains that were tried.
///
/// It is done on the event loop, so each kind has a limit.
package struct VerificationWork: Equatable, Sendable {
    package var signatureChecks = 0
    /// The signature checks that `KnownSignatures` answered, which count against the limit too.
    package var knownSignatures = 0
    /// Names that were checked against a CA's name constraints.
    package var constrainedNames = 0
    /// Comparisons of such a name with one constraint.
    package var comparisons = 0

    /// Go's limit.
    static let signatureChecksMax = 100
    /// For names and for comparisons; Go has this limit for the comparisons of each CA.
    static let constraintStepsMax = 250_000
}
