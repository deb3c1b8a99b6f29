import Glibc
import Platform

/// The lab's own descriptor of a member's file or directory, which outlasts renames and deletion.
final class OpenFile: Sendable {
    let descriptor: Int32
    private let path: String

    init?(_ path: String, flags: Int32 = O_RDWR) {
        let descriptor = open(path, flags | O_CLOEXEC | O_NONBLOCK, 0o600)
        guard descriptor >= 0 else { return nil }
        self.descriptor = descriptor
        self.path = path
    }

    deinit {
        let descriptor = self.descriptor
        // The last close of a deleted file frees its blocks, and a member's call may be waiting.
        if self.isDeleted, self.size >= 1 << 20 {
            DetachedThread.start { close(descriptor) }
        } else {
            close(descriptor)
        }
    }

    /// A path that leads to it, even if it was deleted.
    var handle: String { "/proc/self/fd/\(self.descriptor)" }

    var size: Int {
        var status = stat()
        return fstat(self.descriptor, &status) == 0 ? status.st_size : 0
    }

    /// Whether no directory has an entry for it.
    var isDeleted: Bool {
        var status = stat()
        return fstat(self.descriptor, &status) == 0 && status.st_nlink == 0
    }

    /// Whether it may come from `O_TMPFILE`, and so get a name later; the kernel calls such a file `#INODE`.
    var mayBeLinked: Bool {
        let name = try? Files.destination(ofLink: self.handle).split(separator: "/").last
        return name?.hasPrefix("#") != false
    }

    /// The bytes of a range, without those beyond the end.
    func read(_ range: Range<Int>) throws(PlatformError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: range.count)
        let count = pread(self.descriptor, &bytes, range.count, range.lowerBound)
        guard count >= 0 else { throw PlatformError("reading", self.path) }
        bytes.removeLast(range.count - count)
        return bytes
    }

    func write(_ bytes: [UInt8], at offset: Int) throws(PlatformError) {
        guard pwrite(self.descriptor, bytes, bytes.count, offset) == bytes.count else {
            throw PlatformError("writing", self.path)
        }
    }

    func truncate(to size: Int) throws(PlatformError) {
        guard ftruncate(self.descriptor, size) == 0 else {
            throw PlatformError("truncating", self.path)
        }
    }

    func copy(to path: String) throws(PlatformError) {
        guard let copy = OpenFile(path, flags: O_WRONLY | O_CREAT | O_EXCL) else {
            throw PlatformError("creating", path)
        }
        let chunk = 1 << 20
        for offset in stride(from: 0, to: self.size, by: chunk) {
            try copy.write(self.read(offset..<offset + chunk), at: offset)
        }
    }
}
