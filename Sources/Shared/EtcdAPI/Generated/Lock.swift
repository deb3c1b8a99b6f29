// swift-format-ignore-file
// Written by scripts/generate-api from scripts/etcd.fields: change those.

public import Basics

/// The request of `v3lockpb.Lock/Lock`.
public struct LockRequest: WireMessage {
    /// `name`, field 1.
    public var name: [UInt8] = []
    /// The lease whose end releases the lock.
    ///
    /// `lease`, field 2.
    public var lease: Int64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        name: [UInt8] = [],
        lease: Int64 = 0
    ) {
        self.name = name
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
            case 2: self.lease = try cursor.int64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.name)
        writer.int64(2, self.lease)
    }
}

/// The response of `v3lockpb.Lock/Lock`.
public struct LockResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// The key to unlock with; it exists as long as the lock is held.
    ///
    /// `key`, field 2.
    public var key: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        key: [UInt8] = []
    ) {
        self.header = header
        self.key = key
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.key = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.bytes(2, self.key)
    }
}

/// The request of `v3lockpb.Lock/Unlock`.
public struct UnlockRequest: WireMessage {
    /// `key`, field 1.
    public var key: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        key: [UInt8] = []
    ) {
        self.key = key
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.key = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.key)
    }
}

/// The response of `v3lockpb.Lock/Unlock`.
public struct UnlockResponse: WireMessage {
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
