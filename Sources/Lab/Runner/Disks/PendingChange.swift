import CDiskCalls
import Glibc

/// A call that changes a range or the size of a file, and that the kernel may not have performed yet.
struct PendingChange {
    /// A thread that computes after a failed call looks as if it were still in the call.
    private static let waitMax = Duration.seconds(1)

    let thread: pid_t
    let before: FileContent
    private let after: FileContent
    private let file: OpenFile
    private let range: Range<Int>
    private var write: FileWrite?
    /// The bytes that the write replaces.
    private var replaced: [UInt8] = []
    private let start = ContinuousClock.now

    init?(_ write: FileWrite, to handle: DiskCall.File, by thread: pid_t) {
        guard let file = OpenFile(handle, flags: O_RDONLY),
            let replaced = try? file.read(write.range)
        else { return nil }
        let offset = write.range.lowerBound
        self.before = FileContent(
            size: file.size,
            checksum: tern_disk_checksum(replaced, replaced.count, offset)
        )
        self.after = FileContent(
            size: max(self.before.size, write.range.upperBound),
            checksum: tern_disk_checksum(write.bytes, write.bytes.count, offset)
        )
        self.thread = thread
        self.file = file
        self.range = write.range
        self.write = write
        self.replaced = replaced
    }

    /// Nil if the range is too long to read.
    init?(zeroing range: Range<Int>, of handle: DiskCall.File, newSize: Int, by thread: pid_t) {
        guard let file = OpenFile(handle, flags: O_RDONLY),
            range.clamped(to: 0..<file.size).count <= ExpectedContents.readMax,
            let before = FileContent.read(file, in: range)
        else { return nil }
        self.before = before
        self.after = FileContent(size: newSize)
        self.thread = thread
        self.file = file
        self.range = range
    }

    private var current: FileContent? { FileContent.read(self.file, in: self.range) }

    /// Whether the call has had its effect, although its thread has made no further one.
    var isOver: Bool {
        let isOverdue = ContinuousClock.now > self.start + Self.waitMax
        if isOverdue || !tern_disk_may_be_writing(self.thread) { return true }
        return self.write?.isPositionPending != true && self.current == self.after
    }

    /// The content after the call; nil if neither all, a part nor none of the call explains it.
    var result: FileContent? {
        guard let current = self.current else { return nil }
        let isExplained =
            current == self.after || current == self.before || self.isCutShort(size: current.size)
        return isExplained ? current : nil
    }

    /// A kill or a full disk can end a write after its first bytes.
    private func isCutShort(size: Int) -> Bool {
        guard let write = self.write, let bytes = try? self.file.read(self.range) else {
            return false
        }
        let written = bytes.indices.first { bytes[$0] != write.bytes[$0] } ?? bytes.count
        return size == max(self.before.size, self.range.lowerBound + written)
            && bytes.dropFirst(written) == self.replaced.dropFirst(written)
    }
}
