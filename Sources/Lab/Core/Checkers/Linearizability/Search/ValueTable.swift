import Histories

/// Numbers for the values that a key may have: equal values have equal numbers.
///
/// A value that was made by appending is not written out: it refers to the one before it and to what was
/// appended, and its fingerprint follows from theirs. The fingerprint only says where to look: values
/// are equal when their bytes are, which is settled once for each way to make one.
struct ValueTable {
    /// A text with what it does to the fingerprint of what it is appended to.
    struct Text: Hashable {
        fileprivate var symbol: Symbol
        fileprivate var length: Int
        fileprivate var hash: UInt64
        fileprivate var factor: UInt64
    }

    private struct Value {
        /// The value before; `absent` when the text is all of it.
        var before: Int32
        var text: Symbol
        var length: Int
        var fingerprint: UInt64
    }

    static let absent: Int32 = 0
    private static let base: UInt64 = 0x0000_0100_0000_01b3

    private let symbols: SymbolTable
    private var values: [Value] = []
    /// The values' numbers, at the place that their fingerprint says or behind it; 0 where there is none.
    private var table: [Int32] = Array(repeating: 0, count: 64)

    var count: Int { self.values.count }

    init(_ symbols: SymbolTable) {
        self.symbols = symbols
        self.values = [
            Value(before: Self.absent, text: Symbol(index: 0), length: 0, fingerprint: 0)
        ]
    }

    /// A symbol as something to append.
    func text(_ symbol: Symbol) -> Text {
        var text = Text(symbol: symbol, length: 0, hash: 0, factor: 1)
        for byte in self.symbols.bytes(of: symbol) {
            text.length += 1
            text.hash = Self.extending(text.hash, by: byte)
            text.factor = text.factor &* Self.base
        }
        return text
    }

    /// The number of a value; of none for nil.
    mutating func number(of symbol: Symbol?) -> Int32 {
        symbol.map { self.appending(self.text($0), to: Self.absent) } ?? Self.absent
    }

    /// The number of a value with something behind it; no value counts as an empty one.
    mutating func appending(_ text: Text, to before: Int32) -> Int32 {
        if text.length == 0, before != Self.absent { return before }
        let start = self.values[Int(before)]
        let value = Value(
            before: before,
            text: text.symbol,
            length: start.length + text.length,
            fingerprint: start.fingerprint &* text.factor &+ text.hash
        )
        var place = self.place(of: value.fingerprint)
        while case let number = self.table[place], number > 0 {
            if self.isSame(number, value) { return number }
            place = (place + 1) & (self.table.count - 1)
        }
        let number = Int32(self.values.count)
        self.values.append(value)
        self.table[place] = number
        if self.values.count * 2 > self.table.count { self.grow() }
        return number
    }

    func fingerprint(of number: Int32) -> UInt64 { self.values[Int(number)].fingerprint }

    /// The fingerprints of all prefixes of a value, from the empty one to the whole.
    func prefixFingerprints(of number: Int32) -> [UInt64] {
        var fingerprints: [UInt64] = [0]
        guard number != Self.absent else { return fingerprints }
        for byte in self.bytes(of: self.values[Int(number)]) {
            fingerprints.append(Self.extending(fingerprints[fingerprints.count - 1], by: byte))
        }
        return fingerprints
    }

    private static func extending(_ fingerprint: UInt64, by byte: UInt8) -> UInt64 {
        fingerprint &* Self.base &+ UInt64(byte) &+ 1
    }

    private mutating func isSame(_ number: Int32, _ value: Value) -> Bool {
        let known = self.values[Int(number)]
        guard known.fingerprint == value.fingerprint, known.length == value.length else {
            return false
        }
        if known.before == value.before, known.text == value.text { return true }
        guard self.bytes(of: known) == self.bytes(of: value) else { return false }
        // Known by how it is made, it is found without a look at its bytes the next time.
        if value.before != Self.absent { self.values[Int(number)] = value }
        return true
    }

    private func bytes(of value: Value) -> [UInt8] {
        var texts = [value.text]
        var before = value.before
        while before != Self.absent {
            texts.append(self.values[Int(before)].text)
            before = self.values[Int(before)].before
        }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(value.length)
        for text in texts.reversed() { self.symbols.append(text, to: &bytes) }
        return bytes
    }

    private func place(of fingerprint: UInt64) -> Int {
        Int(truncatingIfNeeded: DoneSet.mixed(fingerprint)) & (self.table.count - 1)
    }

    private mutating func grow() {
        self.table = Array(repeating: 0, count: self.table.count * 2)
        for number in 1..<self.values.count {
            var place = self.place(of: self.values[number].fingerprint)
            while self.table[place] > 0 { place = (place + 1) & (self.table.count - 1) }
            self.table[place] = Int32(number)
        }
    }
}
