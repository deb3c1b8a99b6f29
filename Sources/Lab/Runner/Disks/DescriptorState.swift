import Glibc
import Platform

/// The position and the open flags of another process's descriptor.
struct DescriptorState {
    let position: Int
    let flags: Int32

    init?(_ descriptor: Int32, in thread: pid_t) {
        let info = try? Files.readText("/proc/\(thread)/fdinfo/\(descriptor)")
        // It begins with "pos: DECIMAL" and "flags: OCTAL".
        let words = info?.split(maxSplits: 4, whereSeparator: \.isWhitespace) ?? []
        guard words.count >= 4, let position = Int(words[1]), let flags = Int32(words[3], radix: 8)
        else { return nil }
        self.position = position
        self.flags = flags
    }
}
