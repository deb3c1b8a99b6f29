import Glibc
import Platform

/// A file that stays open as long as somebody uses it.
final class OpenFile: Sendable {
    let descriptor: Int32

    init(descriptor: Int32) { self.descriptor = descriptor }

    deinit { close(self.descriptor) }

    /// Reads the whole file into one allocation; 0 or an error number.
    func read(into bytes: inout [UInt8]) -> Int32 {
        var status = stat()
        guard fstat(self.descriptor, &status) == 0 else { return errno }
        var code: Int32 = 0
        bytes = [UInt8](unsafeUninitializedCapacity: status.st_size) { buffer, done in
            guard let start = buffer.baseAddress else { return }
            // Faults of small pages would cost more than the copy.
            let page = UnsafeMutableRawPointer(
                bitPattern: Int(bitPattern: start) & -Int(getpagesize())
            )
            if status.st_size >= 32 << 20 { madvise(page, status.st_size, MADV_HUGEPAGE) }
            while done < status.st_size, code == 0 {
                let count = pread(self.descriptor, start + done, status.st_size - done, done)
                if count == 0 { return }
                if count > 0 { done += count } else if errno != EINTR { code = errno }
            }
        }
        return code
    }

    /// Writes all of it at `offset`; 0 or an error number.
    func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> Int32 {
        var written = 0
        while written < bytes.count {
            let rest = UnsafeRawBufferPointer(rebasing: bytes[written...])
            let count = pwrite(
                self.descriptor,
                rest.baseAddress,
                rest.count,
                off_t(offset + written)
            )
            if count < 0 {
                if errno != EINTR { return errno }
            } else {
                written += count
            }
        }
        return 0
    }

    /// Writes zeros from `lower` up to `upper`; 0 or an error number.
    func zero(_ lower: Int, _ upper: Int) -> Int32 {
        guard lower < upper else { return 0 }
        let zeros = [UInt8](repeating: 0, count: min(upper - lower, Self.zeroBytes))
        var (offset, unqueued) = (lower, lower)
        while offset < upper {
            let count = min(upper - offset, zeros.count)
            var code = zeros.withUnsafeBytes {
                self.write(UnsafeRawBufferPointer(rebasing: $0[..<count]), at: offset)
            }
            offset += count
            // The sync that follows writes the last piece.
            if code == 0, offset - unqueued >= Self.writeBackBytes, offset < upper {
                code = Files.writeBack(self.descriptor, unqueued..<offset)
                unqueued = offset
            }
            if code != 0 { return code }
        }
        return 0
    }

    /// What a file is prepared with at least, in bytes.
    private static let reservedBytesMin = 1 << 20

    /// How many zeros are written at once.
    ///
    /// Linux can cache them as one folio, all of whose blocks each later write and sync then visits.
    private static let zeroBytes = 32 << 10

    /// How many zeros are queued at the device at once.
    ///
    /// The syncs of the current segment wait behind them.
    private static let writeBackBytes = 256 << 10

    /// Gives the file this size and nothing but zeros, written ones as far as there is room; 0 or an error
    /// number.
    ///
    /// Behind what could be reserved a write may still find the disk full, as it may at the end of any
    /// file, and nothing else is different there.
    func prepare(_ size: Int) -> Int32 {
        var reserved = size
        var code = self.reserve(reserved)
        if code == ENOSPC || code == EDQUOT, size > Self.reservedBytesMin {
            // What little is left is for rows and entries.
            if ftruncate(self.descriptor, 0) != 0 { return errno }
            reserved = Self.reservedBytesMin
            code = self.reserve(reserved)
        }
        if code != 0 { return code }
        if ftruncate(self.descriptor, off_t(size)) != 0 { return errno }
        return self.zero(0, reserved)
    }

    /// Reserving first finds a full disk before anything is written, and keeps the file in one piece; where
    /// the system cannot reserve, writing does it.
    private func reserve(_ size: Int) -> Int32 {
        guard size > 0 else { return 0 }
        let code = posix_fallocate(self.descriptor, 0, off_t(size))
        return code == EOPNOTSUPP || code == EINVAL ? 0 : code
    }

    /// Makes bytes and size durable; 0 or an error number.
    func sync() -> Int32 {
        // Interrupted or not, a sync that failed is never repeated: the pages it could not write
        // count as clean afterwards.
        fdatasync(self.descriptor) == 0 ? 0 : errno
    }
}
