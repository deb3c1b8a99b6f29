import Foundation
import Platform

/// The sections and symbols of a 64-bit little-endian ELF file (elf(5)).
struct ELFImage {
    struct Section {
        var address: Int
        var bytes: Range<Int>
    }

    private static let malformed = PlatformError(
        "reading",
        "an ELF file",
        reason: "it is malformed"
    )
    private static let sectionHeaderBytes = 64
    private static let symbolBytes = 24

    let data: Data

    /// An offset, size or address, which must be small enough to compute with.
    func number(at offset: Int, bytes: Int = 8) throws -> Int {
        guard offset >= 0, offset + bytes <= self.data.count else { throw Self.malformed }
        let value = self.data.withUnsafeBytes { file in
            file[offset..<offset + bytes].reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        }
        guard value < 1 << 48 else { throw Self.malformed }
        return Int(value)
    }

    func string(at offset: Int) throws -> String {
        try self.data.withUnsafeBytes { bytes in
            guard offset < bytes.count, let start = bytes.baseAddress else { throw Self.malformed }
            let length = strnlen(
                (start + offset).assumingMemoryBound(to: CChar.self),
                bytes.count - offset
            )
            return String(
                decoding: UnsafeRawBufferPointer(start: start + offset, count: length),
                as: UTF8.self
            )
        }
    }

    /// Whether its addresses are relative to the place where it is loaded (ET_DYN).
    var isPositionIndependent: Bool { get throws { try self.number(at: 16, bytes: 2) == 3 } }

    /// The address of the file's first byte: that of the first segment, less the segment's offset.
    var baseAddress: Int {
        get throws {
            let segment = try self.number(at: 32)
            return try self.number(at: segment + 16) - self.number(at: segment + 8)
        }
    }

    /// The section headers, which come last in the file.
    var sectionHeaders: Range<Int> {
        get throws {
            let start = try self.number(at: 40)
            return try start..<start + self.number(at: 60, bytes: 2) * Self.sectionHeaderBytes
        }
    }

    func sections(endingIn suffix: String) throws -> [Section] {
        let headers = try self.sectionHeaders
        let namesHeader =
            try headers.lowerBound + self.number(at: 62, bytes: 2) * Self.sectionHeaderBytes
        return try stride(
            from: headers.lowerBound,
            to: headers.upperBound,
            by: Self.sectionHeaderBytes
        ).compactMap { header in
            let name = try self.number(at: namesHeader + 24) + self.number(at: header, bytes: 4)
            guard try self.string(at: name).hasSuffix(suffix) else { return nil }
            let offset = try self.number(at: header + 24)
            return try Section(
                address: self.number(at: header + 16),
                bytes: offset..<offset + self.number(at: header + 32)
            )
        }
    }

    /// The functions that the file defines, from the table that stripping removes.
    func functions() throws -> [ProgramFunction] {
        guard let symbols = try self.sections(endingIn: ".symtab").first?.bytes,
            let names = try self.sections(endingIn: ".strtab").first?.bytes.lowerBound
        else { return [] }
        let functionType = 2
        return try stride(from: symbols.lowerBound, to: symbols.upperBound, by: Self.symbolBytes)
            .filter {
                try self.number(at: $0 + 4, bytes: 1) & 0xf == functionType
                    && self.number(at: $0 + 6, bytes: 2) != 0
            }
            .map {
                try ProgramFunction(
                    name: self.string(at: names + self.number(at: $0, bytes: 4)),
                    address: self.number(at: $0 + 8)
                )
            }
    }

    func address(ofSymbol name: String) throws -> Int? {
        guard let symbols = try self.sections(endingIn: ".dynsym").first?.bytes,
            let names = try self.sections(endingIn: ".dynstr").first?.bytes.lowerBound
        else { return nil }
        return try stride(from: symbols.lowerBound, to: symbols.upperBound, by: Self.symbolBytes)
            .first { try self.string(at: names + self.number(at: $0, bytes: 4)) == name }
            .map { try self.number(at: $0 + 8) }
    }
}
