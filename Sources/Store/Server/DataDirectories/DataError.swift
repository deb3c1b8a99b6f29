import Bolt
import ReplicaCore

/// Why a data directory or a snapshot file is left as it was, in one sentence.
package struct DataError: Error, Hashable, CustomStringConvertible {
    package let description: String

    init(_ description: String) {
        self.description = description
    }

    /// The damage of a member's backend or of a backup, and the next step.
    init(damage: String, in path: String) {
        let isBackend = path.hasSuffix("snap/db")
        self.init("\(damage); \(isBackend ? StopReason.damageRemedy : "use another backup")")
    }

    init(_ error: BoltError, in path: String) {
        if case .damaged = error {
            self.init(damage: "\(path): \(error)", in: path)
        } else {
            self.init("\(path): \(error)")
        }
    }
}
