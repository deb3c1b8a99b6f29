import Basics

/// Ordered name and value pairs that travel with a call.
///
/// Names are lower case. A name that ends in `-bin` carries bytes: its value is base64 on the wire
/// and plain bytes here. Other values are printable ASCII.
public struct GRPCMetadata: Sendable, Equatable, ExpressibleByArrayLiteral {
    public struct Entry: Sendable, Equatable {
        public var name: String
        /// The value's bytes, never base64.
        public var value: [UInt8]

        /// The value as text; bytes that are not UTF-8 are replaced.
        public var text: String {
            String(decoding: self.value, as: UTF8.self)
        }
    }

    /// The entries, in the order they were added or received.
    public private(set) var entries: [Entry] = []

    public init() {}

    public init(arrayLiteral elements: (String, String)...) {
        for (name, value) in elements {
            self.append(name, value)
        }
    }

    public var isEmpty: Bool { self.entries.isEmpty }

    /// Adds a textual value; the name is lower-cased.
    public mutating func append(_ name: String, _ value: String) {
        self.append(name, bytes: Array(value.utf8))
    }

    /// Adds a value of bytes, for a name that ends in `-bin`; the name is lower-cased.
    public mutating func append(_ name: String, bytes: [UInt8]) {
        self.entries.append(Entry(name: name.lowercased(), value: bytes))
    }

    public func first(_ name: String) -> String? {
        self.entries.first { $0.name == name }?.text
    }

    public func firstBytes(_ name: String) -> [UInt8]? {
        self.entries.first { $0.name == name }?.value
    }

    /// Adds what was received; a binary value that is not base64 is kept as it came.
    mutating func appendReceived(
        name: UnsafeBufferPointer<UInt8>,
        value: UnsafeBufferPointer<UInt8>
    ) {
        let text = String(decoding: name, as: UTF8.self)
        guard text.hasSuffix("-bin") else {
            self.entries.append(Entry(name: text, value: Array(value)))
            return
        }
        // Several binary values may share one field, separated by commas (gRPC over HTTP/2).
        for part in value.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false) {
            let written = Array(part)
            let value = Base64.decode(written, .lenient) ?? written
            self.entries.append(Entry(name: text, value: value))
        }
    }

    static func wireValue(_ entry: Entry) -> [UInt8] {
        let value = entry.value
        guard entry.name.hasSuffix("-bin") else { return value }
        var text: [UInt8] = []
        Base64.append(value.span, to: &text, padded: false)
        return text
    }
}
