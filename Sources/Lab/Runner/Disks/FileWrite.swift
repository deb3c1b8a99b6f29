import CDiskCalls
import Glibc
import Platform

/// The place and the bytes of a write that is still waiting for the lab.
struct FileWrite {
    enum Mode {
        case buffered
        /// Past the page cache but without a sync, so that its durability depends on the hardware.
        case direct
        case synced
    }

    /// Larger offsets and addresses are invalid, and sums of them could overflow.
    private static let offsetMax = 1 << 60

    let range: Range<Int>
    let bytes: [UInt8]
    private let call: tern_disk_call
    private let flags: Int32

    /// Nil if the bytes are too many, or cannot be read in advance, as from a pipe.
    init?(_ call: tern_disk_call, to handle: DiskCall.File) {
        let bytes = call.action == .TERN_DISK_COPY ? Self.copied(by: call) : Self.buffers(of: call)
        guard let bytes, let target = DescriptorState(call.descriptor, in: call.thread) else {
            return nil
        }
        self.flags = (target.flags | call.flags) & ~call.ignored_flags
        var start = call.offset >= 0 ? Int(call.offset) : target.position
        if self.flags & O_APPEND != 0 { start = Files.size(handle) ?? 0 }
        guard start < Self.offsetMax else { return nil }
        self.range = start..<start + bytes.count
        self.bytes = bytes
        self.call = call
    }

    var mode: Mode {
        if self.flags & O_DSYNC != 0 { return .synced }
        return tern_disk_is_direct(self.flags) ? .direct : .buffered
    }

    /// Whether the lab's own `pwrite` would have the same effect.
    var isPlainPwrite: Bool {
        let hasOffset = self.call.offset >= 0 && self.flags & O_APPEND == 0
        guard self.call.action == .TERN_DISK_WRITE, hasOffset, self.mode == .buffered else {
            return false
        }
        return self.flags & O_ACCMODE != O_RDONLY && !tern_disk_has_size_limit(self.call.thread)
    }

    /// Whether the kernel has yet to advance the position, from which the next write may start.
    var isPositionPending: Bool {
        guard self.call.offset < 0, self.flags & O_APPEND == 0 else { return false }
        let state = DescriptorState(self.call.descriptor, in: self.call.thread)
        return state?.position == self.range.lowerBound
    }

    private static func copied(by call: tern_disk_call) -> [UInt8]? {
        let handle = "/proc/\(call.thread)/fd/\(call.source)"
        let isRegular = FileID(of: handle) != nil
        guard isRegular, let file = OpenFile(handle, flags: O_RDONLY),
            let position = DescriptorState(call.source, in: call.thread)?.position
        else { return nil }
        let start = call.source_offset >= 0 ? Int(call.source_offset) : position
        // A copy often asks for gigabytes, and ends with its source.
        let count = min(Int(call.length), max(0, file.size - start))
        return self.read(count, at: UInt(truncatingIfNeeded: start), of: file)
    }

    private static func buffers(of call: tern_disk_call) -> [UInt8]? {
        guard call.length <= ExpectedContents.readMax,
            let memory = OpenFile("/proc/\(call.thread)/mem", flags: O_RDONLY)
        else { return nil }
        let address = UInt(call.address)
        guard call.buffer_count > 0 else {
            return self.read(Int(call.length), at: address, of: memory)
        }
        let size = MemoryLayout<iovec>.stride
        guard let vector = self.read(Int(call.buffer_count) * size, at: address, of: memory) else {
            return nil
        }
        var bytes: [UInt8] = []
        for offset in stride(from: 0, to: vector.count, by: size) {
            let buffer = vector.withUnsafeBytes {
                $0.loadUnaligned(fromByteOffset: offset, as: iovec.self)
            }
            let start = UInt(bitPattern: buffer.iov_base)
            guard let part = self.read(buffer.iov_len, at: start, of: memory) else { return nil }
            bytes += part
        }
        return bytes
    }

    private static func read(_ count: Int, at start: UInt, of file: OpenFile) -> [UInt8]? {
        guard start < self.offsetMax, (0...ExpectedContents.readMax).contains(count) else {
            return nil
        }
        let bytes = try? file.read(Int(start)..<Int(start) + count)
        return bytes?.count == count ? bytes : nil
    }
}
