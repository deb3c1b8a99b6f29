import Basics

/// The users and roles of the v2 API, which are files of the store and know nothing of v3's.
///
/// ```
/// /2/enabled      true
/// /2/users/NAME   {"user":"NAME","password":"$2a$10$…","roles":["r"]}
/// /2/roles/NAME   {"role":"NAME","permissions":{"kv":{"read":["/a/*"],"write":null}}}
/// ```
///
/// It holds a copy of the store: one that is kept while the store changes makes that copy all of its nodes.
public struct V2Accounts {
    static let root = "root"
    /// The role of whoever gives no name.
    static let guest = "guest"
    static let enabled = V2Path.accounts.appending("enabled")
    static let users = V2Path.accounts.appending("users")
    static let roles = V2Path.accounts.appending("roles")

    let store: V2Store

    public init(_ store: V2Store) { self.store = store }

    public var isEnabled: Bool {
        self.store[Self.enabled]?.value?.elementsEqual("true".utf8) ?? false
    }

    public func user(_ name: String) -> V2User? {
        self.file(name, in: Self.users).flatMap { try? V2User(json: $0) }?.rooted
    }

    func role(_ name: String) -> V2Role? {
        guard name != Self.root else { return V2Role(name: name, permissions: .all) }
        return self.file(name, in: Self.roles).flatMap { try? V2Role(json: $0) }
    }

    /// Whether a user, or a guest, may use a key as the URL has it.
    public func allow(_ user: V2User?, _ key: [UInt8], writing: Bool, isRecursive: Bool) -> Bool {
        guard user?.isRoot != true else { return true }
        return (user == nil ? [Self.guest] : user?.roles ?? []).contains {
            self.role($0)?.permissions.allow(key, writing: writing, isRecursive: isRecursive)
                == true
        }
    }

    private func file(_ name: String, in directory: V2Path) -> [UInt8]? {
        let path = directory.appending(name)
        return path.name.elementsEqual(name.utf8) ? self.store[path]?.value : nil
    }

    private func names(in directory: V2Path) -> [String] {
        self.store.children(of: directory).filter { !$0.isHidden }
            .map { String(decoding: $0.name, as: UTF8.self) }
    }

    // Questions; each answer is JSON.

    public func describeUsers() -> [UInt8] {
        let users = self.names(in: Self.users).compactMap(self.user)
        return JSONWriter.text {
            $0.object {
                $0.name("users")
                if users.isEmpty { return $0.null() }
                $0.array { for user in users { self.write(user, to: &$0) } }
            }
        }
    }

    public func describeUser(_ name: String) throws(V2Refusal) -> [UInt8] {
        guard let user = self.user(name) else { throw Self.noUser(name) }
        for role in user.roles ?? [] where self.role(role) == nil { throw Self.noRole(role) }
        return JSONWriter.text { self.write(user, to: &$0) }
    }

    public func describeRoles() -> [UInt8] {
        let roles = Self.sorted(self.names(in: Self.roles) + [Self.root]).compactMap(self.role)
        return JSONWriter.text {
            $0.object {
                $0.name("roles")
                $0.array { for role in roles { role.write(to: &$0) } }
            }
        }
    }

    public func describeRole(_ name: String) throws(V2Refusal) -> [UInt8] {
        guard let role = self.role(name) else { throw Self.noRole(name) }
        return JSONWriter.text(role.write)
    }

    private func write(_ user: V2User, to writer: inout JSONWriter) {
        let roles = (user.roles ?? []).compactMap(self.role)
        writer.object {
            $0.member("user", user.name)
            guard !roles.isEmpty else { return }
            $0.name("roles")
            $0.array { for role in roles { role.write(to: &$0) } }
        }
    }

    static func noUser(_ name: String) -> V2Refusal { .auth(404, "User \(name) does not exist.") }
    static func noRole(_ name: String) -> V2Refusal { .auth(404, "Role \(name) does not exist.") }

    /// Each once, in Go's order.
    static func sorted(_ texts: [String]) -> [String] {
        Set(texts.map { Array($0.utf8) }).sorted { $0.lexicographicallyPrecedes($1) }
            .map { String(decoding: $0, as: UTF8.self) }
    }
}
