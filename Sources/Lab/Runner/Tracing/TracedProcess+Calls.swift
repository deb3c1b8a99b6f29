import Foundation
import Platform

/// Finds the functions that a process is likely to execute, without stopping or changing it.
///
/// A stack keeps the return addresses of calls that have ended until others overwrite them. So an address in
/// the middle of a function, anywhere in the process's own memory, shows that the function has run.
extension TracedProcess {
    private static let pageBytes = 4_096
    /// The most memory that is searched, in all and at the end of one mapping.
    private static let searchedBytesMax = 64 << 20
    private static let functionBytesMax = 64 << 10
    private static let fewFunctions = 200

    /// The functions that have left a return address, and those that they call directly, by address.
    ///
    /// A large program has run many of them only at its start, so new return addresses are preferred there.
    package func likelyFunctions(in table: any FunctionTable) throws -> [ProgramFunction] {
        let all = table.all.sorted { ($0.address, $0.name) < ($1.address, $1.name) }
        guard let first = all.first, let last = all.last else { return [] }
        let code = first.address..<last.address + Self.pageBytes
        let earlier = try self.words(in: code)
        let likely = self.functions(returningTo: Set(earlier.values), among: all)
        guard likely.count > Self.fewFunctions else { return likely }
        Thread.sleep(forTimeInterval: 0.05)
        let new = try self.words(in: code).filter { earlier[$0.key] != $0.value }
        let recent = self.functions(returningTo: Set(new.values), among: all)
        return recent.count > Self.fewFunctions / 2 ? recent : likely
    }

    private func functions(
        returningTo addresses: Set<Int>,
        among all: [ProgramFunction]
    ) -> [ProgramFunction] {
        let entries = all.map(\.address)
        var callers: Set<Int> = []
        for word in addresses {
            let index = Self.lastIndex(atOrBefore: word, in: entries)
            if entries[index] != word { callers.insert(index) }
        }
        var found = callers
        for caller in callers {
            let start = entries[caller]
            let end = caller + 1 < entries.count ? entries[caller + 1] : start + Self.pageBytes
            for target in self.targets(ofCallsIn: start..<min(end, start + Self.functionBytesMax)) {
                let index = Self.lastIndex(atOrBefore: target, in: entries)
                if entries[index] == target { found.insert(index) }
            }
        }
        return found.sorted().map { all[$0] }
    }

    /// 0 for an address before the first.
    private static func lastIndex(atOrBefore address: Int, in entries: [Int]) -> Int {
        var (low, high) = (0, entries.count)
        while high - low > 1 {
            let middle = (low + high) / 2
            if entries[middle] <= address { low = middle } else { high = middle }
        }
        return low
    }

    /// Where these bytes lead if each 0xE8 and 0xE9 in them is a relative call or jump.
    private func targets(ofCallsIn code: Range<Int>) -> [Int] {
        let length = 5
        guard code.count >= length, let data = try? self.read(code) else { return [] }
        return data.withUnsafeBytes { bytes in
            (0...bytes.count - length).filter { bytes[$0] | 1 == 0xE9 }.map {
                let distance = bytes.loadUnaligned(fromByteOffset: $0 + 1, as: Int32.self)
                return code.lowerBound + $0 + length + Int(distance)
            }
        }
    }

    /// The values in its anonymous memory that lie in a range, by their places.
    private func words(in range: Range<Int>) throws -> [Int: Int] {
        var (words, budget) = ([Int: Int](), Self.searchedBytesMax)
        // The stacks of threads are shorter than heaps, of which only Go's hold stacks.
        for pages in try self.residentMemory().sorted(by: { $0.count < $1.count })
        where budget > 0 {
            budget -= pages.count
            // The process may have unmapped them meanwhile.
            guard let data = try? self.read(pages) else { continue }
            data.withUnsafeBytes { bytes in
                for offset in stride(from: 0, to: bytes.count, by: 8) {
                    let word = bytes.loadUnaligned(fromByteOffset: offset, as: Int.self)
                    if range.contains(word) { words[pages.lowerBound + offset] = word }
                }
            }
        }
        return words
    }

    /// The runs of writable, anonymous pages that are in memory.
    ///
    /// To read others would make them resident.
    private func residentMemory() throws -> [Range<Int>] {
        try Files.readText(self.path("maps")).split(separator: "\n").flatMap { line in
            // The fields are the addresses, the permissions, the offset, the device and the inode.
            let fields = line.split(separator: " ")
            let ends = fields[0].split(separator: "-").compactMap { Int($0, radix: 16) }
            guard ends.count == 2, fields[1] == "rw-p", fields[4] == "0" else {
                return [Range<Int>]()
            }
            return try self.residentRuns(in: (ends[0]..<ends[1]).suffix(Self.searchedBytesMax))
        }
    }

    /// The file `pagemap` has eight bytes for each page, whose highest bit says that it is present.
    private func residentRuns(in mapping: Range<Int>) throws -> [Range<Int>] {
        let pages = mapping.lowerBound / Self.pageBytes..<mapping.upperBound / Self.pageBytes
        let map = try self.read(8 * pages.lowerBound..<8 * pages.upperBound, of: "pagemap")
        return pages.split { map[8 * ($0 - pages.lowerBound) + 7] < 0x80 }.map { run in
            let first = run[run.startIndex]
            return first * Self.pageBytes..<(first + run.count) * Self.pageBytes
        }
    }
}
