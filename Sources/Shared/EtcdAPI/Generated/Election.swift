// swift-format-ignore-file
// Written by scripts/generate-api from scripts/etcd.fields: change those.

public import Basics

/// The request of `v3electionpb.Election/Campaign`.
public struct CampaignRequest: WireMessage {
    /// `name`, field 1.
    public var name: [UInt8] = []
    /// The lease whose end gives up leadership.
    ///
    /// `lease`, field 2.
    public var lease: Int64 = 0
    /// The value that the leader announces.
    ///
    /// `value`, field 3.
    public var value: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: [UInt8] = [],
        lease: Int64 = 0,
        value: [UInt8] = []
    ) {
        self.name = name
        self.lease = lease
        self.value = value
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.bytes(bytes, tag)
            case 2: self.lease = try cursor.int64(bytes, tag)
            case 3: self.value = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.name)
        writer.int64(2, self.lease)
        writer.bytes(3, self.value)
    }
}

/// The response of `v3electionpb.Election/Campaign`.
public struct CampaignResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `leader`, field 2.
    public var leader: LeaderKey?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        leader: LeaderKey? = nil
    ) {
        self.header = header
        self.leader = leader
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, into: &self.leader)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.message(2, self.leader)
    }
}

/// The key that makes its owner leader of an election.
public struct LeaderKey: WireMessage {
    /// `name`, field 1.
    public var name: [UInt8] = []
    /// `key`, field 2.
    public var key: [UInt8] = []
    /// The revision that created the key; it orders the candidates.
    ///
    /// `rev`, field 3.
    public var rev: Int64 = 0
    /// `lease`, field 4.
    public var lease: Int64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: [UInt8] = [],
        key: [UInt8] = [],
        rev: Int64 = 0,
        lease: Int64 = 0
    ) {
        self.name = name
        self.key = key
        self.rev = rev
        self.lease = lease
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.name = try cursor.bytes(bytes, tag)
            case 2: self.key = try cursor.bytes(bytes, tag)
            case 3: self.rev = try cursor.int64(bytes, tag)
            case 4: self.lease = try cursor.int64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.name)
        writer.bytes(2, self.key)
        writer.int64(3, self.rev)
        writer.int64(4, self.lease)
    }
}

/// Names the election to query.
public struct LeaderRequest: WireMessage {
    /// `name`, field 1.
    public var name: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: [UInt8] = []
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
            case 1: self.name = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.name)
    }
}

/// The leader of an election.
public struct LeaderResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// `kv`, field 2.
    public var kv: KeyValue?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        kv: KeyValue? = nil
    ) {
        self.header = header
        self.kv = kv
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, into: &self.kv)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.message(2, self.kv)
    }
}

/// The request of `v3electionpb.Election/Resign`.
public struct ResignRequest: WireMessage {
    /// `leader`, field 1.
    public var leader: LeaderKey?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        leader: LeaderKey? = nil
    ) {
        self.leader = leader
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.leader)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.leader)
    }
}

/// The response of `v3electionpb.Election/Resign`.
public struct ResignResponse: WireMessage {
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

/// The request of `v3electionpb.Election/Proclaim`.
public struct ProclaimRequest: WireMessage {
    /// `leader`, field 1.
    public var leader: LeaderKey?
    /// `value`, field 2.
    public var value: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        leader: LeaderKey? = nil,
        value: [UInt8] = []
    ) {
        self.leader = leader
        self.value = value
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.leader)
            case 2: self.value = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.leader)
        writer.bytes(2, self.value)
    }
}

/// The response of `v3electionpb.Election/Proclaim`.
public struct ProclaimResponse: WireMessage {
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
