import Foundation
import Platform

/// The functions of a Go program, from the table `.gopclntab`, which survives stripping.
///
/// The table's header consists of 8-byte words. Its offsets are relative to the table.
///
///     Go 1.16, 1.17:  magic, count, files, names, _, _, _, index
///     Go 1.18 on:     magic, count, files, text, names, _, _, _, index
///     index:          count × (entry, offset of the function's record from the index)
///     record:         entry, 4-byte offset into the names, …
///
/// Until Go 1.17 the index has 8-byte fields with absolute entries. Later ones have 4 bytes, and entries
/// count from the start of Go's code.
package struct GoFunctions: FunctionTable {
    private static let magics = [0xFFFF_FFFA, 0xFFFF_FFF0, 0xFFFF_FFF1]

    /// The functions by the part of their name after the last dot.
    private var functions: [String: [ProgramFunction]] = [:]

    /// Nil unless the program was built with Go 1.16 or newer.
    package init?(of process: TracedProcess) throws {
        try self.init(file: process.path("exe"), loadAddress: process.loadAddress)
    }

    /// The functions of an executable; `loadAddress` is needed if it is position-independent.
    package init?(file: String, loadAddress: () throws -> Int = { 0 }) throws {
        let image = ELFImage(
            data: try Data(contentsOf: URL(filePath: file), options: .alwaysMapped)
        )
        guard let section = try Self.table(in: image) else { return nil }
        let table = section.bytes.lowerBound
        let magic = try image.number(at: table, bytes: 4)
        guard Self.magics.contains(magic) else { return nil }
        let isAbsolute = magic == 0xFFFF_FFFA
        let (width, namesWord) = isAbsolute ? (8, 3) : (4, 4)
        let names = try image.number(at: table + 8 * namesWord)
        let index = try table + image.number(at: table + 8 * (namesWord + 4))
        var base = isAbsolute ? 0 : try Self.codeStart(in: image, table: section, names: names)
        if try image.isPositionIndependent {
            base += try loadAddress() - image.baseAddress
        }
        for position in try 0..<image.number(at: table + 8) {
            let row = index + 2 * width * position
            let record = try index + image.number(at: row + width, bytes: width)
            let name = try image.string(
                at: table + names + image.number(at: record + width, bytes: 4)
            )
            let address = try base + image.number(at: row, bytes: width)
            self.functions[Self.key(name), default: []].append(
                ProgramFunction(name: name, address: address)
            )
        }
    }

    /// In a position-independent program, the system linker merges the table into `.data.rel.ro`.
    private static func table(in image: ELFImage) throws -> ELFImage.Section? {
        if let own = try image.sections(endingIn: ".gopclntab").first { return own }
        for section in try image.sections(endingIn: ".data.rel.ro") {
            for magic in Self.magics {
                // The magic, two zeros, and x86-64's smallest instruction and pointer sizes.
                let head = withUnsafeBytes(of: 0x0801_0000 << 32 | magic) { Data($0) }
                let bytes = section.bytes.clamped(to: image.data.indices)
                guard let start = image.data.range(of: head, in: bytes)?.lowerBound else {
                    continue
                }
                return ELFImage.Section(
                    address: section.address + start - bytes.lowerBound,
                    bytes: start..<bytes.upperBound
                )
            }
        }
        return nil
    }

    /// Go 1.26 leaves the start out of the table's header.
    ///
    /// It is also word 22 of the module data, which begins with the addresses of the table and its names.
    private static func codeStart(
        in image: ELFImage,
        table: ELFImage.Section,
        names: Int
    ) throws -> Int {
        let start = try image.number(at: table.bytes.lowerBound + 24)
        guard start == 0 else { return start }
        let head = [table.address, table.address + names].withUnsafeBytes { Data($0) }
        guard let module = image.data.range(of: head) else {
            throw PlatformError("reading", "a Go program", reason: "its module data was not found")
        }
        return try image.number(at: module.lowerBound + 8 * 22)
    }

    private static func key(_ name: String) -> String {
        name.utf8.lastIndex(of: UInt8(ascii: ".")).map { String(name[$0...]) } ?? name
    }

    package var all: [ProgramFunction] { self.functions.values.flatMap(\.self) }

    package func matching(_ suffix: String) -> [ProgramFunction] {
        Self.matching(suffix, among: self.functions[Self.key(suffix)] ?? [])
    }

    /// The functions whose names end with these components; `WAL.Save` also matches `(*WAL).Save`.
    static func matching(_ suffix: String, among candidates: [ProgramFunction]) -> [ProgramFunction]
    {
        func matches(_ name: String) -> Bool {
            name == suffix || name.hasSuffix(".\(suffix)") || name.hasSuffix("/\(suffix)")
        }
        let exact = candidates.filter { matches($0.name) }
        return exact.isEmpty
            ? candidates.filter { matches($0.name.filter { !"(*)".contains($0) }) } : exact
    }
}
