import Glibc
import Platform

/// One file of a log, with its arrival times.
struct LogSegment {
    let text: SeekableFile
    private let times: SeekableFile
    /// Zero if the times are missing or of an unknown version.
    ///
    /// An incomplete last record is ignored.
    let recordCount: Int

    init(path: String) {
        self.text = SeekableFile(path: path)
        self.times = SeekableFile(path: ArrivalFormat.path(ofLog: path))
        let header = ArrivalFormat.header
        let isKnown = self.times.bytes(in: 0..<header.count) == header
        self.recordCount =
            isKnown ? (self.times.size - header.count) / ArrivalFormat.recordBytes : 0
    }

    /// The arrival of the line that begins at an offset; nil before the first record.
    func time(at offset: Int) -> Int64? {
        self.firstIndex { $0.offset > offset }.flatMap { self.record($0 - 1)?.time }
    }

    /// The offset of the first bytes that arrived at or after a time.
    func offset(at time: Int64) -> Int? {
        let record = self.firstIndex { $0.time >= time }.flatMap(self.record)
        return record.map { min($0.offset, self.text.size) }
    }

    /// A binary search, which gives `recordCount` without a match, and nil at a damaged record.
    private func firstIndex(where matches: (ArrivalFormat.Record) -> Bool) -> Int? {
        var (low, high) = (0, self.recordCount)
        while low < high {
            let middle = (low + high) / 2
            guard let record = self.record(middle) else { return nil }
            if matches(record) { high = middle } else { low = middle + 1 }
        }
        return low
    }

    private func record(_ index: Int) -> ArrivalFormat.Record? {
        guard (0..<self.recordCount).contains(index) else { return nil }
        let start = ArrivalFormat.header.count + index * ArrivalFormat.recordBytes
        let bytes = self.times.bytes(in: start..<start + ArrivalFormat.recordBytes)
        return ArrivalFormat.record(from: bytes)
    }
}

/// A file of which parts are read; it counts as empty unless it is a readable, regular file.
final class SeekableFile {
    let size: Int
    private let descriptor: Int32

    init(path: String) {
        self.descriptor = Files.isFile(path) ? open(path, O_RDONLY | O_CLOEXEC) : -1
        self.size = max(0, Int(lseek(self.descriptor, 0, SEEK_END)))
    }

    deinit {
        if self.descriptor >= 0 { Files.close(self.descriptor) }
    }

    /// The part of a range that lies in the file.
    func bytes(in wanted: Range<Int>) -> [UInt8] {
        let range = wanted.clamped(to: 0..<self.size)
        guard !range.isEmpty else { return [] }
        return [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
            let start = off_t(range.lowerBound)
            count = max(0, pread(self.descriptor, buffer.baseAddress, range.count, start))
        }
    }
}
