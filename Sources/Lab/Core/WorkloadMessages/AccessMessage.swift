public import EtcdAPI
public import Histories

/// A workload's change of roles in the store's own words, ready to be sent.
public enum AccessMessage: Sendable {
    case addRole(AuthRoleAddRequest)
    case deleteRole(AuthRoleDeleteRequest)
    case grantRole(AuthUserGrantRoleRequest)
    case revokeRole(AuthUserRevokeRoleRequest)
    case grantPermission(AuthRoleGrantPermissionRequest)
    case revokePermission(AuthRoleRevokePermissionRequest)

    public init(_ change: AccessChange, symbols: SymbolTable) {
        let (role, user) = (change.role, change.user)
        let key = change.permission.map { symbols.bytes(of: $0.key) } ?? []
        let end = change.permission?.rangeEnd.map(symbols.bytes) ?? []
        let type: Permission.PermissionType =
            switch change.permission?.use {
            case .read, nil: .read
            case .write: .write
            case .readwrite: .readWrite
            }
        self =
            switch change.action {
            case .addRole: .addRole(.init(name: role))
            case .deleteRole: .deleteRole(.init(role: role))
            case .grantRole: .grantRole(.init(user: user, role: role))
            case .revokeRole: .revokeRole(.init(name: user, role: role))
            case .grantPermission:
                .grantPermission(
                    .init(name: role, perm: .init(permType: type, key: key, rangeEnd: end))
                )
            case .revokePermission: .revokePermission(.init(role: role, key: key, rangeEnd: end))
            }
    }
}
