import Foundation
import Platform

/// The code that the kernel maps into each process for reading the time; it is the same in all of them.
///
///     | functions | section headers | padding |
package struct VDSO: Sendable {
    /// AT_SYSINFO_EHDR.
    private static let addressKey = 33

    package let length: Int
    private let image: ELFImage

    /// Reads the vDSO of this process.
    package init() throws {
        let process = TracedProcess(.current)
        let mapping = try process.mapping(named: "[vdso]")
        self.length = mapping.count
        self.image = ELFImage(data: try process.read(mapping))
    }

    /// The offset of a function.
    package func entry(of name: String) throws -> Int {
        guard let entry = try self.image.address(ofSymbol: "__vdso_\(name)") else {
            throw PlatformError("patching", "the vDSO", reason: "it has no \(name)")
        }
        return entry
    }

    /// The offset of a patch at the end of the padding.
    package func place(forBytes count: Int) throws -> Int {
        guard try self.image.sectionHeaders.upperBound + count <= self.length else {
            throw PlatformError("patching", "the vDSO", reason: "it has no room for the patch")
        }
        return self.length - count
    }

    /// The instruction `jmp rel32`, which has five bytes and counts from its end.
    package static func jump(from entry: Int, to target: Int) -> [UInt8] {
        [0xE9] + withUnsafeBytes(of: Int32(target - entry - 5)) { Array($0) }
    }

    /// Its address in a process; the auxiliary vector is much shorter than the list of mappings.
    package static func address(in process: TracedProcess) throws -> Int {
        let path = process.path("auxv")
        let words = try Files.read(path).withUnsafeBytes { bytes in
            (0..<bytes.count / 8).map { bytes.loadUnaligned(fromByteOffset: 8 * $0, as: Int.self) }
        }
        let keys = stride(from: 0, to: words.count - 1, by: 2)
        guard let index = keys.first(where: { words[$0] == Self.addressKey }) else {
            throw PlatformError("reading", path, reason: "the process has no vDSO")
        }
        return words[index + 1]
    }
}
