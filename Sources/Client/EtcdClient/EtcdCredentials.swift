/// A user's name and password, with which a client logs in.
///
/// Neither printing nor dumping shows them.
public struct EtcdCredentials: Hashable, Sendable {
    /// The user.
    public var name: String
    /// The user's password.
    public var password: String

    /// Makes credentials of their parts.
    public init(name: String, password: String) {
        self.name = name
        self.password = password
    }
}

extension EtcdCredentials: CustomStringConvertible, CustomReflectable {
    /// The same words for all credentials: a name is often a password in the wrong field.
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
