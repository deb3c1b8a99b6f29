import Platform
import Synchronization

/// The variables with which ssh finds a user's keys and tickets.
///
/// They change with each login.
package enum SSHLogin {
    private static let names = ["SSH_AUTH_SOCK", "KRB5CCNAME"]
    private static let adopted = Mutex<[String: String]?>(nil)

    /// The login variables of this process.
    package static var own: [String: String] {
        Environment.all().filter { Self.names.contains($0.key) }
    }

    /// Makes the new connections of this process use the variables of another, such as a supervisor's caller.
    package static func adopt(_ variables: [String: String]) {
        Self.adopted.withLock { $0 = variables }
    }

    /// The environment of ssh; nil for that of this process.
    static var environment: [String: String]? {
        guard let variables = Self.adopted.withLock({ $0 }) else { return nil }
        return Environment.all().filter { !Self.names.contains($0.key) }.merging(variables) { $1 }
    }
}
