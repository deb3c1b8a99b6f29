/// A user name and password for authentication.
///
/// They are redacted when printed or dumped.
public struct EtcdCredentials: Hashable, Sendable {
    /// The user.
    public var name: String
    /// The user's password.
    public var password: String

    /// Creates credentials.
    public init(name: String, password: String) {
        self.name = name
        self.password = password
    }
}

extension EtcdCredentials: CustomStringConvertible, CustomReflectable {
    /// A fixed placeholder; the name is redacted too, because it may be a misplaced password.
    public var description: String { "(credentials)" }

    /// A mirror that shows nothing.
    public var customMirror: Mirror { Mirror(self, children: []) }
}

/// A token where printing what holds it must not show it.
struct HiddenToken: Sendable, CustomStringConvertible, CustomReflectable {
    var text: String

    var description: String { "(token)" }
    var customMirror: Mirror { Mirror(self, children: []) }
}
