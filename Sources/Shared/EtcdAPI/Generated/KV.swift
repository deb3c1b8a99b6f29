// swift-format-ignore-file
// Written by scripts/generate-api from scripts/etcd.fields: change those.

public import Basics

/// The responding member, with its revision and term.
public struct ResponseHeader: WireMessage {
    /// The cluster of the responding member.
    ///
    /// `cluster_id`, field 1.
    public var clusterID: UInt64 = 0
    /// The responding member.
    ///
    /// `member_id`, field 2.
    public var memberID: UInt64 = 0
    /// The store's revision when the request was applied; 0 in membership responses.
    ///
    /// `revision`, field 3.
    public var revision: Int64 = 0
    /// The raft term of the member when it applied the request.
    ///
    /// `raft_term`, field 4.
    public var raftTerm: UInt64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        clusterID: UInt64 = 0,
        memberID: UInt64 = 0,
        revision: Int64 = 0,
        raftTerm: UInt64 = 0
    ) {
        self.clusterID = clusterID
        self.memberID = memberID
        self.revision = revision
        self.raftTerm = raftTerm
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.clusterID = try cursor.uint64(bytes, tag)
            case 2: self.memberID = try cursor.uint64(bytes, tag)
            case 3: self.revision = try cursor.int64(bytes, tag)
            case 4: self.raftTerm = try cursor.uint64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.uint64(1, self.clusterID)
        writer.uint64(2, self.memberID)
        writer.int64(3, self.revision)
        writer.uint64(4, self.raftTerm)
    }
}

/// Reads one key or a range of keys.
public struct RangeRequest: WireMessage {
    /// The first key; must not be empty.
    ///
    /// `key`, field 1.
    public var key: [UInt8] = []
    /// The key after the last one; empty for `key` alone, one zero byte for all keys from `key` on.
    ///
    /// `range_end`, field 2.
    public var rangeEnd: [UInt8] = []
    /// The most keys to return; 0 for all.
    ///
    /// `limit`, field 3.
    public var limit: Int64 = 0
    /// The revision to read at; 0 or less for the newest.
    ///
    /// `revision`, field 4.
    public var revision: Int64 = 0
    /// `sort_order`, field 5.
    public var sortOrder: SortOrder = .none
    /// `sort_target`, field 6.
    public var sortTarget: SortTarget = .key
    /// Whether the member may respond from its local state: cheap, but possibly stale.
    ///
    /// `serializable`, field 7.
    public var serializable: Bool = false
    /// Whether values are left out.
    ///
    /// `keys_only`, field 8.
    public var keysOnly: Bool = false
    /// Whether only the count is returned.
    ///
    /// `count_only`, field 9.
    public var countOnly: Bool = false
    /// Leaves out keys last changed before it; 0 for none.
    ///
    /// `min_mod_revision`, field 10, since etcd 3.1.
    public var minModRevision: Int64 = 0
    /// Leaves out keys last changed after it; 0 for none.
    ///
    /// `max_mod_revision`, field 11, since etcd 3.1.
    public var maxModRevision: Int64 = 0
    /// Leaves out keys created before it; 0 for none.
    ///
    /// `min_create_revision`, field 12, since etcd 3.1.
    public var minCreateRevision: Int64 = 0
    /// Leaves out keys created after it; 0 for none.
    ///
    /// `max_create_revision`, field 13, since etcd 3.1.
    public var maxCreateRevision: Int64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        key: [UInt8] = [],
        rangeEnd: [UInt8] = [],
        limit: Int64 = 0,
        revision: Int64 = 0,
        sortOrder: SortOrder = .none,
        sortTarget: SortTarget = .key,
        serializable: Bool = false,
        keysOnly: Bool = false,
        countOnly: Bool = false,
        minModRevision: Int64 = 0,
        maxModRevision: Int64 = 0,
        minCreateRevision: Int64 = 0,
        maxCreateRevision: Int64 = 0
    ) {
        self.key = key
        self.rangeEnd = rangeEnd
        self.limit = limit
        self.revision = revision
        self.sortOrder = sortOrder
        self.sortTarget = sortTarget
        self.serializable = serializable
        self.keysOnly = keysOnly
        self.countOnly = countOnly
        self.minModRevision = minModRevision
        self.maxModRevision = maxModRevision
        self.minCreateRevision = minCreateRevision
        self.maxCreateRevision = maxCreateRevision
    }

    /// The sort direction.
    ///
    /// An open enum: unknown values are preserved.
    public struct SortOrder: RawRepresentable, Hashable, Sendable {
        /// The number on the wire.
        public var rawValue: Int32

        /// Creates a value from its number.
        @inlinable
        public init(rawValue: Int32) {
            self.rawValue = rawValue
        }

        /// `NONE`.
        public static let none = Self(rawValue: 0)

        /// `ASCEND`.
        public static let ascend = Self(rawValue: 1)

        /// `DESCEND`.
        public static let descend = Self(rawValue: 2)
    }

    /// The sort field.
    ///
    /// An open enum: unknown values are preserved.
    public struct SortTarget: RawRepresentable, Hashable, Sendable {
        /// The number on the wire.
        public var rawValue: Int32

        /// Creates a value from its number.
        @inlinable
        public init(rawValue: Int32) {
            self.rawValue = rawValue
        }

        /// `KEY`.
        public static let key = Self(rawValue: 0)

        /// `VERSION`.
        public static let version = Self(rawValue: 1)

        /// `CREATE`.
        public static let create = Self(rawValue: 2)

        /// `MOD`.
        public static let mod = Self(rawValue: 3)

        /// `VALUE`.
        public static let value = Self(rawValue: 4)
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.key = try cursor.bytes(bytes, tag)
            case 2: self.rangeEnd = try cursor.bytes(bytes, tag)
            case 3: self.limit = try cursor.int64(bytes, tag)
            case 4: self.revision = try cursor.int64(bytes, tag)
            case 5: self.sortOrder = SortOrder(rawValue: try cursor.int32(bytes, tag))
            case 6: self.sortTarget = SortTarget(rawValue: try cursor.int32(bytes, tag))
            case 7: self.serializable = try cursor.bool(bytes, tag)
            case 8: self.keysOnly = try cursor.bool(bytes, tag)
            case 9: self.countOnly = try cursor.bool(bytes, tag)
            case 10: self.minModRevision = try cursor.int64(bytes, tag)
            case 11: self.maxModRevision = try cursor.int64(bytes, tag)
            case 12: self.minCreateRevision = try cursor.int64(bytes, tag)
            case 13: self.maxCreateRevision = try cursor.int64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.key)
        writer.bytes(2, self.rangeEnd)
        writer.int64(3, self.limit)
        writer.int64(4, self.revision)
        writer.int32(5, self.sortOrder.rawValue)
        writer.int32(6, self.sortTarget.rawValue)
        writer.bool(7, self.serializable)
        writer.bool(8, self.keysOnly)
        writer.bool(9, self.countOnly)
        writer.int64(10, self.minModRevision)
        writer.int64(11, self.maxModRevision)
        writer.int64(12, self.minCreateRevision)
        writer.int64(13, self.maxCreateRevision)
    }
}

/// The keys that a range found.
public struct RangeResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// The keys found; empty if only the count was requested.
    ///
    /// `kvs`, field 2.
    public var kvs: [KeyValue] = []
    /// Whether the limit cut the result.
    ///
    /// `more`, field 3.
    public var more: Bool = false
    /// How many keys the range holds, whatever the limit.
    ///
    /// `count`, field 4.
    public var count: Int64 = 0

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        kvs: [KeyValue] = [],
        more: Bool = false,
        count: Int64 = 0
    ) {
        self.header = header
        self.kvs = kvs
        self.more = more
        self.count = count
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.kvs)
            case 3: self.more = try cursor.bool(bytes, tag)
            case 4: self.count = try cursor.int64(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        for element in self.kvs { writer.message(2, element) }
        writer.bool(3, self.more)
        writer.int64(4, self.count)
    }
}

/// One part of a range response; merge the parts to get the whole.
///
/// Since etcd 3.7.
public struct RangeStreamResponse: WireMessage {
    /// Only the last part has the header, `more` and `count`.
    ///
    /// `range_response`, field 1.
    public var rangeResponse: RangeResponse?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        rangeResponse: RangeResponse? = nil
    ) {
        self.rangeResponse = rangeResponse
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.rangeResponse)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.rangeResponse)
    }
}

/// Writes one key.
public struct PutRequest: WireMessage {
    /// The key; must not be empty.
    ///
    /// `key`, field 1.
    public var key: [UInt8] = []
    /// `value`, field 2.
    public var value: [UInt8] = []
    /// The lease to attach the key to; 0 for none.
    ///
    /// `lease`, field 3.
    public var lease: Int64 = 0
    /// Whether to return the previous key-values.
    ///
    /// `prev_kv`, field 4, since etcd 3.1.
    public var prevKV: Bool = false
    /// Whether to keep the value the key has.
    ///
    /// `ignore_value`, field 5, since etcd 3.2.
    public var ignoreValue: Bool = false
    /// Whether to keep the lease the key has.
    ///
    /// `ignore_lease`, field 6, since etcd 3.2.
    public var ignoreLease: Bool = false

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        key: [UInt8] = [],
        value: [UInt8] = [],
        lease: Int64 = 0,
        prevKV: Bool = false,
        ignoreValue: Bool = false,
        ignoreLease: Bool = false
    ) {
        self.key = key
        self.value = value
        self.lease = lease
        self.prevKV = prevKV
        self.ignoreValue = ignoreValue
        self.ignoreLease = ignoreLease
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.key = try cursor.bytes(bytes, tag)
            case 2: self.value = try cursor.bytes(bytes, tag)
            case 3: self.lease = try cursor.int64(bytes, tag)
            case 4: self.prevKV = try cursor.bool(bytes, tag)
            case 5: self.ignoreValue = try cursor.bool(bytes, tag)
            case 6: self.ignoreLease = try cursor.bool(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.key)
        writer.bytes(2, self.value)
        writer.int64(3, self.lease)
        writer.bool(4, self.prevKV)
        writer.bool(5, self.ignoreValue)
        writer.bool(6, self.ignoreLease)
    }
}

/// The result of a put.
public struct PutResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// The previous key-value, if requested and present.
    ///
    /// `prev_kv`, field 2, since etcd 3.1.
    public var prevKV: KeyValue?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        prevKV: KeyValue? = nil
    ) {
        self.header = header
        self.prevKV = prevKV
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: try cursor.message(bytes, tag, into: &self.prevKV)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.message(2, self.prevKV)
    }
}

/// Deletes one key or a range of keys.
public struct DeleteRangeRequest: WireMessage {
    /// `key`, field 1.
    public var key: [UInt8] = []
    /// As in a range request.
    ///
    /// `range_end`, field 2.
    public var rangeEnd: [UInt8] = []
    /// Whether to return the previous key-values.
    ///
    /// `prev_kv`, field 3, since etcd 3.1.
    public var prevKV: Bool = false

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        key: [UInt8] = [],
        rangeEnd: [UInt8] = [],
        prevKV: Bool = false
    ) {
        self.key = key
        self.rangeEnd = rangeEnd
        self.prevKV = prevKV
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.key = try cursor.bytes(bytes, tag)
            case 2: self.rangeEnd = try cursor.bytes(bytes, tag)
            case 3: self.prevKV = try cursor.bool(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.bytes(1, self.key)
        writer.bytes(2, self.rangeEnd)
        writer.bool(3, self.prevKV)
    }
}

/// The result of a deletion.
public struct DeleteRangeResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// How many keys were deleted.
    ///
    /// `deleted`, field 2.
    public var deleted: Int64 = 0
    /// The deleted key-values, if requested.
    ///
    /// `prev_kvs`, field 3, since etcd 3.1.
    public var prevKVs: [KeyValue] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        deleted: Int64 = 0,
        prevKVs: [KeyValue] = []
    ) {
        self.header = header
        self.deleted = deleted
        self.prevKVs = prevKVs
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.deleted = try cursor.int64(bytes, tag)
            case 3: try cursor.message(bytes, tag, appendingTo: &self.prevKVs)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.int64(2, self.deleted)
        for element in self.prevKVs { writer.message(3, element) }
    }
}

/// One operation of a transaction.
public struct RequestOp: WireMessage {
    /// The operation; etcd refuses an empty one.
    public var request: Request?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        request: Request? = nil
    ) {
        self.request = request
    }

    /// The cases of `request`.
    public enum Request: Equatable, Sendable {
        /// `request_range`, field 1.
        case requestRange(RangeRequest)
        /// `request_put`, field 2.
        case requestPut(PutRequest)
        /// `request_delete_range`, field 3.
        case requestDeleteRange(DeleteRangeRequest)
        /// `request_txn`, field 4, since etcd 3.3.
        case requestTxn(TxnRequest)
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1:
                var value = RangeRequest()
                try cursor.message(bytes, tag, into: &value)
                self.request = .requestRange(value)
            case 2:
                var value = PutRequest()
                try cursor.message(bytes, tag, into: &value)
                self.request = .requestPut(value)
            case 3:
                var value = DeleteRangeRequest()
                try cursor.message(bytes, tag, into: &value)
                self.request = .requestDeleteRange(value)
            case 4:
                var value = TxnRequest()
                try cursor.message(bytes, tag, into: &value)
                self.request = .requestTxn(value)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        switch self.request {
        case .requestRange(let value)?: writer.message(1, value)
        case .requestPut(let value)?: writer.message(2, value)
        case .requestDeleteRange(let value)?: writer.message(3, value)
        case .requestTxn(let value)?: writer.message(4, value)
        case nil: break
        }
    }
}

/// The response to one operation of a transaction.
public struct ResponseOp: WireMessage {
    /// The response.
    public var response: Response?

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        response: Response? = nil
    ) {
        self.response = response
    }

    /// The cases of `response`.
    public enum Response: Equatable, Sendable {
        /// `response_range`, field 1.
        case responseRange(RangeResponse)
        /// `response_put`, field 2.
        case responsePut(PutResponse)
        /// `response_delete_range`, field 3.
        case responseDeleteRange(DeleteRangeResponse)
        /// `response_txn`, field 4, since etcd 3.3.
        case responseTxn(TxnResponse)
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1:
                var value = RangeResponse()
                try cursor.message(bytes, tag, into: &value)
                self.response = .responseRange(value)
            case 2:
                var value = PutResponse()
                try cursor.message(bytes, tag, into: &value)
                self.response = .responsePut(value)
            case 3:
                var value = DeleteRangeResponse()
                try cursor.message(bytes, tag, into: &value)
                self.response = .responseDeleteRange(value)
            case 4:
                var value = TxnResponse()
                try cursor.message(bytes, tag, into: &value)
                self.response = .responseTxn(value)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        switch self.response {
        case .responseRange(let value)?: writer.message(1, value)
        case .responsePut(let value)?: writer.message(2, value)
        case .responseDeleteRange(let value)?: writer.message(3, value)
        case .responseTxn(let value)?: writer.message(4, value)
        case nil: break
        }
    }
}

/// One condition of a transaction.
public struct Compare: WireMessage {
    /// The comparison operator.
    ///
    /// `result`, field 1.
    public var result: CompareResult = .equal
    /// The property compared; must agree with `targetUnion`.
    ///
    /// `target`, field 2.
    public var target: CompareTarget = .version
    /// `key`, field 3.
    public var key: [UInt8] = []
    /// The value to compare with.
    public var targetUnion: TargetUnion?
    /// Compares every key of the range, if set.
    ///
    /// `range_end`, field 64, since etcd 3.3.
    public var rangeEnd: [UInt8] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        result: CompareResult = .equal,
        target: CompareTarget = .version,
        key: [UInt8] = [],
        targetUnion: TargetUnion? = nil,
        rangeEnd: [UInt8] = []
    ) {
        self.result = result
        self.target = target
        self.key = key
        self.targetUnion = targetUnion
        self.rangeEnd = rangeEnd
    }

    /// The cases of `target_union`.
    public enum TargetUnion: Equatable, Sendable {
        /// The number of writes to the key since its creation.
        ///
        /// `version`, field 4.
        case version(Int64)
        /// The revision of its creation; 0 for an absent key.
        ///
        /// `create_revision`, field 5.
        case createRevision(Int64)
        /// The revision of its last change; 0 for an absent key.
        ///
        /// `mod_revision`, field 6.
        case modRevision(Int64)
        /// Its value; no relation holds for an absent key.
        ///
        /// `value`, field 7.
        case value([UInt8])
        /// Its lease.
        ///
        /// `lease`, field 8, since etcd 3.3.
        case lease(Int64)
    }

    /// A comparison operator.
    ///
    /// An open enum: unknown values are preserved.
    public struct CompareResult: RawRepresentable, Hashable, Sendable {
        /// The number on the wire.
        public var rawValue: Int32

        /// Creates a value from its number.
        @inlinable
        public init(rawValue: Int32) {
            self.rawValue = rawValue
        }

        /// `EQUAL`.
        public static let equal = Self(rawValue: 0)

        /// `GREATER`.
        public static let greater = Self(rawValue: 1)

        /// `LESS`.
        public static let less = Self(rawValue: 2)

        /// `NOT_EQUAL`, since etcd 3.1.
        public static let notEqual = Self(rawValue: 3)
    }

    /// The property of a key that a condition compares.
    ///
    /// An open enum: unknown values are preserved.
    public struct CompareTarget: RawRepresentable, Hashable, Sendable {
        /// The number on the wire.
        public var rawValue: Int32

        /// Creates a value from its number.
        @inlinable
        public init(rawValue: Int32) {
            self.rawValue = rawValue
        }

        /// `VERSION`.
        public static let version = Self(rawValue: 0)

        /// `CREATE`.
        public static let create = Self(rawValue: 1)

        /// `MOD`.
        public static let mod = Self(rawValue: 2)

        /// `VALUE`.
        public static let value = Self(rawValue: 3)

        /// `LEASE`, since etcd 3.3.
        public static let lease = Self(rawValue: 4)
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.result = CompareResult(rawValue: try cursor.int32(bytes, tag))
            case 2: self.target = CompareTarget(rawValue: try cursor.int32(bytes, tag))
            case 3: self.key = try cursor.bytes(bytes, tag)
            case 4: self.targetUnion = .version(try cursor.int64(bytes, tag))
            case 5: self.targetUnion = .createRevision(try cursor.int64(bytes, tag))
            case 6: self.targetUnion = .modRevision(try cursor.int64(bytes, tag))
            case 7: self.targetUnion = .value(try cursor.bytes(bytes, tag))
            case 8: self.targetUnion = .lease(try cursor.int64(bytes, tag))
            case 64: self.rangeEnd = try cursor.bytes(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.int32(1, self.result.rawValue)
        writer.int32(2, self.target.rawValue)
        writer.bytes(3, self.key)
        switch self.targetUnion {
        case .version(let value)?: writer.int64(4, value, always: true)
        case .createRevision(let value)?: writer.int64(5, value, always: true)
        case .modRevision(let value)?: writer.int64(6, value, always: true)
        case .value(let value)?: writer.bytes(7, value, always: true)
        case .lease(let value)?: writer.int64(8, value, always: true)
        case nil: break
        }
        writer.bytes(64, self.rangeEnd)
    }
}

/// An atomic if-then-else, applied at one revision.
public struct TxnRequest: WireMessage {
    /// The conditions, all of which must hold.
    ///
    /// `compare`, field 1.
    public var compare: [Compare] = []
    /// The operations to run if all conditions hold.
    ///
    /// `success`, field 2.
    public var success: [RequestOp] = []
    /// The operations to run otherwise.
    ///
    /// `failure`, field 3.
    public var failure: [RequestOp] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        compare: [Compare] = [],
        success: [RequestOp] = [],
        failure: [RequestOp] = []
    ) {
        self.compare = compare
        self.success = success
        self.failure = failure
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, appendingTo: &self.compare)
            case 2: try cursor.message(bytes, tag, appendingTo: &self.success)
            case 3: try cursor.message(bytes, tag, appendingTo: &self.failure)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        for element in self.compare { writer.message(1, element) }
        for element in self.success { writer.message(2, element) }
        for element in self.failure { writer.message(3, element) }
    }
}

/// The branch of a transaction that ran, and its responses.
public struct TxnResponse: WireMessage {
    /// `header`, field 1.
    public var header: ResponseHeader?
    /// Whether all conditions held.
    ///
    /// `succeeded`, field 2.
    public var succeeded: Bool = false
    /// The responses of the branch that ran, in order.
    ///
    /// `responses`, field 3.
    public var responses: [ResponseOp] = []

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        header: ResponseHeader? = nil,
        succeeded: Bool = false,
        responses: [ResponseOp] = []
    ) {
        self.header = header
        self.succeeded = succeeded
        self.responses = responses
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: try cursor.message(bytes, tag, into: &self.header)
            case 2: self.succeeded = try cursor.bool(bytes, tag)
            case 3: try cursor.message(bytes, tag, appendingTo: &self.responses)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.message(1, self.header)
        writer.bool(2, self.succeeded)
        for element in self.responses { writer.message(3, element) }
    }
}

/// Discards the history before a revision.
public struct CompactionRequest: WireMessage {
    /// The oldest revision that stays readable.
    ///
    /// `revision`, field 1.
    public var revision: Int64 = 0
    /// Whether to respond only after the old revisions are deleted from disk.
    ///
    /// `physical`, field 2.
    public var physical: Bool = false

    /// Creates a message with default values.
    public init() {}

    /// Creates a message with the given values.
    public init(
        revision: Int64 = 0,
        physical: Bool = false
    ) {
        self.revision = revision
        self.physical = physical
    }

    /// Decodes fields up to the end of the cursor.
    public mutating func merge(
        _ bytes: Span<UInt8>,
        _ cursor: inout WireCursor
    ) throws(WireError) {
        while let tag = try cursor.nextTag(bytes) {
            switch tag.number {
            case 1: self.revision = try cursor.int64(bytes, tag)
            case 2: self.physical = try cursor.bool(bytes, tag)
            default: try cursor.skip(bytes, tag)
            }
        }
    }

    /// Appends the message's encoding.
    public func write(to writer: inout WireWriter) {
        writer.int64(1, self.revision)
        writer.bool(2, self.physical)
    }
}

/// The response of `etcdserverpb.KV/Compact`.
public struct CompactionResponse: WireMessage {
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
