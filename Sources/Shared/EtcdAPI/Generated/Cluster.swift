// swift-format-ignore-file
// Written by scripts/generate-api from scripts/etcd.fields: change those.

public import Basics

/// One member of the cluster.
public struct Member: WireMessage {
    /// `ID`, field 1.
    public var id: UInt64 = 0
    /// Empty until the member has started once.
    ///
    /// `name`, field 2.
    public var name: String = ""
    /// `peerURLs`, field 3.
    public var peerURLs: [String] = []
    /// `clientURLs`, field 4.
    public var clientURLs: [String] = []
    /// Whether it receives the log without a vote.
    ///
    /// `isLearner`, field 5, since etcd 3.4.
    public var isLearner: Bool = false

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        id: UInt64 = 0,
        name: String = "",
        peerURLs: [String] = [],
        clientURLs: [String] = [],
        isLearner: Bool = false
    ) {
        self.id = id
        self.name = name
        self.peerURLs = peerURLs
        self.clientURLs = clientURLs
        self.isLearner = isLearner
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.id = try cursor.uint64(bytes, tag)
            case 2: self.name = try cursor.string(bytes, tag)
            case 3: self.peerURLs.append(try cursor.string(bytes, tag))
            case 4: self.clientURLs.append(try cursor.string(bytes, tag))
            case 5: self.isLearner = try cursor.bool(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.uint64(1, self.id)
        writer.string(2, self.name)
        for element in self.peerURLs { writer.string(3, element, always: true) }
        for element in self.clientURLs { writer.string(4, element, always: true) }
        writer.bool(5, self.isLearner)
    }
}

/// The request of `etcdserverpb.Cluster/MemberAdd`.
public struct MemberAddRequest: WireMessage {
    /// `peerURLs`, field 1.
    public var peerURLs: [String] = []
    /// `isLearner`, field 2, since etcd 3.4.
    public var isLearner: Bool = false

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        peerURLs: [String] = [],
        isLearner: Bool = false
    ) {
        self.peerURLs = peerURLs
        self.isLearner = isLearner
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.peerURLs.append(try cursor.string(bytes, tag))
            case 2: self.isLearner = try cursor.bool(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        for element in self.peerURLs { writer.string(1, element, always: true) }
        writer.bool(2, self.isLearner)
    }
}

/// The response of `etcdserverpb.Cluster/MemberAdd`.
public struct MemberAddResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `member`, field 2.
    public var member: Member?
    /// `members`, field 3.
    public var members: [Member] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        member: Member? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.member = member
        self.members = members
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, into: &self.member)
            case 3: try cursor.message(bytes, tag, appendingTo: &self.members)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.message(2, self.member)
        for element in self.members { writer.message(3, element) }
    }
}

/// The request of `etcdserverpb.Cluster/MemberRemove`.
public struct MemberRemoveRequest: WireMessage {
    /// `ID`, field 1.
    public var id: UInt64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        id: UInt64 = 0
    ) {
        self.id = id
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.id = try cursor.uint64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.uint64(1, self.id)
    }
}

/// The response of `etcdserverpb.Cluster/MemberRemove`.
public struct MemberRemoveResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `members`, field 2.
    public var members: [Member] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.members)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.members { writer.message(2, element) }
    }
}

/// The request of `etcdserverpb.Cluster/MemberUpdate`.
public struct MemberUpdateRequest: WireMessage {
    /// `ID`, field 1.
    public var id: UInt64 = 0
    /// `peerURLs`, field 2.
    public var peerURLs: [String] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        id: UInt64 = 0,
        peerURLs: [String] = []
    ) {
        self.id = id
        self.peerURLs = peerURLs
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.id = try cursor.uint64(bytes, tag)
            case 2: self.peerURLs.append(try cursor.string(bytes, tag))
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.uint64(1, self.id)
        for element in self.peerURLs { writer.string(2, element, always: true) }
    }
}

/// The response of `etcdserverpb.Cluster/MemberUpdate`.
public struct MemberUpdateResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `members`, field 2, since etcd 3.1.
    public var members: [Member] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.members)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.members { writer.message(2, element) }
    }
}

/// The request of `etcdserverpb.Cluster/MemberList`.
public struct MemberListRequest: WireMessage {
    /// Whether the list is confirmed by the cluster.
    ///
    /// `linearizable`, field 1, since etcd 3.5.
    public var linearizable: Bool = false

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        linearizable: Bool = false
    ) {
        self.linearizable = linearizable
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.linearizable = try cursor.bool(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bool(1, self.linearizable)
    }
}

/// The response of `etcdserverpb.Cluster/MemberList`.
public struct MemberListResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `members`, field 2.
    public var members: [Member] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.members)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.members { writer.message(2, element) }
    }
}

/// The request of `etcdserverpb.Cluster/MemberPromote`.
///
/// Since etcd 3.4.
public struct MemberPromoteRequest: WireMessage {
    /// `ID`, field 1.
    public var id: UInt64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        id: UInt64 = 0
    ) {
        self.id = id
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.id = try cursor.uint64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.uint64(1, self.id)
    }
}

/// The response of `etcdserverpb.Cluster/MemberPromote`.
///
/// Since etcd 3.4.
public struct MemberPromoteResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `members`, field 2.
    public var members: [Member] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.members)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.members { writer.message(2, element) }
    }
}
