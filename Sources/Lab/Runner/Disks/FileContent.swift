import CDiskCalls

/// The size of a file, and the checksum of all or a range of it.
///
/// The checksum of a file is the wrapping sum of those of its ranges, and that of zeros is 0.
struct FileContent: Equatable {
    private static let chunkSize = 1 << 17

    var size = 0
    var checksum: UInt64 = 0

    /// Holes are not read.
    static func read(_ file: OpenFile, in range: Range<Int> = 0..<Int.max) -> Self? {
        var content = Self(size: file.size)
        let end = min(range.upperBound, content.size)
        var start = range.lowerBound
        while start < end {
            // The search for data may go far beyond a short range.
            if end - start > self.chunkSize {
                start = min(end, tern_disk_next_data(file.descriptor, start))
            }
            let chunk = (start..<end).prefix(self.chunkSize)
            guard let bytes = try? file.read(chunk) else { return nil }
            content.checksum &+= tern_disk_checksum(bytes, bytes.count, start)
            start = chunk.upperBound
        }
        return content
    }
}
