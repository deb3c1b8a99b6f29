/// The parameters of a read of the Kubernetes API that a range of etcd cannot express.
package struct APIRead: Hashable, Sendable {
    /// The rule for the `resourceVersion` of the response, as in Kubernetes' "API Concepts".
    package enum Match: String, Sendable {
        case mostRecent, any, notOlderThan, exact
        /// The later pages of an earlier list.
        case continuation
    }

    package var match: Match
    /// The limit of the first page; nil for a read without pages.
    package var pageSize: Int?
    /// The seed for the choice of a `resourceVersion` or a `continue` token.
    package var seed: UInt64
}
