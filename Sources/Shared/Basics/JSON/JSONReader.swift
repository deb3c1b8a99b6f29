/// Reads JSON as Go's `encoding/json` writes and reads it.
///
/// It is strict where Go is: no comments, no trailing commas, integers without fraction. As in Go,
/// `null` stands for the default of any type, members that nobody asks for are passed over, and what is
/// not UTF-8 becomes U+FFFD.
///
/// It reads bytes once, from left to right, and makes no value that it is not asked for. The steps that a
/// history of millions of lines takes are inlinable.
@usableFromInline
package struct JSONReader: Sendable {
    package enum Kind {
        case object, array, string, number, boolean, null
    }

    /// Where the bytes of a string are: in `bytes` as they stand, or in `unescaped`.
    @usableFromInline
    package enum StringPlace {
        case input(Range<Int>)
        case unescaped
    }

    @usableFromInline package private(set) var bytes: [UInt8]
    /// The last string that had escapes in it.
    package private(set) var unescaped: [UInt8] = []
    /// How many bytes were read.
    @usableFromInline package internal(set) var position = 0
    /// The end of what may be read.
    @usableFromInline package private(set) var limit: Int
    /// How deep values may be nested: reading recurses, and the bytes may come from anybody.
    @usableFromInline let depthMax: Int
    @usableFromInline var depth = 0
    @usableFromInline let readsLines: Bool

    /// With `readsLines` a value ends with its line, since a newline is no white space, and `null` is no
    /// default.
    package init(_ bytes: [UInt8], depthMax: Int = 64, readsLines: Bool = false) {
        self.bytes = bytes
        self.limit = bytes.count
        self.depthMax = depthMax
        self.readsLines = readsLines
    }

    /// Forgets what was read and takes more; a line that has not ended waits, unless it is the last.
    package mutating func feed(_ more: [UInt8], isLast: Bool = false) {
        self.bytes =
            self.position == self.bytes.count ? more : Array(self.bytes[self.position...]) + more
        self.position = 0
        self.limit = isLast ? self.bytes.count : (self.bytes.lastIndex(of: 0x0A) ?? -1) + 1
    }

    /// Goes on at a place that is within no value.
    package mutating func resume(at position: Int) {
        self.position = position
        self.depth = 0
    }

    /// What the next value begins like.
    package mutating func kind() throws(JSONError) -> Kind {
        switch self.peek() {
        case UInt8(ascii: "{"): return .object
        case UInt8(ascii: "["): return .array
        case UInt8(ascii: "\""): return .string
        case UInt8(ascii: "t"), UInt8(ascii: "f"): return .boolean
        case UInt8(ascii: "n"): return .null
        case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return .number
        default: throw JSONError(expected: "a value", offset: self.position)
        }
    }

    /// Reads an object; `member` gets each name and must read or `skip` its value.
    ///
    /// Calls nothing for `null`.
    package mutating func object(
        _ member: (inout JSONReader, _ name: String) throws(JSONError) -> Void
    ) throws(JSONError) {
        guard try !self.isDefault(), try self.beginObject() else { return }
        repeat {
            let name = try self.name()
            try member(&self, String(decoding: self.bytes(at: name), as: UTF8.self))
        } while try self.hasMember()
    }

    /// Reads an array; `element` must read or `skip` each of its values.
    ///
    /// Calls nothing for `null`.
    package mutating func array(
        _ element: (inout JSONReader) throws(JSONError) -> Void
    ) throws(JSONError) {
        guard try !self.isDefault(), try self.beginArray() else { return }
        repeat { try element(&self) } while try self.hasElement()
    }

    /// Reads an array of strings; `null` is an empty one.
    package mutating func strings() throws(JSONError) -> [String] {
        var result: [String] = []
        try self.array { (reader: inout JSONReader) throws(JSONError) in
            result.append(try reader.string())
        }
        return result
    }

    /// Reads an unsigned integer; `null` is 0.
    package mutating func uint64() throws(JSONError) -> UInt64 {
        if try self.isDefault() { return 0 }
        let start = self.position
        guard let value = self.digits(), self.bytes[start] != 0x30 || self.position == start + 1
        else { throw JSONError(expected: "an unsigned integer of 64 bits", offset: start) }
        return value
    }

    /// Reads an integer, which may begin with zeros.
    package mutating func int64() throws(JSONError) -> Int64 {
        let isNegative = self.take("-")
        self.space()
        let start = self.position
        guard let value = self.digits(), value <= UInt64(Int64.max) + (isNegative ? 1 : 0) else {
            throw JSONError(expected: "a whole number of 64 bits", offset: start)
        }
        return Int64(truncatingIfNeeded: isNegative ? 0 &- value : value)
    }

    /// Nil when there are none, they overflow, or the number goes on behind them.
    @inline(__always)
    private mutating func digits() -> UInt64? {
        var value: UInt64 = 0
        var end = self.position
        while end < self.limit, case let digit = self.bytes[end] &- 0x30, digit <= 9 {
            let (tenfold, isHigh) = value.multipliedReportingOverflow(by: 10)
            value = tenfold &+ UInt64(digit)
            if isHigh || value < tenfold { return nil }
            end &+= 1
        }
        guard end > self.position else { return nil }
        self.position = end
        return Self.isOfNumber(self.next) ? nil : value
    }

    /// Reads a Boolean; `null` is false.
    package mutating func bool() throws(JSONError) -> Bool {
        if try self.isDefault() { return false }
        if self.word("true") { return true }
        if self.word("false") { return false }
        throw JSONError(expected: "true or false", offset: self.position)
    }

    /// Passes over `null`, if that is the next value.
    package mutating func null() throws(JSONError) -> Bool {
        self.space()
        guard self.position < self.limit else {
            throw JSONError(expected: "a value", offset: self.position)
        }
        return self.word("null")
    }

    private mutating func isDefault() throws(JSONError) -> Bool {
        self.space()
        return self.readsLines ? false : try self.null()
    }

    /// Expects that nothing follows.
    package mutating func end() throws(JSONError) {
        self.space()
        guard self.position == self.limit else {
            throw JSONError(expected: "the end of the text", offset: self.position)
        }
    }

    package mutating func skip() throws(JSONError) {
        switch try self.kind() {
        case .object:
            try self.object { (reader: inout JSONReader, _) throws(JSONError) in
                try reader.skip()
            }
        case .array:
            try self.array { (reader: inout JSONReader) throws(JSONError) in try reader.skip() }
        case .string: _ = try self.stringPlace()
        case .boolean: _ = try self.bool()
        case .null:
            guard self.word("null") else {
                throw JSONError(expected: "null", offset: self.position)
            }
        case .number: _ = try self.number()
        }
    }

    /// Reads a number as it is written.
    package mutating func number() throws(JSONError) -> String {
        self.space()
        let start = self.position
        while Self.isOfNumber(self.next) { self.position += 1 }
        guard self.position > start else { throw JSONError(expected: "a number", offset: start) }
        return String(decoding: self.bytes[start..<self.position], as: UTF8.self)
    }

    private static func isOfNumber(_ byte: UInt8) -> Bool {
        byte &- 0x30 <= 9 || byte | 0x20 == UInt8(ascii: "e") || byte == UInt8(ascii: ".")
            || byte == UInt8(ascii: "+") || byte == UInt8(ascii: "-")
    }

    package static func isSpace(_ byte: UInt8) -> Bool {
        byte == 0x20 || byte == 0x09 || byte == 0x0a || byte == 0x0d
    }

    /// Passes over a word, if it stands right here.
    package mutating func word(_ word: String) -> Bool {
        let letters = word.utf8
        guard self.bytes[self.position..<self.limit].starts(with: letters) else { return false }
        self.position += letters.count
        return true
    }
}

/// The steps of objects and arrays, for who walks them by hand.
extension JSONReader {
    /// Enters an object; false when it is empty, and over.
    @inlinable
    package mutating func beginObject() throws(JSONError) -> Bool {
        try self.open("{", "}", "an object")
    }

    /// Reads a member's name and the colon behind it.
    @inlinable
    package mutating func name() throws(JSONError) -> StringPlace {
        let place = try self.stringPlace("a name in quotes")
        try self.expect(":", "a colon")
        return place
    }

    /// Whether another member follows; if none does, the object is over.
    @inlinable
    package mutating func hasMember() throws(JSONError) -> Bool {
        try self.goesOn("}", "a comma or the end of an object")
    }

    /// Enters an array; false when it is empty, and over.
    @inlinable
    package mutating func beginArray() throws(JSONError) -> Bool {
        try self.open("[", "]", "an array")
    }

    /// Whether another element follows; if none does, the array is over.
    @inlinable
    package mutating func hasElement() throws(JSONError) -> Bool {
        try self.goesOn("]", "a comma or the end of an array")
    }

    /// The next byte that is no white space, which stays to be read; 0 at the end.
    @inlinable @inline(__always)
    package mutating func peek() -> UInt8 {
        while true {
            let byte = self.next
            if byte > 0x20 { return byte }
            guard byte == 0x20 || byte == 0x09 || byte == 0x0d || byte == 0x0a && !self.readsLines
            else { return byte }
            self.position &+= 1
        }
    }

    /// Passes over a mark, if it comes next.
    @inlinable @inline(__always)
    package mutating func take(_ mark: Unicode.Scalar) -> Bool {
        guard self.peek() == UInt8(ascii: mark) else { return false }
        self.position &+= 1
        return true
    }

    @inlinable @inline(__always)
    var next: UInt8 { self.position < self.limit ? self.bytes[self.position] : 0 }

    private mutating func space() { _ = self.peek() }

    @inlinable @inline(__always)
    mutating func expect(_ mark: Unicode.Scalar, _ what: StaticString) throws(JSONError) {
        guard self.take(mark) else { throw JSONError(expected: "\(what)", offset: self.position) }
    }

    @inlinable @inline(__always)
    mutating func open(
        _ mark: Unicode.Scalar,
        _ end: Unicode.Scalar,
        _ what: StaticString
    ) throws(JSONError) -> Bool {
        try self.expect(mark, what)
        guard self.depth < self.depthMax else {
            throw JSONError(expected: "no deeper nesting", offset: self.position)
        }
        if self.take(end) { return false }
        self.depth &+= 1
        return true
    }

    @inlinable @inline(__always)
    mutating func goesOn(_ end: Unicode.Scalar, _ what: StaticString) throws(JSONError) -> Bool {
        if self.take(",") { return true }
        try self.expect(end, what)
        self.depth &-= 1
        return false
    }
}

extension JSONReader {
    /// Reads a string; `null` is an empty one.
    package mutating func string() throws(JSONError) -> String {
        String(decoding: try self.stringBytes(), as: UTF8.self)
    }

    /// The same, without asking whether it is UTF-8.
    package mutating func stringBytes() throws(JSONError) -> [UInt8] {
        if try self.isDefault() { return [] }
        let place = try self.stringPlace()
        return Array(self.bytes(at: place))
    }

    /// Reads a string without copying it, unless it has escapes.
    @inlinable @inline(__always)
    package mutating func stringPlace(
        _ what: StaticString = "a string"
    ) throws(JSONError) -> StringPlace {
        try self.expect("\"", what)
        let start = self.position
        var end = start
        while end < self.limit {
            let byte = self.bytes[end]
            if byte == UInt8(ascii: "\"") {
                self.position = end &+ 1
                return .input(start..<end)
            }
            if byte == UInt8(ascii: "\\") || byte < 0x20 { break }
            end &+= 1
        }
        try self.unescape()
        return .unescaped
    }

    package func bytes(at place: StringPlace) -> ArraySlice<UInt8> {
        switch place {
        case .input(let range): self.bytes[range]
        case .unescaped: self.unescaped[...]
        }
    }

    @usableFromInline
    mutating func unescape() throws(JSONError) {
        self.unescaped.removeAll(keepingCapacity: true)
        while self.position < self.limit {
            let byte = self.next
            self.position += 1
            switch byte {
            case UInt8(ascii: "\""): return
            case UInt8(ascii: "\\"):
                let escaped = try self.escape()
                self.unescaped += escaped
            case 0..<0x20:
                throw JSONError(expected: "no control character", offset: self.position - 1)
            default: self.unescaped.append(byte)
            }
        }
        throw JSONError(expected: "the end of a string", offset: self.position)
    }

    private mutating func escape() throws(JSONError) -> [UInt8] {
        let start = self.position
        let letter = self.next
        if letter != 0 { self.position += 1 }
        switch letter {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): return [letter]
        case UInt8(ascii: "b"): return [0x08]
        case UInt8(ascii: "f"): return [0x0c]
        case UInt8(ascii: "n"): return [0x0a]
        case UInt8(ascii: "r"): return [0x0d]
        case UInt8(ascii: "t"): return [0x09]
        case UInt8(ascii: "u"): return Array(String(try self.scalar()).utf8)
        default: throw JSONError(expected: "an escape", offset: start)
        }
    }

    /// The scalar whose four digits follow, or which they and a second escape make.
    private mutating func scalar() throws(JSONError) -> Unicode.Scalar {
        let first = try self.fourDigits()
        if let scalar = Unicode.Scalar(first) { return scalar }
        let back = self.position
        if first < 0xdc00, self.word("\\u") {
            let second = try self.fourDigits()
            if 0xdc00..<0xe000 ~= second {
                let joined = 0x10000 + (first - 0xd800) << 10 + (second - 0xdc00)
                return Unicode.Scalar(joined) ?? "\u{fffd}"
            }
        }
        // Half of a pair stands for nothing; what follows it is read by itself.
        self.position = back
        return "\u{fffd}"
    }

    private mutating func fourDigits() throws(JSONError) -> UInt32 {
        let start = self.position
        let digits = self.bytes[start..<self.limit].prefix(4)
        let isHexadecimal = digits.allSatisfy { Character(Unicode.Scalar($0)).isHexDigit }
        guard digits.count == 4, isHexadecimal,
            let value = UInt32(String(decoding: digits, as: UTF8.self), radix: 16)
        else { throw JSONError(expected: "four hexadecimal digits", offset: start) }
        self.position += 4
        return value
    }
}
