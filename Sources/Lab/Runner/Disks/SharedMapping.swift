import Glibc
import Platform

/// A part of a file that a process has mapped with `MAP_SHARED`, from a line of `/proc/PID/maps`.
///
///     START-END rw-s OFFSET DEVICE INODE     PATH
struct SharedMapping {
    let path: String
    private let process: pid_t
    /// It identifies the file even if the path was deleted.
    ///
    /// The line's device may differ from that of `stat`.
    let inode: ino_t
    /// The offsets in the file.
    let range: Range<Int>
    let isWritable: Bool

    /// A path that leads the lab to the file.
    var handle: String { FileLocator.handle(of: self.path, in: self.process) }

    /// The mappings of a process, cut to a range of addresses; nil if they cannot be read.
    static func all(of process: pid_t, within addresses: Range<Int>) -> [Self]? {
        guard let text = try? Files.readText("/proc/\(process)/maps") else { return nil }
        return text.utf8.split(separator: UInt8(ascii: "\n")).compactMap {
            Self(line: Substring($0), of: process, within: addresses)
        }
    }

    private init?(line: Substring, of process: pid_t, within addresses: Range<Int>) {
        let words = line.split(separator: " ", maxSplits: 5)
        guard words.count == 6, words[1].hasSuffix("s") else { return nil }
        let bounds = words[0].split(separator: "-").compactMap { Int($0, radix: 16) }
        guard bounds.count == 2, let offset = Int(words[2], radix: 16), let inode = ino_t(words[4])
        else { return nil }
        let part = addresses.clamped(to: bounds[0]..<bounds[1])
        guard !part.isEmpty else { return nil }
        let start = offset + (part.lowerBound - bounds[0])
        self.path = String(words[5].drop { $0 == " " })
        self.inode = inode
        self.isWritable = words[1].contains("w")
        self.process = process
        self.range = start..<start + part.count
    }
}
