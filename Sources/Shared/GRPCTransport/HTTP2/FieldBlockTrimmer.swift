/// Passes a block of header fields on, and leaves out what nobody is going to read: long strings,
/// and what comes when a call has too much already.
///
/// It reads HPACK's layout (RFC 7541 §6) and none of its contents, in whatever pieces the block
/// comes. What the peer puts into the dynamic table has to stay as it is, since later blocks refer
/// to it; so such a field is always passed on, and a string of it is replaced only when it is longer
/// than the whole table. That field empties the table, and so does what stands in its place.
struct FieldBlockTrimmer {
    /// What the next bytes are.
    private enum Stage {
        /// The first byte of a field.
        case field
        /// More bytes of a number in front of the field's strings.
        case index
        /// The first byte of a string's length, and more of them.
        case length
        case moreLength(shift: Int)
        /// So many bytes of a string, to be passed on or left out.
        case string(left: Int, isKept: Bool)
        /// Something that is no header field: the peer's coder and ours have parted.
        case broken
    }

    /// What is passed on and was not taken yet.
    private(set) var output: [UInt8] = []
    private var takenBytes = 0
    private(set) var cutBytes = 0
    private(set) var fieldCount = 0

    private var stage = Stage.field
    private var stringsLeft = 0
    /// Whether the field goes into the dynamic table.
    private var isIndexed = false
    private var isLeftOut = false
    /// The length being read: its bytes and its value.
    private var lengthBytes: [UInt8] = []
    private var length = 0

    /// Up to here every field is passed on, and every string that is shorter: a call may have as
    /// many bytes of fields, and nghttp2 takes no longer string.
    private static let keptBytesMax = HTTP2Handler.headerBytesMax
    /// The size of the dynamic table that HTTP/2 begins with, and which no SETTINGS of ours change.
    private static let tableBytes = 4096

    var isBroken: Bool {
        if case .broken = self.stage { return true }
        return false
    }

    mutating func takeOutput(atMost count: Int) -> [UInt8] {
        let taken = Array(self.output.prefix(count))
        self.output.removeFirst(taken.count)
        self.takenBytes += taken.count
        return taken
    }

    mutating func take(_ bytes: some Collection<UInt8>) {
        var rest = bytes[...]
        while let byte = rest.first {
            if case .string(let left, let isKept) = self.stage {
                let part = rest.prefix(left)
                if isKept { self.output.append(contentsOf: part) }
                rest = rest.dropFirst(left)
                self.stage = .string(left: left - part.count, isKept: isKept)
                if part.count == left { self.endString() }
            } else {
                self.take(byte)
                rest = rest.dropFirst()
            }
        }
    }

    private mutating func take(_ byte: UInt8) {
        switch self.stage {
        case .field: self.beginField(byte)
        case .index:
            if !self.isLeftOut { self.output.append(byte) }
            if byte & 0x80 == 0 { self.beginString() }
        case .length:
            self.lengthBytes = [byte]
            self.length = Int(byte & 0x7f)
            if self.length == 0x7f { self.stage = .moreLength(shift: 0) } else { self.endLength() }
        case .moreLength(let shift):
            guard shift <= 28 else { return self.stage = .broken }
            self.lengthBytes.append(byte)
            self.length += Int(byte & 0x7f) << shift
            self.stage = .moreLength(shift: shift + 7)
            if byte & 0x80 == 0 { self.endLength() }
        case .string, .broken: break
        }
    }

    private mutating func beginField(_ byte: UInt8) {
        self.fieldCount += 1
        // An indexed field, one that is to be indexed, a new size of the table, or a plain field.
        let prefix: UInt8 =
            byte & 0x80 != 0 ? 0x7f : byte & 0x40 != 0 ? 0x3f : byte & 0x20 != 0 ? 0x1f : 0x0f
        let isLiteral = prefix == 0x3f || prefix == 0x0f
        self.isIndexed = prefix == 0x3f
        let changesTable = self.isIndexed || prefix == 0x1f
        let passedBytes = self.takenBytes + self.output.count
        self.isLeftOut = !changesTable && passedBytes >= Self.keptBytesMax
        if self.isLeftOut { self.cutBytes += 32 } else { self.output.append(byte) }
        self.stringsLeft = !isLiteral ? 0 : byte & prefix == 0 ? 2 : 1
        if byte & prefix == prefix { self.stage = .index } else { self.beginString() }
    }

    private mutating func beginString() {
        self.stage = self.stringsLeft > 0 ? .length : .field
    }

    private mutating func endLength() {
        let isKept = !self.isLeftOut && self.length < Self.keptBytesMax
        if isKept {
            self.output.append(contentsOf: self.lengthBytes)
        } else {
            self.cutBytes += self.length
            if !self.isLeftOut { self.replaceString() }
        }
        self.stage = .string(left: self.length, isKept: isKept)
        if self.length == 0 { self.endString() }
    }

    private mutating func replaceString() {
        guard self.isIndexed else { return self.output.append(0) }
        // 4096 is 127 and then 3969 in groups of seven bits.
        self.output.append(contentsOf: [0x7f, 0x81, 0x1f])
        self.output.append(contentsOf: repeatElement(UInt8(ascii: "."), count: Self.tableBytes))
    }

    private mutating func endString() {
        self.stringsLeft -= 1
        self.beginString()
    }
}
