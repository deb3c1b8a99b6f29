/// A change of who may do what: etcd's calls about roles in one shape.
public struct AccessChange: Hashable, Sendable {
    public enum Action: String, Hashable, Sendable, CaseIterable {
        case addRole, deleteRole
        /// Gives a role to a user, or takes it away.
        case grantRole, revokeRole
        /// Gives a role the permission for some keys in place of the one it had for them, or takes it away.
        case grantPermission, revokePermission
    }

    public var action: Action
    public var role: String
    /// Who gets or loses the role; empty for other actions.
    public var user: String
    /// What the role gets or loses; nil for other actions.
    public var permission: KeyPermission?

    public init(
        _ action: Action,
        role: String,
        user: String = "",
        permission: KeyPermission? = nil
    ) {
        self.action = action
        self.role = role
        self.user = user
        self.permission = permission
    }

    /// Whether an error says that what was to be taken away is not there.
    public static func isAbsence(_ error: String) -> Bool {
        ["role name not found", "role is not granted", "permission is not granted"]
            .contains { error.contains($0) }
    }

    /// The change in English, with its keys as `keys` says them.
    package func words(_ keys: (Symbol, Symbol?) -> String) -> String {
        let range = self.permission.map { keys($0.key, $0.rangeEnd) } ?? ""
        let use = self.permission?.use.rawValue ?? ""
        return switch self.action {
        case .addRole: "add role \(self.role)"
        case .deleteRole: "delete role \(self.role)"
        case .grantRole: "grant role \(self.role) to \(self.user)"
        case .revokeRole: "revoke role \(self.role) from \(self.user)"
        case .grantPermission: "grant \(use) on \(range) to role \(self.role)"
        case .revokePermission: "revoke \(range) from role \(self.role)"
        }
    }
}

public struct KeyPermission: Hashable, Sendable {
    public enum Use: String, Hashable, Sendable, CaseIterable { case read, write, readwrite }

    /// The key, or the first key of the range.
    public var key: Symbol
    /// The end of the range, exclusive; nil for the single key.
    public var rangeEnd: Symbol?
    /// A revocation takes the permission for these keys away whatever this says.
    public var use: Use

    public init(_ use: Use, key: Symbol, rangeEnd: Symbol? = nil) {
        self.key = key
        self.rangeEnd = rangeEnd
        self.use = use
    }
}

extension History {
    /// Whether it tells of roles, or of requests that a user made.
    public var hasUsers: Bool {
        !self.accessChanges.isEmpty || self.operations.contains { $0.user != 0 }
    }

    /// Whether the store has told a user that it may not: as much of an answer as any other.
    public func isDenied(_ operation: Operation) -> Bool {
        operation.user != 0 && operation.outcome == .fail
            && self.errorKind(of: operation) == .permissionDenied
    }

    /// The change that an operation is; nil for other operations.
    public func accessChange(of operation: Operation) -> AccessChange? {
        operation.kind == .access ? self.accessChanges[Int(operation.argument)] : nil
    }

    /// Appends a change as it is about to leave.
    public mutating func invoke(
        process: Int32,
        member: Int16,
        label: UInt16,
        access change: AccessChange,
        at time: Int64
    ) -> OperationID {
        self.accessChanges.append(change)
        return self.invoke(
            .access,
            Int64(self.accessChanges.count - 1),
            process,
            member,
            label,
            at: time
        )
    }
}
