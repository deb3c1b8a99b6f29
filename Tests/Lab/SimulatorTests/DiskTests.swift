import Basics
import Simulator
import Storage
import Testing

/// What a disk must say, in the plainest way: every file twice, as it is seen and as it is durable.
private struct WholeCopies {
    private struct File {
        var seen: [UInt8] = []
        var durable: [UInt8] = []
        /// Which bytes a failed sync gave up: they are seen, and no later sync writes them.
        var given: Set<Int> = []

        func durableByte(_ position: Int) -> UInt8? {
            position < self.durable.count ? self.durable[position] : nil
        }
    }

    private var files: [File] = []
    private var names: [StoredFile: Int] = [:]
    private var durableNames: [StoredFile: Int] = [:]

    var seen: [StoredFile: [UInt8]] { self.names.mapValues { self.files[$0].seen } }
    var atWorst: [StoredFile: [UInt8]] { self.durableNames.mapValues { self.files[$0].durable } }

    mutating func perform(_ step: DiskStep) {
        switch step {
        case .prepare(let file, let size):
            self.perform(.truncate(file, size: 0))
            self.perform(.zero(file, lower: 0, upper: size))
        case .zero(let file, let lower, let upper):
            self.perform(
                .write(file, offset: lower, bytes: Array(repeating: 0, count: upper - lower))
            )
        case .write(let file, let offset, let bytes):
            self.change(file) {
                $0.seen += repeatElement(0, count: max(0, offset + bytes.count - $0.seen.count))
                $0.seen.replaceSubrange(offset..<(offset + bytes.count), with: bytes)
                if !$0.given.isEmpty { $0.given.subtract(offset..<(offset + bytes.count)) }
            }
        case .truncate(let file, let size):
            self.change(file) { $0.seen = Array($0.seen.prefix(size)) }
        case .sync(let file):
            self.change(file) { file in
                var durable = file.seen
                for position in file.given where position < durable.count {
                    durable[position] = file.durableByte(position) ?? 0
                }
                file.durable = durable
            }
        case .rename(let file, let target):
            self.names[target] = self.names.removeValue(forKey: file)
        case .remove(let file): self.names[file] = nil
        case .syncDirectory(let directory):
            for file in Set(self.names.keys).union(self.durableNames.keys)
            where file.directory == directory {
                self.durableNames[file] = self.names[file]
            }
        }
    }

    mutating func failSync(_ file: StoredFile) {
        self.change(file) { file in
            let changed = file.seen.indices.filter { file.durableByte($0) != file.seen[$0] }
            file.given.formUnion(changed)
        }
    }

    private mutating func change(_ file: StoredFile, _ change: (inout File) -> Void) {
        let id = self.names[file] ?? self.files.count
        if id == self.files.count { self.files.append(File()) }
        self.names[file] = id
        change(&self.files[id])
    }
}

/// The simulator's disk keeps patches, and must say the same as whole copies.
@Suite struct DiskTests {
    private static let files: [StoredFile] = [
        .segment(sequence: 0, index: 0), .segment(sequence: 1, index: 7), .spare(0),
        .receivedDatabase(index: 3),
    ]

    private func step(_ random: inout SeededRandom) -> DiskStep {
        let file = Self.files[random.below(Self.files.count)]
        let offset = random.below(3000)
        switch random.below(9) {
        case 0: return .prepare(file, size: 512 * (1 + random.below(8)))
        case 1, 2, 3:
            let byte = UInt8(truncatingIfNeeded: random.next())
            return .write(
                file,
                offset: offset,
                bytes: [UInt8](repeating: byte, count: 1 + random.below(1200))
            )
        case 4: return .zero(file, lower: offset, upper: offset + random.below(900))
        case 5: return .truncate(file, size: offset)
        case 6: return .syncDirectory(file.directory)
        case 7: return .sync(file)
        default: return random.chance(0.2) ? .remove(file) : .sync(file)
        }
    }

    @Test(arguments: 1...12) func `what is seen and what is durable equal whole copies`(
        seed: UInt64
    ) throws {
        var random = SeededRandom(seed: seed)
        var disk = SimulatedDisk()
        var model = WholeCopies()
        for _ in 0..<80 {
            let step = self.step(&random)
            try disk.perform(step)
            model.perform(step)
            try self.compare(disk, model.seen)
            try self.compare(disk.atWorst, model.atWorst)
        }
    }

    /// After a failed sync a process ends, and its next life only writes and syncs what is in doubt.
    @Test(arguments: 1...10) func `a sync that failed gave up what it did not write`(
        seed: UInt64
    ) throws {
        var random = SeededRandom(seed: seed)
        var disk = SimulatedDisk()
        var model = WholeCopies()
        let file = Self.files[0]
        for number in 0..<40 {
            let step: DiskStep =
                switch random.below(3) {
                case 0 where number > 0: .sync(file)
                case 0: .prepare(file, size: 4096)
                default:
                    .write(
                        file,
                        offset: random.below(3000),
                        bytes: [UInt8](repeating: UInt8(number), count: 1 + random.below(900))
                    )
                }
            if number > 0, random.chance(0.15) {
                disk.failSync(file)
                model.failSync(file)
            }
            try disk.perform(step)
            model.perform(step)
            try disk.perform(.syncDirectory(.wal))
            model.perform(.syncDirectory(.wal))
            try self.compare(disk, model.seen)
            try self.compare(disk.atWorst, model.atWorst)
        }
    }

    private func compare(_ disk: SimulatedDisk, _ model: [StoredFile: [UInt8]]) throws {
        let files = try StoredFile.Directory.allCases.flatMap { try disk.files(in: $0) }
        #expect(Set(files) == Set(model.keys))
        for file in files { #expect(try disk.contents(of: file) == model[file], "\(file)") }
    }

    @Test func `a power failure takes old or new sectors and nothing else`() throws {
        let file = Self.files[0]
        var seen: Set<[UInt8]> = []
        for seed in 0..<60 as Range<UInt64> {
            var disk = SimulatedDisk()
            try disk.perform(.write(file, offset: 0, bytes: [UInt8](repeating: 1, count: 1024)))
            try disk.perform(.sync(file))
            try disk.perform(.syncDirectory(.wal))
            try disk.perform(.write(file, offset: 0, bytes: [UInt8](repeating: 2, count: 1024)))
            var random = SeededRandom(seed: seed)
            let after = try disk.crashed(&random).contents(of: file)
            #expect(after.count == 1024)
            #expect(Set(after[..<512]).count == 1 && Set(after[512...]).count == 1)
            seen.insert([after[0], after[1023]])
        }
        #expect(seen == [[1, 1], [1, 2], [2, 1], [2, 2]])
    }
}
