import Basics
public import EtcdAPI

extension Accounts {
    /// Carries out a change as etcd does, and returns the rows that differ afterwards.
    ///
    /// Whether its author may is asked before. A request that is no change of users or roles changes nothing.
    ///
    /// - Parameters:
    ///   - request: The change.
    ///   - hash: Makes the hash of a password that stands in the log in the clear, as etcd 3.4 puts it there.
    /// - Returns: The rows to write and to delete.
    /// - Throws: What the client is told; nothing has changed then.
    public mutating func apply(
        _ request: InternalRaftRequest.Request,
        hash: (String) -> [UInt8]
    ) throws(EtcdError) -> [Row] {
        var rows: [Row]
        switch request {
        case .authEnable: return try self.enable()
        case .authDisable:
            guard self.isEnabled else { return [] }
            self.isEnabled = false
            rows = [Row(.settings, Self.enabledKey, [0])]
        case .authUserAdd(let added): rows = [try self.add(added, hash)]
        case .authUserDelete(let deleted): rows = [try self.deleteUser(deleted.name)]
        case .authUserChangePassword(let changed):
            var user = try self.existingUser(changed.name)
            user.password = try Self.password(
                of: user,
                changed.password,
                changed.hashedPassword,
                hash
            )
            rows = [self.put(user)]
        case .authUserGrantRole(let granted): rows = try self.grant(granted)
        case .authUserRevokeRole(let revoked): rows = [try self.revoke(revoked)]
        case .authRoleAdd(let added):
            guard !added.name.isEmpty else { throw .roleEmpty }
            guard self.roles[Name(added.name.utf8)] == nil else { throw .roleAlreadyExist }
            rows = [self.put(Role(name: Name(added.name.utf8)))]
        case .authRoleDelete(let deleted): rows = try self.deleteRole(deleted.role)
        case .authRoleGrantPermission(let granted): rows = [try self.grant(granted)]
        case .authRoleRevokePermission(let revoked): rows = [try self.revoke(revoked)]
        default: rows = []
        }
        guard !rows.isEmpty else { return [] }
        for row in rows { self.invalidateRights(row) }
        self.revision &+= 1
        let number = (0..<8).map {
            UInt8(truncatingIfNeeded: self.revision >> (56 - 8 * UInt64($0)))
        }
        return rows + [Row(.settings, Self.revisionKey, number)]
    }

    private mutating func enable() throws(EtcdError) -> [Row] {
        guard !self.isEnabled else { return [] }
        guard let root = self.user(Self.root) else { throw .rootUserNotExist }
        guard root.has(Self.root) else { throw .rootRoleNotExist }
        self.isEnabled = true
        return [Row(.settings, Self.enabledKey, [1])]
    }

    // Users.

    private mutating func add(
        _ added: AuthUserAddRequest,
        _ hash: (String) -> [UInt8]
    ) throws(EtcdError) -> Row {
        guard !added.name.isEmpty else { throw .userEmpty }
        guard self.user(added.name) == nil else { throw .userAlreadyExist }
        var user = User(name: Name(added.name.utf8), options: added.options ?? UserAddOptions())
        user.password = try Self.password(of: user, added.password, added.hashedPassword, hash)
        return self.put(user)
    }

    private static func password(
        of user: User,
        _ clear: String,
        _ hashed: String,
        _ hash: (String) -> [UInt8]
    ) throws(EtcdError) -> [UInt8] {
        guard user.options?.noPassword != true else { return [] }
        if hashed.isEmpty, !clear.isEmpty { return hash(clear) }
        // Go passes over line ends, with which `base64` wraps a hash.
        let text = hashed.utf8.filter { $0 != 10 && $0 != 13 }
        guard let bytes = Base64.decode(text, .strict) else { throw .invalidAuthMgmt }
        return bytes
    }

    private mutating func deleteUser(_ name: String) throws(EtcdError) -> Row {
        if self.isEnabled, name == Self.root { throw .invalidAuthMgmt }
        guard self.users.removeValue(forKey: Name(name.utf8)) != nil else { throw .userNotFound }
        return Row(.users, Name(name.utf8), nil)
    }

    private mutating func grant(_ granted: AuthUserGrantRoleRequest) throws(EtcdError) -> [Row] {
        var user = try self.existingUser(granted.user)
        if granted.role != Self.root { _ = try self.existingRole(granted.role) }
        guard !user.has(granted.role) else { return [] }
        user.roles.append(granted.role)
        user.roles.sort { $0.utf8.lexicographicallyPrecedes($1.utf8) }
        return [self.put(user)]
    }

    private mutating func revoke(_ revoked: AuthUserRevokeRoleRequest) throws(EtcdError) -> Row {
        if self.isEnabled, revoked.name == Self.root, revoked.role == Self.root {
            throw .invalidAuthMgmt
        }
        var user = try self.existingUser(revoked.name)
        guard user.has(revoked.role) else { throw .roleNotGranted }
        user.lose(revoked.role)
        return self.put(user)
    }

    private func existingUser(_ name: String) throws(EtcdError) -> User {
        guard let user = self.user(name) else { throw .userNotFound }
        return user
    }

    private mutating func put(_ user: User) -> Row {
        self.users[user.name] = user
        return Row(.users, user.name, user.encode())
    }

    // Roles.

    private mutating func deleteRole(_ name: String) throws(EtcdError) -> [Row] {
        if self.isEnabled, name == Self.root { throw .invalidAuthMgmt }
        guard self.roles.removeValue(forKey: Name(name.utf8)) != nil else { throw .roleNotFound }
        var rows = [Row(.roles, Name(name.utf8), nil)]
        let holders = self.users.values.filter { $0.has(name) }
        for var user in holders.sorted(by: { $0.name.lexicographicallyPrecedes($1.name) }) {
            user.lose(name)
            rows.append(self.put(user))
        }
        return rows
    }

    /// Permissions stand in the order of their keys; as in etcd only the first one of a key can be replaced.
    private mutating func grant(_ granted: AuthRoleGrantPermissionRequest) throws(EtcdError) -> Row
    {
        guard let new = granted.perm else { throw .permissionNotGiven }
        guard !new.key.isEmpty, .before(new.key) < KeySet.End(new.key, new.rangeEnd) else {
            throw .invalidAuthMgmt
        }
        var role = try self.existingRole(granted.name)
        let all = role.keyPermission
        if let place = all.firstIndex(where: { $0.key == new.key }),
            all[place].rangeEnd == new.rangeEnd
        {
            role.keyPermission[place].permType = new.permType
        } else {
            let next = all.firstIndex { new.key.lexicographicallyPrecedes($0.key) }
            role.keyPermission.insert(new, at: next ?? all.count)
        }
        return self.put(role)
    }

    private mutating func revoke(
        _ revoked: AuthRoleRevokePermissionRequest
    ) throws(EtcdError) -> Row {
        var role = try self.existingRole(revoked.role)
        let before = role.keyPermission.count
        role.keyPermission.removeAll { $0.key == revoked.key && $0.rangeEnd == revoked.rangeEnd }
        guard role.keyPermission.count < before else { throw .permissionNotGranted }
        return self.put(role)
    }

    private func existingRole(_ name: String) throws(EtcdError) -> Role {
        guard let role = self.roles[Name(name.utf8)] else { throw .roleNotFound }
        return role
    }

    private mutating func put(_ role: Role) -> Row {
        self.roles[role.name] = role
        return Row(.roles, role.name, role.encode())
    }
}
