/// A sentence beside a verdict, which changes no status.
package struct Remark: Sendable, Hashable {
    package enum Kind: Sendable {
        /// Something that happened in the run, or a likely cause.
        case fact
        /// One of the run's caveats.
        case caveat
        /// A step that the run left out.
        case omittedStep
        case nextStep
        /// The next step after a violation, which the report itself has no use for.
        case openReport
        /// The advice to shrink the run.
        case shrink
    }

    package var kind: Kind
    package var text: String

    package init(_ kind: Kind, _ text: String) {
        self.kind = kind
        self.text = text
    }
}
