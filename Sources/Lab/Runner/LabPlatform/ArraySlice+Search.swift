extension ArraySlice<UInt8> {
    /// The index at which an ASCII text first occurs.
    ///
    /// The searches of the standard library and of Foundation take many times as long.
    package func firstIndex(ofText text: String) -> Int? {
        let wanted = Array(text.utf8)
        guard let first = wanted.first, wanted.count <= self.count else { return nil }
        return self.withUnsafeBufferPointer { bytes in
            let offset = (0...bytes.count - wanted.count).first {
                bytes[$0] == first && bytes[$0...].starts(with: wanted)
            }
            return offset.map { self.startIndex + $0 }
        }
    }
}
