import Basics
import Platform

/// The former content and size of a file, for each change that no sync has covered yet.
struct UnsyncedFile {
    /// The changes between the starts of two syncs.
    private struct Interval {
        let number: Int
        /// The file's size before them.
        var size: Int
        /// The former bytes by page; missing bytes were beyond the end of the file.
        var pages: [Int: [UInt8]] = [:]
    }

    private static let pageSize = 4_096
    /// The unit that a disk writes atomically.
    private static let sectorSize = 512

    let file: OpenFile
    private var intervals: [Interval] = []

    init(_ file: OpenFile) {
        self.file = file
    }

    var isEmpty: Bool { self.intervals.isEmpty }

    private static func pages(of range: Range<Int>) -> Range<Int> {
        guard !range.isEmpty else { return 0..<0 }
        return range.lowerBound / self.pageSize..<(range.upperBound - 1) / self.pageSize + 1
    }

    /// Saves the size, and the bytes of a range, before they change.
    mutating func save(_ range: Range<Int>, in number: Int) throws(PlatformError) {
        if self.intervals.last?.number != number {
            self.intervals.append(Interval(number: number, size: self.file.size))
        }
        let last = self.intervals.count - 1
        for page in Self.pages(of: range) where self.intervals[last].pages[page] == nil {
            let start = page * Self.pageSize
            let end = min(start + Self.pageSize, self.intervals[last].size)
            self.intervals[last].pages[page] = start < end ? try self.file.read(start..<end) : []
        }
    }

    /// Forgets the changes up to an interval, which a sync has made durable.
    mutating func commit(through number: Int) {
        self.intervals.removeAll { $0.number <= number }
    }

    /// Makes a range durable, as far as the file reaches.
    mutating func commit(_ range: Range<Int>) {
        let range = range.clamped(to: 0..<self.file.size)
        for index in self.intervals.indices {
            self.intervals[index].size = max(self.intervals[index].size, range.upperBound)
            for page in Self.pages(of: range) { self.intervals[index].pages[page] = nil }
        }
    }

    /// Makes a change of the size durable.
    mutating func resize(to size: Int) {
        let grows = size > self.file.size
        for index in self.intervals.indices {
            self.intervals[index].size = grows ? size : min(self.intervals[index].size, size)
            for (page, bytes) in self.intervals[index].pages {
                let kept = max(0, size - page * Self.pageSize)
                if kept < bytes.count { self.intervals[index].pages[page] = Array(bytes[..<kept]) }
            }
        }
    }

    /// Reverts the changes, and returns the number of bytes that this reverted or cut off.
    ///
    /// If `isTorn`, each overwritten sector is reverted by chance, and appended data is cut at a random sector.
    func lose(isTorn: Bool, by random: inout SeededRandom) throws(PlatformError) -> Int {
        let current = self.file.size
        let durable = min(self.intervals.first?.size ?? current, current)
        var size = durable
        if isTorn {
            let end = durable + random.below(current - durable + 1)
            size = max(durable, end - end % Self.sectorSize)
        }
        var reverted: Set<Int> = []
        for interval in self.intervals.reversed() {
            for (page, bytes) in interval.pages.sorted(by: { $0.key < $1.key }) {
                let start = page * Self.pageSize
                let former = bytes + repeatElement(0, count: Self.pageSize - bytes.count)
                for offset in stride(from: start, to: start + Self.pageSize, by: Self.sectorSize) {
                    guard offset < durable, !isTorn || random.chance(0.5) else { continue }
                    let end = min(offset + Self.sectorSize, durable)
                    let sector = Array(former[offset - start..<end - start])
                    guard try self.file.read(offset..<end) != sector else { continue }
                    try self.file.write(sector, at: offset)
                    reverted.insert(offset)
                }
            }
        }
        try self.file.truncate(to: size)
        return reverted.count * Self.sectorSize + current - size
    }
}
