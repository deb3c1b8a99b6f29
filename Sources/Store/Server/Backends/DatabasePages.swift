import CLMDB
import Glibc
import MVCC

/// Whether LMDB can go through the file of a database without being led astray.
///
/// LMDB maps the file and believes every number in it: a page that was damaged in place ends the process
/// by a signal, hides rows, or has pages written over that are in use. So the two trees below the newest
/// root, of the rows and of what is free, are walked before. The rows have checksums (`RowFormat`).
///
/// Layouts are those of LMDB 0.9, whose numbers begin with their lowest byte:
///
///     page   0 its number  8  10 kind  12 end of the nodes' places  14 where the nodes begin  16 places
///     node   0 bytes of the value  4 flags  6 bytes of the key  8 the key, then the value
///            in a branch the first six bytes are the number of a page
///     root   page 0 or 1: 16 mark  20 version  32 bytes of the map  40 free pages  88 rows
///            136 the last page given out  144 the transaction
final class DatabasePages {
    enum Fault: Error {
        /// A page that is needed lies behind the end of the file.
        case lostEnd
        case damaged(page: UInt64)
        case unreadable(Int32)

        var description: String {
            switch self {
            case .lostEnd: "the file is truncated"
            case .damaged(let page): "page \(page) of the file is damaged"
            case .unreadable(let code): "reading the file: \(String(cString: strerror(code)))"
            }
        }
    }

    private struct Tree {
        let root: UInt64
        let height: Int
        let counts: Counts
        /// Whether its keys are numbers of eight bytes: it names the free pages.
        let isOfNumbers: Bool
    }

    /// What a root says of its tree, and what a walk finds.
    private struct Counts: Equatable {
        var branches: UInt64 = 0
        var leaves: UInt64 = 0
        var largePages: UInt64 = 0
        var rows: UInt64 = 0
    }

    private enum Kind {
        static let branch: UInt16 = 0x01
        static let leaf: UInt16 = 0x02
        static let large: UInt16 = 0x04
        static let root: UInt16 = 0x08
        /// The bits that a page may not have beside its own.
        ///
        /// LMDB would not write back a page that has
        /// one of its in-memory flags.
        static let all = UInt16.max
    }

    /// The root of an empty tree.
    private static let noPage = UInt64.max
    /// LMDB climbs no higher trees.
    private static let heightMax = 32
    static let headBytes = 16
    private static let nodeBytes = 8

    private let descriptor: Int32
    private let pageBytes: Int
    /// How many whole pages the file has.
    private let filePages: UInt64
    /// The newest root, and the page behind the last one that it knows.
    private let newest: UInt64
    private let endPage: UInt64
    private let transaction: UInt64
    private let trees: [Tree]
    /// Whether the pages of the value log stay unread; `canFree` checks their heads when they matter.
    private let skipsLargeRows: Bool

    /// The page that is being looked at.
    private let page: UnsafeMutableRawBufferPointer
    /// A bit for each page of the file that was come to, or is free.
    private var taken: [UInt64] = []
    /// The free pages behind the end of the file.
    private var unwritten: Set<UInt64> = []
    private var counts = Counts()
    /// The last key of the leaf before, and what the next leaf's keys may not lie below.
    private var last: [UInt8]?
    private var floor: [UInt8]?

    /// Reads the two roots; the newer one counts.
    init(_ descriptor: Int32, skipsLargeRows: Bool) throws(Fault) {
        var status = stat()
        guard fstat(descriptor, &status) == 0 else { throw .unreadable(errno) }
        var roots: [[UInt64]] = []
        var pageBytes = 0
        for number in 0...1 {
            let root = try Self.words(19, of: descriptor, at: number * pageBytes)
            if number == 0 { pageBytes = Int(root[5] & 0xFFFF_FFFF) }
            guard root[1] >> 16 & UInt64(Kind.all) == UInt64(Kind.root),
                root[2] == 1 << 32 | 0xBEEF_C0DE, (512...65_536).contains(pageBytes),
                // LMDB takes the size of pages from the newer one.
                root[5] & 0xFFFF_FFFF == pageBytes
            else { throw .damaged(page: UInt64(number)) }
            roots.append(root)
        }
        let newest = roots[0][18] >= roots[1][18] ? 0 : 1
        let root = roots[newest]
        // A tree's numbers: flags and height, three counts of pages, its rows, its root.
        let trees = [5, 11].map { place in
            Tree(
                root: root[place + 5],
                height: Int(root[place] >> 48),
                counts: Counts(
                    branches: root[place + 1],
                    leaves: root[place + 2],
                    largePages: root[place + 3],
                    rows: root[place + 4]
                ),
                isOfNumbers: place == 5
            )
        }
        guard root[5] >> 32 & 0x7E == 8, root[11] >> 32 & 0x7E == 0,
            trees.allSatisfy({ $0.height <= Self.heightMax }),
            trees.allSatisfy({ ($0.height == 0) == ($0.root == Self.noPage) }),
            // The roots take turns.
            root[18] - roots[1 - newest][18] <= 1,
            // LMDB's transactions select the root by the parity of its number.
            root[18] & 1 == UInt64(newest),
            root[17] < root[4] / UInt64(pageBytes)
        else { throw .damaged(page: UInt64(newest)) }
        self.descriptor = descriptor
        self.pageBytes = pageBytes
        self.filePages = UInt64(Int(status.st_size) / pageBytes)
        self.newest = UInt64(newest)
        self.endPage = root[17] + 1
        self.transaction = root[18]
        self.trees = trees
        self.skipsLargeRows = skipsLargeRows
        self.page = .allocate(byteCount: pageBytes, alignment: 8)
    }

    deinit { self.page.deallocate() }

    /// Whether the file ends before the last page given out.
    ///
    /// It may be whole all the same: pages that a commit gave back were never written.
    var isShort: Bool { self.filePages < self.endPage }

    /// Goes through every page that a reader or a writer can be led to.
    func check() throws(Fault) {
        self.taken = [UInt64](repeating: 0, count: Int(self.filePages / 64 + 1))
        for tree in self.trees {
            (self.counts, self.last, self.floor) = (Counts(), nil, nil)
            if tree.root != Self.noPage { try self.walk(tree.root, height: tree.height, tree) }
            guard self.counts == tree.counts else { throw .damaged(page: self.newest) }
        }
        // The last page gives the size that counts against the quota. Every page up to it is one of the two
        // roots, in a tree or free; the file's length proves nothing, since a commit can have extended it.
        let found = self.taken.reduce(2 + self.unwritten.count) { $0 + $1.nonzeroBitCount }
        guard self.endPage == found else {
            throw .damaged(page: self.newest)
        }
    }

    private func walk(_ number: UInt64, height: Int, _ tree: Tree) throws(Fault) {
        try self.take(number, 1)
        try Self.read(self.descriptor, at: Int(number) * self.pageBytes, into: self.page)
        let kind = self.page.number(10, as: UInt16.self) & Kind.all
        let end = Int(self.page.number(12, as: UInt16.self))
        let start = Int(self.page.number(14, as: UInt16.self))
        guard height > 0, kind == (height > 1 ? Kind.branch : Kind.leaf),
            self.page.number(0, as: UInt64.self) == number,
            end > Self.headBytes, end % 2 == 0, end <= start, start <= self.pageBytes
        else { throw .damaged(page: number) }
        let places = stride(from: Self.headBytes, to: end, by: 2)
        guard height > 1 else { return try self.checkLeaf(number, places, start, tree) }
        self.counts.branches += 1
        var children: [(page: UInt64, floor: [UInt8])] = []
        var used = 0
        for place in places {
            let (node, key) = try self.node(at: place, from: start, number)
            used += (Self.nodeBytes + key.count + 1) & ~1
            let child = self.page.number(node, as: UInt64.self) & 0xFFFF_FFFF_FFFF
            children.append((child, Array(key)))
        }
        guard used == self.pageBytes - start else { throw .damaged(page: number) }
        self.prefetch(children.map(\.page))
        for (place, child) in children.enumerated() {
            // Whatever stands before the second is in the first, whose key says nothing.
            if place > 0 {
                guard let last = self.last, Self.isAscending(last, child.floor, tree) else {
                    throw .damaged(page: number)
                }
                self.floor = child.floor
            }
            try self.walk(child.page, height: height - 1, tree)
        }
    }

    /// Has the disk read these pages together, instead of one after the other.
    private func prefetch(_ pages: [UInt64]) {
        var rest = pages.filter { $0 < self.filePages }.map { Int($0) }.sorted()[...]
        while let first = rest.popFirst() {
            var end = first + 1
            while rest.first == end { end = rest.removeFirst() + 1 }
            let (offset, count) = (first * self.pageBytes, (end - first) * self.pageBytes)
            posix_fadvise(self.descriptor, offset, count, POSIX_FADV_WILLNEED)
        }
    }

    private func checkLeaf(
        _ number: UInt64,
        _ places: StrideTo<Int>,
        _ start: Int,
        _ tree: Tree
    ) throws(Fault) {
        self.counts.leaves += 1
        var used = 0
        var largeValues: [(first: UInt64, length: Int)] = []
        var before: UnsafeRawBufferPointer?
        for place in places {
            let (node, key) = try self.node(at: place, from: start, number)
            let length = Int(self.page.number(node, as: UInt32.self))
            let flags = self.page.number(node + 4, as: UInt16.self)
            let value = node + Self.nodeBytes + key.count
            let bytes = flags == 0 ? length : 8
            guard flags <= 1, value + bytes <= self.pageBytes,
                // Pages are listed under the transaction that freed them.
                !tree.isOfNumbers
                    || key.count == 8 && key.number(0, as: UInt64.self) <= self.transaction
            else { throw .damaged(page: number) }
            if let before {
                guard Self.isAscending(before, key, tree) else { throw .damaged(page: number) }
            } else {
                try self.checkBegin(Array(key), number, tree)
            }
            before = key
            used += (Self.nodeBytes + key.count + bytes + 1) & ~1
            self.counts.rows += 1
            if flags == 1 {
                let first = self.page.number(value, as: UInt64.self)
                if self.skipsLargeRows, !tree.isOfNumbers, key.first == RowKey.valueLogMark {
                    let count = Self.pages(for: length, self.pageBytes)
                    try self.take(first, count)
                    self.counts.largePages += count
                    continue
                }
                largeValues.append((first, length))
            } else if tree.isOfNumbers {
                let words = stride(from: value, to: value + length - 7, by: 8).map {
                    self.page.number($0, as: UInt64.self)
                }
                try self.takeFree(words, number)
            }
        }
        guard used == self.pageBytes - start else { throw .damaged(page: number) }
        self.last = before.map { Array($0) }
        self.prefetch(largeValues.map(\.first))
        for (first, length) in largeValues {
            let words = try self.takeLarge(first, length, isList: tree.isOfNumbers)
            if tree.isOfNumbers { try self.takeFree(words, number) }
        }
    }

    /// A leaf begins behind the one before, and not below what the branches say.
    private func checkBegin(_ key: [UInt8], _ number: UInt64, _ tree: Tree) throws(Fault) {
        if let last = self.last, !Self.isAscending(last, key, tree) {
            throw .damaged(page: number)
        }
        if let floor = self.floor, Self.isAscending(key, floor, tree) {
            throw .damaged(page: number)
        }
        self.floor = nil
    }

    /// Where the node of a place begins, and its key.
    private func node(
        at place: Int,
        from start: Int,
        _ number: UInt64
    ) throws(Fault) -> (Int, UnsafeRawBufferPointer) {
        let node = Int(self.page.number(place, as: UInt16.self))
        let key = node + Self.nodeBytes
        guard node >= start, key <= self.pageBytes else { throw .damaged(page: number) }
        let end = key + Int(self.page.number(node + 6, as: UInt16.self))
        guard end <= self.pageBytes else { throw .damaged(page: number) }
        return (node, UnsafeRawBufferPointer(rebasing: self.page[key..<end]))
    }

    private static func isAscending(_ left: [UInt8], _ right: [UInt8], _ tree: Tree) -> Bool {
        left.withUnsafeBytes { left in
            right.withUnsafeBytes { Self.isAscending(left, $0, tree) }
        }
    }

    private static func isAscending(
        _ left: UnsafeRawBufferPointer,
        _ right: UnsafeRawBufferPointer,
        _ tree: Tree
    ) -> Bool {
        if tree.isOfNumbers, left.count == 8, right.count == 8 {
            return left.number(0, as: UInt64.self) < right.number(0, as: UInt64.self)
        }
        let shared = min(left.count, right.count)
        guard shared > 0, let first = left.baseAddress, let second = right.baseAddress else {
            return left.count < right.count
        }
        let order = memcmp(first, second, shared)
        return order < 0 || order == 0 && left.count < right.count
    }

    // Pages that are not walked.

    static let damagedHead = "the first page of a large record is damaged"

    /// Whether the head of a committed row's pages agrees with its leaf: LMDB frees the pages that it names.
    static func canFree(_ row: MDB_val, key: MDB_val, pageBytes: Int) -> Bool {
        guard row.isLarge(key: key) else { return true }
        let head = UnsafeRawBufferPointer(
            start: row.mv_data - Self.headBytes,
            count: Self.headBytes
        )
        return head.number(0, as: UInt64.self) == Self.firstPage(ofLargeRow: key)
            && head.number(10, as: UInt16.self) == Kind.large
            && head.number(12, as: UInt32.self) == Self.pages(for: row.mv_size, pageBytes)
    }

    /// The page number that follows the stored key of a large row.
    static func firstPage(ofLargeRow key: MDB_val) -> UInt64 {
        key.mv_data.loadUnaligned(fromByteOffset: key.mv_size, as: UInt64.self)
    }

    /// Whether the records that a mapped leaf lists fill its used space; a damaged count would hide some.
    static func isComplete(leaf page: UnsafeRawBufferPointer) -> Bool {
        let end = Int(page.number(12, as: UInt16.self))
        guard end <= page.count - 2 else { return false }
        var used = 0
        for place in stride(from: Self.headBytes, to: end, by: 2) {
            let node = Int(page.number(place, as: UInt16.self))
            guard node + Self.nodeBytes <= page.count else { return false }
            let isLarge = page.number(node + 4, as: UInt16.self) != 0
            let bytes = isLarge ? 8 : Int(page.number(node, as: UInt32.self))
            used += (Self.nodeBytes + Int(page.number(node + 6, as: UInt16.self)) + bytes + 1) & ~1
        }
        return used == page.count - Int(page.number(14, as: UInt16.self))
    }

    static func pages(for length: Int, _ pageBytes: Int) -> UInt64 {
        UInt64((Self.headBytes - 1 + length) / pageBytes + 1)
    }

    /// Takes the pages that a large value has for itself, behind a head that counts them; returns what is
    /// in them when it is a list.
    private func takeLarge(
        _ first: UInt64,
        _ length: Int,
        isList: Bool
    ) throws(Fault) -> [UInt64] {
        guard first < self.endPage else { throw .damaged(page: first) }
        guard first < self.filePages else { throw .lostEnd }
        let offset = Int(first) * self.pageBytes
        let head = try Self.words(2, of: self.descriptor, at: offset)
        let count = head[1] >> 32
        guard head[0] == first, head[1] >> 16 & UInt64(Kind.all) == UInt64(Kind.large),
            count >= Self.pages(for: length, self.pageBytes)
        else { throw .damaged(page: first) }
        try self.take(first, count)
        self.counts.largePages += count
        guard isList else { return [] }
        return try Self.words(length / 8, of: self.descriptor, at: offset + Self.headBytes)
    }

    /// Takes the free pages of a list, which begins with their count and descends.
    private func takeFree(_ list: [UInt64], _ number: UInt64) throws(Fault) {
        guard let count = list.first, count < UInt64(list.count) else {
            throw .damaged(page: number)
        }
        var before = self.endPage
        for page in list.dropFirst().prefix(Int(count)) {
            guard page < before, page > 1 else { throw .damaged(page: number) }
            before = page
            if page < self.filePages {
                try self.take(page, 1)
            } else if !self.unwritten.insert(page).inserted {
                throw .damaged(page: number)
            }
        }
    }

    /// Notes that pages are used, which nothing else may use.
    private func take(_ first: UInt64, _ count: UInt64) throws(Fault) {
        guard first > 1, first < self.endPage, count <= self.endPage - first else {
            throw .damaged(page: first)
        }
        guard first + count <= self.filePages else { throw .lostEnd }
        for page in first..<(first + count) {
            let bit = UInt64(1) << (page % 64)
            guard self.taken[Int(page / 64)] & bit == 0 else { throw .damaged(page: page) }
            self.taken[Int(page / 64)] |= bit
        }
    }

    private static func words(
        _ count: Int,
        of descriptor: Int32,
        at offset: Int
    ) throws(Fault) -> [UInt64] {
        let bytes = UnsafeMutableRawBufferPointer.allocate(byteCount: 8 * count, alignment: 8)
        defer { bytes.deallocate() }
        try Self.read(descriptor, at: offset, into: bytes)
        return (0..<count).map { bytes.number(8 * $0, as: UInt64.self) }
    }

    private static func read(
        _ descriptor: Int32,
        at offset: Int,
        into bytes: UnsafeMutableRawBufferPointer
    ) throws(Fault) {
        let count = pread(descriptor, bytes.baseAddress, bytes.count, off_t(offset))
        guard count >= 0 else { throw .unreadable(errno) }
        guard count == bytes.count else { throw .lostEnd }
    }
}
