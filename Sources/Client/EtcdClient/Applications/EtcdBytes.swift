import EtcdAPI
import FoundationEssentials

/// A key or a value: a string (stored as UTF-8), bytes, or `EtcdJSON`.
public protocol EtcdBytes {
    /// The bytes to store.
    var etcdBytes: [UInt8] { get }
}

extension String: EtcdBytes {
    /// The UTF-8 encoding of the string.
    public var etcdBytes: [UInt8] { Array(self.utf8) }
}

extension Substring: EtcdBytes {
    /// The UTF-8 encoding of the string.
    public var etcdBytes: [UInt8] { Array(self.utf8) }
}

extension [UInt8]: EtcdBytes {
    /// The bytes themselves.
    public var etcdBytes: [UInt8] { self }
}

/// An `Encodable` value as JSON; `EtcdEntry.decoded(as:)` reads it back.
public struct EtcdJSON: EtcdBytes, Hashable, Sendable {
    /// The JSON, with sorted keys, so that equal values have equal bytes and can be compared in a
    /// condition.
    public let etcdBytes: [UInt8]

    /// Encodes a value.
    ///
    /// - Throws: `EncodingError`.
    public init(_ value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        self.etcdBytes = Array(try encoder.encode(value))
    }
}

extension EtcdEntry {
    /// Decodes the value as JSON.
    ///
    /// - Throws: `DecodingError`.
    public func decoded<Value: Decodable>(as type: Value.Type = Value.self) throws -> Value {
        try JSONDecoder().decode(type, from: Data(self.bytes))
    }
}

/// The keys that begin with a prefix, as requests name them.
struct Prefixed: Sendable {
    var key: [UInt8]
    let end: [UInt8]

    init(_ prefix: some EtcdBytes) {
        let bytes = prefix.etcdBytes
        (self.key, self.end) = (bytes.isEmpty ? [0] : bytes, KeyRange.end(ofPrefix: bytes))
    }
}
