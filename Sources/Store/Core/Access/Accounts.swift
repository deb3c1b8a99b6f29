public import Basics
public import EtcdAPI

/// A cluster's users and roles, and whether their permissions are in force.
///
/// All members change them alike, by entries of the log, and keep them in etcd's rows:
///
/// ```
/// auth       "authRevision"  ->  8 bytes, big-endian; 1 before the first change
///            "authEnabled"   ->  1 while permissions are in force, otherwise 0 or no row
/// authUsers  name            ->  User
/// authRoles  name            ->  Role
/// ```
public struct Accounts: Sendable {
    /// Names are compared as bytes: as strings, two spellings of one letter would be one user.
    typealias Name = [UInt8]

    /// A row as it is stored, or as a change leaves it.
    public struct Row: Equatable, Sendable {
        public enum Table: CaseIterable, Sendable { case settings, users, roles }

        public var table: Table
        public var key: [UInt8]
        /// Nil for one that goes.
        public var value: [UInt8]?

        public init(_ table: Table, _ key: [UInt8], _ value: [UInt8]?) {
            self.table = table
            self.key = key
            self.value = value
        }
    }

    public internal(set) var isEnabled = false
    /// Rises with every change but that permissions come into force.
    public internal(set) var revision: UInt64 = 1
    var users: [Name: User] = [:]
    var roles: [Name: Role] = [:]
    /// Caches for `rights(of:)`.
    var userRights: [Name: UserRights] = [:]
    var largeRoleKeys: [Name: PermittedKeys] = [:]

    /// The user that must be there while permissions are in force, and the role that may everything.
    public static let root = "root"
    /// The longest name that a database has room for, in bytes.
    public static let nameBytesMax = 510
    static let revisionKey = Array("authRevision".utf8)
    static let enabledKey = Array("authEnabled".utf8)

    public init() {}

    /// Takes in a stored row.
    public mutating func load(_ row: Row) throws(WireError) {
        guard let value = row.value else { return }
        self.invalidateRights(row)
        switch row.table {
        case .users: self.users[row.key] = try User(decoding: value)
        case .roles: self.roles[row.key] = try Role(decoding: value)
        case .settings where row.key == Self.enabledKey: self.isEnabled = value == [1]
        case .settings where row.key == Self.revisionKey:
            self.revision = max(1, value.reduce(0) { $0 << 8 | UInt64($1) })
        case .settings: break
        }
    }

    public func user(_ name: String) -> User? { self.users[Name(name.utf8)] }

    /// The answer to a request that changes nothing; nil when it is none of those.
    public func answer(
        _ request: InternalRaftRequest.Request,
        _ header: ResponseHeader
    ) throws(EtcdError) -> [UInt8]? {
        switch request {
        case .authStatus:
            return AuthStatusResponse(
                header: header,
                enabled: self.isEnabled,
                authRevision: self.revision
            )
            .encode()
        case .authUserList:
            return AuthUserListResponse(header: header, users: Self.list(self.users.keys)).encode()
        case .authRoleList:
            return AuthRoleListResponse(header: header, roles: Self.list(self.roles.keys)).encode()
        case .authUserGet(let asked):
            guard let user = self.user(asked.name) else { throw .userNotFound }
            return AuthUserGetResponse(header: header, roles: user.roles).encode()
        case .authRoleGet(let asked):
            guard let role = self.roles[Name(asked.role.utf8)] else { throw .roleNotFound }
            let all = [Permission(permType: .readWrite, rangeEnd: [0])]
            let permissions = asked.role == Self.root ? all : role.keyPermission
            return AuthRoleGetResponse(header: header, perm: permissions).encode()
        default: return nil
        }
    }

    private static func list(_ names: some Sequence<Name>) -> [String] {
        names.sorted { $0.lexicographicallyPrecedes($1) }.map {
            String(decoding: $0, as: UTF8.self)
        }
    }
}

extension User {
    func has(_ role: String) -> Bool { self.roles.contains { $0.utf8.elementsEqual(role.utf8) } }

    mutating func lose(_ role: String) { self.roles.removeAll { $0.utf8.elementsEqual(role.utf8) } }
}
