/// The isolation levels of transactions; each forbids all anomalies that the ones before it forbid.
package enum IsolationLevel: String, CaseIterable, Comparable, Sendable {
    case readCommitted = "read-committed"
    case snapshot, serializable, strict

    /// Its name in a sentence.
    package var words: String {
        switch self {
        case .readCommitted: "read committed"
        case .snapshot: "snapshot isolation"
        case .serializable: "serializability"
        case .strict: "strict serializability"
        }
    }

    package static func < (left: Self, right: Self) -> Bool {
        Self.allCases.prefix { $0 != right }.contains(left)
    }
}
