import Basics
import EtcdAPI
import MVCC

/// Users and roles in the rows of a member, in etcd's own form.
///
/// ```
/// auth       "authRevision"  ->  8 bytes, big-endian; 1 before the first change
///            "authEnabled"   ->  1 while permissions are in force, otherwise 0 or no row
/// authUsers  name            ->  User
/// authRoles  name            ->  Role
/// ```
///
/// Nobody can log in here yet, and no permission is checked. What members of etcd's in the same cluster
/// change is kept all the same: a database that is sent to one of them must lack nobody.
enum UserRows {
    private static let revision = Array("authRevision".utf8)
    private static let enabled = Array("authEnabled".utf8)
    /// The longest name that a database has room for.
    private static let nameBytesMax = 510
    private static let root = "root"

    /// Whether permissions are in force.
    static func areInForce<Store: Backend>(_ store: borrowing Store) -> Bool {
        Self.row(.auth, Self.enabled, store) == [1]
    }

    /// Carries out a change; one that members of etcd's refuse changes nothing.
    ///
    /// - Throws: `ClusterError` when a row is none of etcd's.
    static func apply<Store: Backend>(
        _ request: InternalRaftRequest.Request,
        to store: inout Store
    ) throws(ClusterError) {
        let isChange: Bool
        switch request {
        case .authEnable: return try Self.enable(&store)
        case .authDisable:
            isChange = Self.areInForce(store)
            if isChange { store.put(.auth, Self.enabled.span, [0].span) }
        case .authUserAdd, .authUserDelete, .authUserChangePassword, .authUserGrantRole,
            .authUserRevokeRole:
            isChange = try Self.changeUser(request, &store)
        default: isChange = try Self.changeRole(request, &store)
        }
        guard isChange else { return }
        let revision = max(1, Self.number(Self.revision, store)) &+ 1
        let next = (0..<8).map { UInt8(truncatingIfNeeded: revision >> (56 - 8 * UInt64($0))) }
        store.put(.auth, Self.revision.span, next.span)
    }

    /// Whether members of etcd's carry out a request while permissions are in force; nil when that depends on
    /// permissions of keys, which are not looked up here.
    static func allows<Store: Backend>(
        _ request: InternalRaftRequest.Request,
        by header: RequestHeader?,
        _ store: borrowing Store
    ) throws(ClusterError) -> Bool? {
        let header = header ?? RequestHeader()
        let user = try Self.user(header.username, store)
        let isRoot = user?.roles.contains(Self.root) ?? false
        switch request {
        case .put, .range, .deleteRange, .txn:
            // Whoever was checked against earlier users and roles is refused, and so is nobody.
            guard user != nil, header.authRevision >= Self.number(Self.revision, store) else {
                return false
            }
            return isRoot ? true : nil
        // A lease without keys is anybody's.
        case .leaseRevoke: return isRoot ? true : nil
        case .authEnable, .authDisable, .authUserAdd, .authUserDelete, .authUserChangePassword,
            .authUserGrantRole, .authUserRevokeRole, .authRoleAdd, .authRoleDelete,
            .authRoleGrantPermission, .authRoleRevokePermission:
            return isRoot
        default: return true
        }
    }

    private static func enable<Store: Backend>(_ store: inout Store) throws(ClusterError) {
        guard let user = try Self.user(Self.root, store), user.roles.contains(Self.root) else {
            return
        }
        store.put(.auth, Self.enabled.span, [1].span)
    }

    // Users.

    private static func changeUser<Store: Backend>(
        _ request: InternalRaftRequest.Request,
        _ store: inout Store
    ) throws(ClusterError) -> Bool {
        let isInForce = Self.areInForce(store)
        switch request {
        case .authUserAdd(let added):
            guard try Self.isFree(added.name, try Self.user(added.name, store)) else {
                return false
            }
            let options = added.options ?? UserAddOptions()
            var user = User(name: Array(added.name.utf8), options: options)
            if !options.noPassword {
                // Before 3.5 each member hashed the password by itself. A user without a hash cannot log
                // in at a member that gets this database, until its password is changed.
                guard let hash = Base64.decode(Array(added.hashedPassword.utf8), .lenient) else {
                    return false
                }
                user.password = hash
            }
            Self.put(user, &store)
        case .authUserDelete(let deleted):
            let isKept = isInForce && deleted.name == Self.root
            guard !isKept, try Self.user(deleted.name, store) != nil else { return false }
            store.delete(.authUsers, Array(deleted.name.utf8).span)
        case .authUserChangePassword(let changed):
            guard var user = try Self.user(changed.name, store) else { return false }
            guard let hash = Base64.decode(Array(changed.hashedPassword.utf8), .lenient) else {
                return false
            }
            user.password = user.options?.noPassword == true ? [] : hash
            Self.put(user, &store)
        case .authUserGrantRole(let granted):
            guard var user = try Self.user(granted.user, store) else { return false }
            let role = try Self.role(granted.role, store)
            guard role != nil || granted.role == Self.root, !user.roles.contains(granted.role)
            else { return false }
            user.roles.append(granted.role)
            user.roles.sort { $0.utf8.lexicographicallyPrecedes($1.utf8) }
            Self.put(user, &store)
        case .authUserRevokeRole(let revoked):
            let isKept = isInForce && revoked.name == Self.root && revoked.role == Self.root
            guard !isKept, var user = try Self.user(revoked.name, store),
                user.roles.contains(revoked.role)
            else { return false }
            user.roles.removeAll { $0 == revoked.role }
            Self.put(user, &store)
        default: return false
        }
        return true
    }

    // Roles.

    private static func changeRole<Store: Backend>(
        _ request: InternalRaftRequest.Request,
        _ store: inout Store
    ) throws(ClusterError) -> Bool {
        switch request {
        case .authRoleAdd(let added):
            guard try Self.isFree(added.name, try Self.role(added.name, store)) else {
                return false
            }
            Self.put(Role(name: Array(added.name.utf8)), &store)
        case .authRoleDelete(let deleted):
            let isKept = Self.areInForce(store) && deleted.role == Self.root
            guard !isKept, try Self.role(deleted.role, store) != nil else { return false }
            store.delete(.authRoles, Array(deleted.role.utf8).span)
            for (_, value) in ClusterRows.all(.authUsers, of: store) {
                var user: User = try Self.decode(value)
                guard user.roles.contains(deleted.role) else { continue }
                user.roles.removeAll { $0 == deleted.role }
                Self.put(user, &store)
            }
        case .authRoleGrantPermission(let granted):
            guard let permission = granted.perm, Self.isRange(permission),
                var role = try Self.role(granted.name, store)
            else { return false }
            Self.grant(permission, to: &role)
            Self.put(role, &store)
        case .authRoleRevokePermission(let revoked):
            guard var role = try Self.role(revoked.role, store) else { return false }
            let before = role.keyPermission.count
            role.keyPermission.removeAll {
                $0.key == revoked.key && $0.rangeEnd == revoked.rangeEnd
            }
            guard role.keyPermission.count < before else { return false }
            Self.put(role, &store)
        default: return false
        }
        return true
    }

    /// Permissions stand in the order of their keys.
    ///
    /// As in etcd only the first one of a key can be replaced.
    private static func grant(_ permission: Permission, to role: inout Role) {
        let place = role.keyPermission.firstIndex {
            !$0.key.lexicographicallyPrecedes(permission.key)
        }
        if let place, role.keyPermission[place].key == permission.key,
            role.keyPermission[place].rangeEnd == permission.rangeEnd
        {
            role.keyPermission[place].permType = permission.permType
            return
        }
        let next = role.keyPermission.firstIndex {
            permission.key.lexicographicallyPrecedes($0.key)
        }
        role.keyPermission.insert(permission, at: next ?? role.keyPermission.count)
    }

    private static func isRange(_ permission: Permission) -> Bool {
        guard !permission.key.isEmpty else { return false }
        return permission.rangeEnd.isEmpty || permission.rangeEnd == [0]
            || permission.key.lexicographicallyPrecedes(permission.rangeEnd)
    }

    // Rows.

    /// Whether something new may have this name, of which `found` has it already.
    private static func isFree<Message: WireMessage>(
        _ name: String,
        _ found: Message?
    ) throws(ClusterError) -> Bool {
        guard name.utf8.count <= Self.nameBytesMax else {
            throw ClusterError("the name of a user or a role has \(name.utf8.count) bytes")
        }
        return found == nil && !name.isEmpty
    }

    private static func user<Store: Backend>(
        _ name: String,
        _ store: borrowing Store
    ) throws(ClusterError) -> User? {
        guard let row = Self.row(.authUsers, Array(name.utf8), store) else { return nil }
        return try Self.decode(row)
    }

    private static func role<Store: Backend>(
        _ name: String,
        _ store: borrowing Store
    ) throws(ClusterError) -> Role? {
        guard let row = Self.row(.authRoles, Array(name.utf8), store) else { return nil }
        return try Self.decode(row)
    }

    private static func decode<Message: WireMessage>(
        _ row: [UInt8]
    ) throws(ClusterError) -> Message {
        do { return try Message(decoding: row) } catch {
            throw ClusterError("the row of a user or a role is damaged: \(error)")
        }
    }

    private static func put<Store: Backend>(_ user: User, _ store: inout Store) {
        store.put(.authUsers, user.name.span, user.encode().span)
    }

    private static func put<Store: Backend>(_ role: Role, _ store: inout Store) {
        store.put(.authRoles, role.name.span, role.encode().span)
    }

    private static func number<Store: Backend>(
        _ key: [UInt8],
        _ store: borrowing Store
    ) -> UInt64 {
        (Self.row(.auth, key, store) ?? []).reduce(0) { $0 << 8 | UInt64($1) }
    }

    private static func row<Store: Backend>(
        _ bucket: Bucket,
        _ key: [UInt8],
        _ store: borrowing Store
    ) -> [UInt8]? {
        var row: [UInt8]?
        _ = store.read(bucket, key.span) { row = ClusterRows.copy($0) }
        return row
    }
}
