/// A text of at most seven bytes, packed into a number so that it compares in one instruction.
///
/// A longer text equals none of the constants.
struct EDNName: Equatable {
    static let ednNil = EDNName("nil")
    static let jsonNull = EDNName("null")

    private var packed: UInt64 = 0

    init() {}

    @inline(__always)
    init(_ bytes: Span<UInt8>, _ range: Range<Int>) {
        guard range.count < 8 else { return }
        self.packed = 1
        for position in range { self.packed = self.packed << 8 | UInt64(bytes[position]) }
    }

    init(_ constant: String) {
        let bytes = Array(constant.utf8)
        precondition(bytes.count < 8)
        self.init(bytes.span, bytes.indices)
    }
}
