// swift-format-ignore-file
// Written by scripts/generate-api from scripts/etcd.fields: change those.

public import Basics

/// How a user may log in.
public struct UserAddOptions: WireMessage {
    /// `no_password`, field 1.
    public var noPassword: Bool = false

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        noPassword: Bool = false
    ) {
        self.noPassword = noPassword
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.noPassword = try cursor.bool(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bool(1, self.noPassword)
    }
}

/// A user with its roles.
public struct User: WireMessage {
    /// `name`, field 1.
    public var name: [UInt8] = []
    /// `password`, field 2.
    public var password: [UInt8] = []
    /// `roles`, field 3.
    public var roles: [String] = []
    /// `options`, field 4.
    public var options: UserAddOptions?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: [UInt8] = [],
        password: [UInt8] = [],
        roles: [String] = [],
        options: UserAddOptions? = nil
    ) {
        self.name = name
        self.password = password
        self.roles = roles
        self.options = options
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.bytes(bytes, tag)
            case 2: self.password = try cursor.bytes(bytes, tag)
            case 3: self.roles.append(try cursor.string(bytes, tag))
            case 4: try cursor.message(bytes, tag, into: &self.options)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.name)
        writer.bytes(2, self.password)
        for element in self.roles { writer.string(3, element, always: true) }
        writer.message(4, self.options)
    }
}

/// A role's access to a range of keys.
public struct Permission: WireMessage {
    /// `permType`, field 1.
    public var permType: PermissionType = .read
    /// `key`, field 2.
    public var key: [UInt8] = []
    /// `range_end`, field 3.
    public var rangeEnd: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        permType: PermissionType = .read,
        key: [UInt8] = [],
        rangeEnd: [UInt8] = []
    ) {
        self.permType = permType
        self.key = key
        self.rangeEnd = rangeEnd
    }

    /// The kind of access.
    ///
    /// An open enum: unknown values are preserved.
    public struct PermissionType: RawRepresentable, Hashable, Sendable {
        /// The number on the wire.
        public var rawValue: Int32

        /// Creates a value from its number.
        @inlinable
        public init(rawValue: Int32) {
            self.rawValue = rawValue
        }

        /// `READ`.
        public static let read = Self(rawValue: 0)

        /// `WRITE`.
        public static let write = Self(rawValue: 1)

        /// `READWRITE`.
        public static let readWrite = Self(rawValue: 2)
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.permType = PermissionType(rawValue: try cursor.int32(bytes, tag))
            case 2: self.key = try cursor.bytes(bytes, tag)
            case 3: self.rangeEnd = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.int32(1, self.permType.rawValue)
        writer.bytes(2, self.key)
        writer.bytes(3, self.rangeEnd)
    }
}

/// A named set of permissions.
public struct Role: WireMessage {
    /// `name`, field 1.
    public var name: [UInt8] = []
    /// `keyPermission`, field 2.
    public var keyPermission: [Permission] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: [UInt8] = [],
        keyPermission: [Permission] = []
    ) {
        self.name = name
        self.keyPermission = keyPermission
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.bytes(bytes, tag)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.keyPermission)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.name)
        for element in self.keyPermission { writer.message(2, element) }
    }
}

/// The request of `etcdserverpb.Auth/AuthEnable`.
public struct AuthEnableRequest: WireMessage {
    /// Creates a message with default values.
    public init() {}

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            try cursor.skip(bytes, tag)
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
    }
}

/// The request of `etcdserverpb.Auth/AuthDisable`.
public struct AuthDisableRequest: WireMessage {
    /// Creates a message with default values.
    public init() {}

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            try cursor.skip(bytes, tag)
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
    }
}

/// The request of `etcdserverpb.Auth/AuthStatus`.
///
/// Since etcd 3.5.
public struct AuthStatusRequest: WireMessage {
    /// Creates a message with default values.
    public init() {}

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            try cursor.skip(bytes, tag)
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
    }
}

/// The request of `etcdserverpb.Auth/Authenticate`.
public struct AuthenticateRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""
    /// `password`, field 2.
    public var password: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = "",
        password: String = ""
    ) {
        self.name = name
        self.password = password
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            case 2: self.password = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
        writer.string(2, self.password)
    }
}

/// The request of `etcdserverpb.Auth/UserAdd`.
public struct AuthUserAddRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""
    /// `password`, field 2.
    public var password: String = ""
    /// `options`, field 3, since etcd 3.4.
    public var options: UserAddOptions?
    /// `hashedPassword`, field 4, since etcd 3.5.
    public var hashedPassword: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = "",
        password: String = "",
        options: UserAddOptions? = nil,
        hashedPassword: String = ""
    ) {
        self.name = name
        self.password = password
        self.options = options
        self.hashedPassword = hashedPassword
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            case 2: self.password = try cursor.string(bytes, tag)
            case 3: try cursor.message(bytes, tag, into: &self.options)
            case 4: self.hashedPassword = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
        writer.string(2, self.password)
        writer.message(3, self.options)
        writer.string(4, self.hashedPassword)
    }
}

/// The request of `etcdserverpb.Auth/UserGet`.
public struct AuthUserGetRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = ""
    ) {
        self.name = name
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
    }
}

/// The request of `etcdserverpb.Auth/UserDelete`.
public struct AuthUserDeleteRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = ""
    ) {
        self.name = name
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
    }
}

/// The request of `etcdserverpb.Auth/UserChangePassword`.
public struct AuthUserChangePasswordRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""
    /// `password`, field 2.
    public var password: String = ""
    /// `hashedPassword`, field 3, since etcd 3.5.
    public var hashedPassword: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = "",
        password: String = "",
        hashedPassword: String = ""
    ) {
        self.name = name
        self.password = password
        self.hashedPassword = hashedPassword
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            case 2: self.password = try cursor.string(bytes, tag)
            case 3: self.hashedPassword = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
        writer.string(2, self.password)
        writer.string(3, self.hashedPassword)
    }
}

/// The request of `etcdserverpb.Auth/UserGrantRole`.
public struct AuthUserGrantRoleRequest: WireMessage {
    /// `user`, field 1.
    public var user: String = ""
    /// `role`, field 2.
    public var role: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        user: String = "",
        role: String = ""
    ) {
        self.user = user
        self.role = role
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.user = try cursor.string(bytes, tag)
            case 2: self.role = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.user)
        writer.string(2, self.role)
    }
}

/// The request of `etcdserverpb.Auth/UserRevokeRole`.
public struct AuthUserRevokeRoleRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""
    /// `role`, field 2.
    public var role: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = "",
        role: String = ""
    ) {
        self.name = name
        self.role = role
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            case 2: self.role = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
        writer.string(2, self.role)
    }
}

/// The request of `etcdserverpb.Auth/RoleAdd`.
public struct AuthRoleAddRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = ""
    ) {
        self.name = name
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
    }
}

/// The request of `etcdserverpb.Auth/RoleGet`.
public struct AuthRoleGetRequest: WireMessage {
    /// `role`, field 1.
    public var role: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        role: String = ""
    ) {
        self.role = role
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.role = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.role)
    }
}

/// The request of `etcdserverpb.Auth/UserList`.
public struct AuthUserListRequest: WireMessage {
    /// Creates a message with default values.
    public init() {}

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            try cursor.skip(bytes, tag)
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
    }
}

/// The request of `etcdserverpb.Auth/RoleList`.
public struct AuthRoleListRequest: WireMessage {
    /// Creates a message with default values.
    public init() {}

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            try cursor.skip(bytes, tag)
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
    }
}

/// The request of `etcdserverpb.Auth/RoleDelete`.
public struct AuthRoleDeleteRequest: WireMessage {
    /// `role`, field 1.
    public var role: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        role: String = ""
    ) {
        self.role = role
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.role = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.role)
    }
}

/// The request of `etcdserverpb.Auth/RoleGrantPermission`.
public struct AuthRoleGrantPermissionRequest: WireMessage {
    /// `name`, field 1.
    public var name: String = ""
    /// `perm`, field 2.
    public var perm: Permission?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: String = "",
        perm: Permission? = nil
    ) {
        self.name = name
        self.perm = perm
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.string(bytes, tag)
            case 2: try cursor.message(bytes, tag, into: &self.perm)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.name)
        writer.message(2, self.perm)
    }
}

/// The request of `etcdserverpb.Auth/RoleRevokePermission`.
public struct AuthRoleRevokePermissionRequest: WireMessage {
    /// `role`, field 1.
    public var role: String = ""
    /// `key`, field 2.
    public var key: [UInt8] = []
    /// `range_end`, field 3.
    public var rangeEnd: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        role: String = "",
        key: [UInt8] = [],
        rangeEnd: [UInt8] = []
    ) {
        self.role = role
        self.key = key
        self.rangeEnd = rangeEnd
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.role = try cursor.string(bytes, tag)
            case 2: self.key = try cursor.bytes(bytes, tag)
            case 3: self.rangeEnd = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.string(1, self.role)
        writer.bytes(2, self.key)
        writer.bytes(3, self.rangeEnd)
    }
}

/// The response of `etcdserverpb.Auth/AuthEnable`.
public struct AuthEnableResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/AuthDisable`.
public struct AuthDisableResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/AuthStatus`.
///
/// Since etcd 3.5.
public struct AuthStatusResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `enabled`, field 2.
    public var enabled: Bool = false
    /// `authRevision`, field 3.
    public var authRevision: UInt64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        enabled: Bool = false,
        authRevision: UInt64 = 0
    ) {
        self.header = header
        self.enabled = enabled
        self.authRevision = authRevision
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.enabled = try cursor.bool(bytes, tag)
            case 3: self.authRevision = try cursor.uint64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.bool(2, self.enabled)
        writer.uint64(3, self.authRevision)
    }
}

/// The response of `etcdserverpb.Auth/Authenticate`.
public struct AuthenticateResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `token`, field 2.
    public var token: String = ""

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        token: String = ""
    ) {
        self.header = header
        self.token = token
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.token = try cursor.string(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.string(2, self.token)
    }
}

/// The response of `etcdserverpb.Auth/UserAdd`.
public struct AuthUserAddResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/UserGet`.
public struct AuthUserGetResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `roles`, field 2.
    public var roles: [String] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        roles: [String] = []
    ) {
        self.header = header
        self.roles = roles
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.roles.append(try cursor.string(bytes, tag))
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.roles { writer.string(2, element, always: true) }
    }
}

/// The response of `etcdserverpb.Auth/UserDelete`.
public struct AuthUserDeleteResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/UserChangePassword`.
public struct AuthUserChangePasswordResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/UserGrantRole`.
public struct AuthUserGrantRoleResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/UserRevokeRole`.
public struct AuthUserRevokeRoleResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/RoleAdd`.
public struct AuthRoleAddResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/RoleGet`.
public struct AuthRoleGetResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `perm`, field 2.
    public var perm: [Permission] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        perm: [Permission] = []
    ) {
        self.header = header
        self.perm = perm
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.perm)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.perm { writer.message(2, element) }
    }
}

/// The response of `etcdserverpb.Auth/RoleList`.
public struct AuthRoleListResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `roles`, field 2.
    public var roles: [String] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        roles: [String] = []
    ) {
        self.header = header
        self.roles = roles
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.roles.append(try cursor.string(bytes, tag))
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.roles { writer.string(2, element, always: true) }
    }
}

/// The response of `etcdserverpb.Auth/UserList`.
public struct AuthUserListResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `users`, field 2.
    public var users: [String] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        users: [String] = []
    ) {
        self.header = header
        self.users = users
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.users.append(try cursor.string(bytes, tag))
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.users { writer.string(2, element, always: true) }
    }
}

/// The response of `etcdserverpb.Auth/RoleDelete`.
public struct AuthRoleDeleteResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/RoleGrantPermission`.
public struct AuthRoleGrantPermissionResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}

/// The response of `etcdserverpb.Auth/RoleRevokePermission`.
public struct AuthRoleRevokePermissionResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil
    ) {
        self.header = header
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
    }
}
