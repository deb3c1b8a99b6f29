import Histories
import Basics
import Glibc
import Platform

/// A seeded change to the used part of a file.
package struct FileDamage: Hashable, Sendable {
    package enum Change: Hashable, Sendable {
        /// The new bytes by offset. Each differs from the old one in one bit.
        case flips([Int: UInt8])
        case cut(from: Int, to: Int)
    }

    private static let flipsMax = 8

    package let path: String
    package let change: Change

    /// Nil if the ranges are empty.
    init?(of file: StoreFile, in ranges: [Range<Int>], cuts: Bool, _ random: inout SeededRandom) {
        let total = ranges.reduce(0) { $0 + $1.count }
        guard total > 0 else { return nil }
        self.path = file.path
        guard !cuts else {
            self.change = .cut(from: file.size, to: Self.offset(random.below(total), in: ranges))
            return
        }
        var bytes: [Int: UInt8] = [:]
        for _ in 0...random.below(Self.flipsMax) {
            let offset = Self.offset(random.below(total), in: ranges)
            bytes[offset] = UInt8(file.number(at: offset, bytes: 1)) ^ (1 << random.below(8))
        }
        self.change = .flips(bytes)
    }

    private static func offset(_ index: Int, in ranges: [Range<Int>]) -> Int {
        var rest = index
        for range in ranges {
            if rest < range.count { return range.lowerBound + rest }
            rest -= range.count
        }
        preconditionFailure("byte \(index) is beyond \(ranges)")
    }

    /// Throws if the lab cannot write the file.
    func checkAccess() throws { close(try self.openFile()) }

    private func openFile() throws -> Int32 {
        let descriptor = open(self.path, O_WRONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw PlatformError("opening", self.path) }
        return descriptor
    }

    package func apply() throws {
        let descriptor = try self.openFile()
        defer { close(descriptor) }
        let isDone =
            switch self.change {
            case .cut(_, let size): ftruncate(descriptor, size) == 0
            case .flips(let bytes): bytes.allSatisfy { pwrite(descriptor, [$1], 1, $0) == 1 }
            }
        guard isDone else { throw PlatformError("writing", self.path) }
    }

    /// Reads the file again to see whether it has the damage.
    package func isPresent() throws -> Bool {
        switch self.change {
        case .cut(_, let size): return Files.size(self.path) == size
        case .flips(let bytes):
            let file = try StoreFile(self.path)
            return bytes.allSatisfy { file.number(at: $0, bytes: 1) == Int($1) }
        }
    }

    /// The damage as a probe's detail.
    var detail: String {
        let name = self.path.split(separator: "/").suffix(2).joined(separator: "/").escapingControls
        switch self.change {
        case .cut(let old, let new): return "had \(name) cut from \(old) to \(new) bytes"
        case .flips(let bytes):
            let offsets = bytes.keys.sorted().map { "\($0)" }.joined(separator: ", ")
            let (bits, places) = bytes.count == 1 ? ("bit", "offset") : ("bits", "offsets")
            return "had \(bytes.count) \(bits) of \(name) flipped, at \(places) \(offsets)"
        }
    }
}
