/// Writes JSON without spaces.
package struct JSONWriter {
    package private(set) var bytes: [UInt8] = []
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
        self.comma()
        self.quote(name)
        self.bytes.append(UInt8(ascii: ":"))
        self.follows = false
    }

    package mutating func member(_ name: String, _ text: String) {
        self.name(name)
        self.string(text)
    }

    package mutating func string(_ text: String) {
        self.comma()
        self.quote(text)
        self.follows = true
    }

    package mutating func base64(_ value: Span<UInt8>) {
        self.comma()
        self.bytes.append(UInt8(ascii: "\""))
        Base64.append(value, to: &self.bytes)
        self.bytes.append(UInt8(ascii: "\""))
        self.follows = true
    }

    package mutating func uint64(_ value: UInt64) { self.literal(String(value)) }
    package mutating func int64(_ value: Int64) { self.literal(String(value)) }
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

    private mutating func quote(_ text: String) {
        let text = Array(text.utf8)
        self.escapes.append(quoting: text.span, to: &self.bytes)
    }
}
