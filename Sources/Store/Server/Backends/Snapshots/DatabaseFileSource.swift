package import Bolt
import Glibc

/// A database file, read where it lies.
package final class DatabaseFileSource: BoltSource, Sendable {
    package let size: Int
    private let descriptor: Int32

    package init(_ path: String) throws(BoltError) {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw Self.failure(0) }
        var status = stat()
        guard fstat(descriptor, &status) == 0 else {
            let failure = Self.failure(0)
            close(descriptor)
            throw failure
        }
        self.descriptor = descriptor
        self.size = Int(status.st_size)
    }

    /// Takes the lock that both stores hold on their database; false when another process has it.
    ///
    /// Where a file system has no locks, as a backup's may not, no store runs either.
    package func lock(isShared: Bool) -> Bool {
        flock(self.descriptor, (isShared ? LOCK_SH : LOCK_EX) | LOCK_NB) == 0
            || errno != EWOULDBLOCK
    }

    deinit {
        // Closing alone would leave the lock with a child that is being forked at this moment.
        flock(self.descriptor, LOCK_UN)
        close(self.descriptor)
    }

    package func read(
        at offset: Int,
        into bytes: inout [UInt8],
        _ range: Range<Int>
    ) throws(BoltError) {
        var done = 0
        while done < range.count {
            let count = bytes.withUnsafeMutableBytes { buffer in
                pread(
                    self.descriptor,
                    buffer.baseAddress.map { $0 + range.lowerBound + done },
                    range.count - done,
                    off_t(offset + done)
                )
            }
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw Self.failure(offset + done) }
            guard count > 0 else {
                throw .unreadable(offset: offset + done, reason: "the file was truncated")
            }
            done += count
        }
    }

    private static func failure(_ offset: Int) -> BoltError {
        .unreadable(offset: offset, reason: String(cString: strerror(errno)))
    }
}
