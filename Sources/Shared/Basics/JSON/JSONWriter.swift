/// Writes JSON without spaces.
package struct JSONWriter: Sendable {
    /// What has been written; its owner may take it away between two values.
    package var bytes: [UInt8] = []
    private let escapes: JSONEscapes
    /// Whether the next member or element follows another one.
    private var follows = false

    /// Go's escapes unless told: etcd's members compare and hash the rows that are written with them.
    package init(escapes: JSONEscapes = .go) {
        self.escapes = escapes
    }

    package mutating func object(_ body: (inout JSONWriter) -> Void) {
        self.open("{")
        body(&self)
        self.close("}")
    }

    package mutating func array(_ body: (inout JSONWriter) -> Void) {
        self.open("[")
        body(&self)
        self.close("]")
    }

    /// Begins an object or an array by hand, for a body that may throw.
    package mutating func open(_ mark: Unicode.Scalar) {
        self.comma()
        self.bytes.append(UInt8(ascii: mark))
        self.follows = false
    }

    package mutating func close(_ mark: Unicode.Scalar) {
        self.bytes.append(UInt8(ascii: mark))
        self.follows = true
    }

    /// Writes a member's name; its value must follow.
    package mutating func name(_ name: String) {
        self.string(name)
        self.bytes.append(UInt8(ascii: ":"))
        self.follows = false
    }

    /// The same for a name that needs no escapes, without making a string of it.
    package mutating func name(plain name: StaticString) {
        self.comma()
        self.bytes.append(UInt8(ascii: "\""))
        name.withUTF8Buffer { unsafe self.bytes.append(contentsOf: $0) }
        self.bytes.append(UInt8(ascii: "\""))
        self.bytes.append(UInt8(ascii: ":"))
        self.follows = false
    }

    /// Ends a line behind a whole value; another may follow.
    package mutating func endLine() {
        self.bytes.append(UInt8(ascii: "\n"))
        self.follows = false
    }

    package mutating func member(_ name: String, _ text: String) {
        self.name(name)
        self.string(text)
    }

    package mutating func string(_ text: String) { self.string(utf8: Array(text.utf8)) }

    package mutating func string(utf8 text: [UInt8]) {
        self.comma()
        self.escapes.append(quoting: text.span, to: &self.bytes)
        self.follows = true
    }

    package mutating func base64(_ value: Span<UInt8>) {
        self.comma()
        self.bytes.append(UInt8(ascii: "\""))
        Base64.append(value, to: &self.bytes)
        self.bytes.append(UInt8(ascii: "\""))
        self.follows = true
    }

    package mutating func uint64(_ value: UInt64) { self.decimal(value) }
    package mutating func int64(_ value: Int64) {
        self.decimal(value.magnitude, isNegative: value < 0)
    }
    package mutating func bool(_ value: Bool) { self.literal(value ? "true" : "false") }
    package mutating func null() { self.literal("null") }

    /// Writes an array of strings; Go has `null` for one that was never made.
    package mutating func strings(_ values: [String]) {
        if values.isEmpty { return self.null() }
        self.array { for value in values { $0.string(value) } }
    }

    private mutating func literal(_ text: String) {
        self.comma()
        self.bytes += text.utf8
        self.follows = true
    }

    private mutating func comma() {
        if self.follows { self.bytes.append(UInt8(ascii: ",")) }
    }

    private mutating func decimal(_ magnitude: UInt64, isNegative: Bool = false) {
        self.comma()
        if isNegative { self.bytes.append(UInt8(ascii: "-")) }
        var rest = magnitude
        let start = self.bytes.count
        repeat {
            self.bytes.append(UInt8(ascii: "0") + UInt8(rest % 10))
            rest /= 10
        } while rest > 0
        self.bytes[start...].reverse()
        self.follows = true
    }
}
