extension UnsafeRawBufferPointer {
    func number<Number: FixedWidthInteger & BitwiseCopyable>(
        _ offset: Int,
        as type: Number.Type
    ) -> Number {
        Number(littleEndian: self.loadUnaligned(fromByteOffset: offset, as: type))
    }
}

extension UnsafeMutableRawBufferPointer {
    func number<Number: FixedWidthInteger & BitwiseCopyable>(
        _ offset: Int,
        as type: Number.Type
    ) -> Number {
        UnsafeRawBufferPointer(self).number(offset, as: type)
    }
}

extension [UInt8] {
    mutating func append(number: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: number.littleEndian) { self.append(contentsOf: $0) }
    }
}
