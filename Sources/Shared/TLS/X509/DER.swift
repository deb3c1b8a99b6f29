/// Reads ASN.1 in the distinguished encoding (X.690), one element after the other.
struct DER {
    typealias Bytes = ArraySlice<UInt8>

    /// The bytes are not the expected element.
    struct Invalid: Error {}

    struct Element {
        let tag: UInt8
        let content: Bytes
        /// With the tag and the length.
        let encoding: Bytes
    }

    enum Tag {
        static let boolean: UInt8 = 0x01
        static let integer: UInt8 = 0x02
        static let bitString: UInt8 = 0x03
        static let octetString: UInt8 = 0x04
        static let objectIdentifier: UInt8 = 0x06
        static let utcTime: UInt8 = 0x17
        static let generalizedTime: UInt8 = 0x18
        static let sequence: UInt8 = 0x30
        static let set: UInt8 = 0x31

        static func primitive(_ number: UInt8) -> UInt8 { 0x80 | number }
        static func constructed(_ number: UInt8) -> UInt8 { 0xA0 | number }
    }

    private(set) var rest: Bytes

    init(_ bytes: Bytes) {
        self.rest = bytes
    }

    var isEmpty: Bool { self.rest.isEmpty }

    static func require(_ condition: Bool) throws {
        if !condition { throw Invalid() }
    }

    mutating func element() throws -> Element {
        var after = self.rest
        guard let tag = after.popFirst(), tag & 0x1F != 0x1F, let first = after.popFirst() else {
            throw Invalid()
        }
        var length = Int(first)
        if first >= 0x80 {
            let count = Int(first & 0x7F)
            try Self.require((1...4).contains(count) && after.count >= count && after.first != 0)
            length = after.prefix(count).reduce(0) { $0 << 8 | Int($1) }
            try Self.require(length >= 0x80)
            after = after.dropFirst(count)
        }
        try Self.require(after.count >= length)
        let content = after.prefix(length)
        defer { self.rest = after.dropFirst(length) }
        return Element(tag: tag, content: content, encoding: self.rest[..<content.endIndex])
    }

    mutating func element(_ tag: UInt8) throws -> Element {
        try Self.require(self.rest.first == tag)
        return try self.element()
    }

    /// A reader of the next element's content.
    mutating func enter(_ tag: UInt8 = Tag.sequence) throws -> DER {
        DER(try self.element(tag).content)
    }

    mutating func enterIfPresent(_ tag: UInt8) throws -> DER? {
        self.rest.first == tag ? try self.enter(tag) : nil
    }

    /// Calls `read` until no element is left.
    func all<Value>(_ read: (inout DER) throws -> Value) rethrows -> [Value] {
        var (reader, values) = (self, [Value]())
        while !reader.isEmpty { values.append(try read(&reader)) }
        return values
    }

    /// False if the next element is of another type.
    mutating func optionalBoolean() throws -> Bool {
        guard let value = try self.enterIfPresent(Tag.boolean)?.rest else { return false }
        try Self.require(value == [0] || value == [0xFF])
        return value == [0xFF]
    }

    /// In two's complement, big-endian.
    mutating func bigInteger(_ tag: UInt8 = Tag.integer) throws -> Bytes {
        let bytes = try self.element(tag).content
        guard let first = bytes.first else { throw Invalid() }
        if let second = bytes.dropFirst().first {
            try Self.require(first != (second < 0x80 ? 0 : 0xFF))
        }
        return bytes
    }

    /// The absolute value of an integer, big-endian and without leading zeros.
    mutating func magnitude() throws -> [UInt8] {
        var bytes = Array(try self.bigInteger())
        if bytes[0] >= 0x80, let last = bytes.lastIndex(where: { $0 != 0 }) {
            for index in 0...last { bytes[index] = ~bytes[index] }
            bytes[last] += 1
        }
        return Array(bytes.drop { $0 == 0 })
    }

    mutating func integer(_ tag: UInt8 = Tag.integer) throws -> Int {
        let bytes = try self.bigInteger(tag)
        try Self.require(bytes.count <= 8)
        return bytes.reduce(bytes[bytes.startIndex] < 0x80 ? 0 : -1) { $0 << 8 | Int($1) }
    }

    mutating func optionalInteger(_ tag: UInt8 = Tag.integer) throws -> Int? {
        self.rest.first == tag ? try self.integer(tag) : nil
    }

    /// The content, which is the same for equal identifiers.
    mutating func objectIdentifier() throws -> Bytes {
        let bytes = try self.element(Tag.objectIdentifier).content
        var startsArc = true
        for byte in bytes {
            try Self.require(!startsArc || byte != 0x80)
            startsArc = byte < 0x80
        }
        try Self.require(startsArc && !bytes.isEmpty)
        return bytes
    }

    /// The bits, padded with zeros to whole bytes.
    mutating func bitString() throws -> Bytes {
        var bytes = try self.element(Tag.bitString).content
        guard let unused = bytes.popFirst(), unused < 8 else { throw Invalid() }
        try Self.require((bytes.last ?? 0xFF) & ((1 << unused) - 1) == 0)
        return bytes
    }

    static func encode(_ tag: UInt8, _ content: some Collection<UInt8>) -> [UInt8] {
        let digits = withUnsafeBytes(of: content.count.bigEndian) { Array($0.drop { $0 == 0 }) }
        let length =
            content.count < 0x80 ? [UInt8(content.count)] : [0x80 | UInt8(digits.count)] + digits
        return [tag] + length + Array(content)
    }
}

extension UInt8 {
    var asciiLowercased: UInt8 { (0x41...0x5A).contains(self) ? self + 0x20 : self }
    var isASCIILetter: Bool { (0x61...0x7A).contains(self.asciiLowercased) }
    var isASCIIDigit: Bool { (0x30...0x39).contains(self) }

    func isAlphanumeric(or others: String) -> Bool {
        self.isASCIILetter || self.isASCIIDigit || others.utf8.contains(self)
    }
}
