import ArgumentParser
import Histories

extension IsolationLevel {
    /// Elle's consistency models that equal a level.
    ///
    /// Its repeatable read differs from serializability only in predicates, which lists lack.
    private static let elleNames: [String: IsolationLevel] = [
        "PL-2": .readCommitted,
        "snapshot-isolation": .snapshot, "PL-SI": .snapshot,
        "repeatable-read": .serializable, "PL-2.99": .serializable,
        "conflict-serializable": .serializable, "PL-3": .serializable,
        "strict-serializable": .strict, "strong-serializable": .strict, "PL-SS": .strict,
    ]

    /// The level of an option's value, which is its own name or one of Elle's.
    static func named(_ name: String) throws -> IsolationLevel {
        guard let level = IsolationLevel(rawValue: name) ?? Self.elleNames[name] else {
            throw ValidationError(
                "choose from \(Self.allCases.map(\.rawValue).joined(separator: ", "))"
            )
        }
        return level
    }
}
