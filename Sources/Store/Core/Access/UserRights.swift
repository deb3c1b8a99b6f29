import EtcdAPI

/// The permissions of all roles of a user, merged so that a check is one binary search.
struct UserRights: Sendable {
    let user: User
    let isRoot: Bool
    let reads: KeySet
    let writes: KeySet

    init(_ user: User, _ roles: [Accounts.Name: Role]) {
        self.user = user
        self.isRoot = user.has(Accounts.root)
        let all =
            self.isRoot ? [] : user.roles.flatMap { roles[Array($0.utf8)]?.keyPermission ?? [] }
        self.reads = KeySet(all.filter { $0.permType == .read || $0.permType == .readWrite })
        self.writes = KeySet(all.filter { $0.permType == .write || $0.permType == .readWrite })
    }
}

extension Accounts {
    /// The rights of a principal, which are cached until its user or one of its roles changes.
    public mutating func rights(of principal: Principal) -> Rights {
        let name = Name(principal.name.utf8)
        var merged = self.merged[name]
        if merged == nil, let user = self.users[name] {
            merged = UserRights(user, self.roles)
            self.merged[name] = merged
        }
        return Rights(principal, merged, isOutdated: principal.revision < self.revision)
    }

    /// Drops the cached rights that depend on a row.
    mutating func invalidateRights(_ row: Row) {
        switch row.table {
        case .users: self.merged[row.key] = nil
        case .roles:
            let role = String(decoding: row.key, as: UTF8.self)
            self.merged = self.merged.filter { !$0.value.user.has(role) }
        case .settings: break
        }
    }
}
