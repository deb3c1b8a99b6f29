import EtcdAPI

/// The keys that some permissions allow to be read and written.
struct PermittedKeys: Sendable {
    let reads: KeySet
    let writes: KeySet

    init(_ all: [Permission]) {
        self.reads = KeySet(all.filter { $0.permType == .read || $0.permType == .readWrite })
        self.writes = KeySet(all.filter { $0.permType == .write || $0.permType == .readWrite })
    }
}

/// The permissions of all roles of a user.
///
/// Small roles are merged, so that a check does not visit each. The sets of a large role are shared by its
/// users, so that a change of the role rebuilds them once.
struct UserRights: Sendable {
    static let smallRolePermissionsMax = 32

    let user: User
    let isRoot: Bool
    let reads: [KeySet]
    let writes: [KeySet]
}

extension Accounts {
    /// The rights of a principal, which are cached until its user or one of its roles changes.
    public mutating func rights(of principal: Principal) -> Rights {
        let name = Name(principal.name.utf8)
        var cached = self.userRights[name]
        if cached == nil, let user = self.users[name] {
            cached = self.makeRights(of: user)
            self.userRights[name] = cached
        }
        return Rights(principal, cached, isOutdated: principal.revision < self.revision)
    }

    private mutating func makeRights(of user: User) -> UserRights {
        let isRoot = user.has(Self.root)
        var small: [Permission] = []
        var parts: [PermittedKeys] = []
        for role in isRoot ? [] : user.roles.map({ Name($0.utf8) }) {
            let permissions = self.roles[role]?.keyPermission ?? []
            guard permissions.count > UserRights.smallRolePermissionsMax else {
                small += permissions
                continue
            }
            let keys = self.largeRoleKeys[role] ?? PermittedKeys(permissions)
            self.largeRoleKeys[role] = keys
            parts.append(keys)
        }
        parts.append(PermittedKeys(small))
        return UserRights(
            user: user,
            isRoot: isRoot,
            reads: parts.map(\.reads),
            writes: parts.map(\.writes)
        )
    }

    /// Drops the cached rights that depend on a row.
    mutating func invalidateRights(_ row: Row) {
        switch row.table {
        case .users: self.userRights[row.key] = nil
        case .roles:
            let role = String(decoding: row.key, as: UTF8.self)
            self.largeRoleKeys[row.key] = nil
            self.userRights = self.userRights.filter { !$0.value.user.has(role) }
        case .settings: break
        }
    }
}
