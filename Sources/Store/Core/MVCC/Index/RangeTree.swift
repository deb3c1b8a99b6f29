import StoreBasics

/// A set of key ranges that finds those that contain a key: an AVL interval tree.
///
/// A range keeps its number until it is removed. Numbers are dense and are reused.
struct RangeTree: Sendable {
    private struct Node: Sendable {
        var key: [UInt8]
        /// Nil for a range without an upper bound.
        var end: [UInt8]?
        var left = RangeTree.none
        var right = RangeTree.none
        var height = 1
        /// The node with the greatest end in this subtree.
        var last: Int
    }

    private static let none = -1

    private var nodes: [Node] = []
    private var free: [Int] = []
    private var root = Self.none

    /// An upper bound of the ranges that a search visits per match.
    var height: Int { self.height(self.root) }

    /// Adds a range unless it is present, and returns its number.
    @discardableResult
    mutating func insert(_ key: [UInt8], _ end: [UInt8]?) -> Int {
        var number = Self.none
        self.root = self.insert(key, end, below: self.root, &number)
        return number
    }

    mutating func remove(_ number: Int) {
        self.root = self.remove(number, below: self.root)
        self.nodes[number] = Node(key: [], last: number)
        self.free.append(number)
    }

    /// Calls `body` with the number of each range that contains the key, in ascending order of ranges.
    func forEach(containing key: Span<UInt8>, _ body: (Int) -> Void) {
        self.search(key, below: self.root, body)
    }

    func contains(_ key: Span<UInt8>) -> Bool {
        var place = self.root
        while place != Self.none {
            let left = self.nodes[place].left
            if !self.starts(place, atOrBefore: key) {
                place = left
                continue
            }
            // Every range of the left subtree starts early enough, too.
            if self.ends(place, after: key) { return true }
            if left != Self.none, self.ends(self.nodes[left].last, after: key) { return true }
            place = self.nodes[place].right
        }
        return false
    }

    private func search(_ key: Span<UInt8>, below place: Int, _ body: (Int) -> Void) {
        guard place != Self.none, self.ends(self.nodes[place].last, after: key) else { return }
        self.search(key, below: self.nodes[place].left, body)
        guard self.starts(place, atOrBefore: key) else { return }
        if self.ends(place, after: key) { body(place) }
        self.search(key, below: self.nodes[place].right, body)
    }

    private func starts(_ place: Int, atOrBefore key: Span<UInt8>) -> Bool {
        let start = self.nodes[place].key
        return ByteOrder.compare(start.span, key) <= 0
    }

    private func ends(_ place: Int, after key: Span<UInt8>) -> Bool {
        guard let end = self.nodes[place].end else { return true }
        return ByteOrder.compare(key, end.span) < 0
    }

    /// Orders ranges by their start, and then by their end.
    private func compare(_ key: [UInt8], _ end: [UInt8]?, with place: Int) -> Int {
        let start = self.nodes[place].key
        let order = ByteOrder.compare(key.span, start.span)
        return order != 0 ? order : Self.compare(end, self.nodes[place].end)
    }

    private static func compare(_ end: [UInt8]?, _ other: [UInt8]?) -> Int {
        guard let end, let other else { return (end == nil ? 1 : 0) - (other == nil ? 1 : 0) }
        return ByteOrder.compare(end.span, other.span)
    }
}

/// Changes of a subtree; each returns the subtree's new root.
extension RangeTree {
    private mutating func insert(
        _ key: [UInt8],
        _ end: [UInt8]?,
        below place: Int,
        _ number: inout Int
    ) -> Int {
        guard place != Self.none else {
            number = self.free.popLast() ?? self.nodes.count
            let node = Node(key: key, end: end, last: number)
            if number < self.nodes.count {
                self.nodes[number] = node
            } else {
                self.nodes.append(node)
            }
            return number
        }
        let order = self.compare(key, end, with: place)
        if order < 0 {
            self.nodes[place].left = self.insert(key, end, below: self.nodes[place].left, &number)
        } else if order > 0 {
            self.nodes[place].right = self.insert(key, end, below: self.nodes[place].right, &number)
        } else {
            number = place
        }
        return self.balance(place)
    }

    private mutating func remove(_ number: Int, below place: Int) -> Int {
        let (left, right) = (self.nodes[place].left, self.nodes[place].right)
        guard place == number else {
            if self.compare(self.nodes[number].key, self.nodes[number].end, with: place) < 0 {
                self.nodes[place].left = self.remove(number, below: left)
            } else {
                self.nodes[place].right = self.remove(number, below: right)
            }
            return self.balance(place)
        }
        guard right != Self.none else { return left }
        var successor = right
        while self.nodes[successor].left != Self.none { successor = self.nodes[successor].left }
        self.nodes[successor].right = self.remove(successor, below: right)
        self.nodes[successor].left = left
        return self.balance(successor)
    }

    private mutating func balance(_ place: Int) -> Int {
        let (left, right) = (self.nodes[place].left, self.nodes[place].right)
        if self.tilt(place) > 1 {
            if self.tilt(left) < 0 { self.nodes[place].left = self.rotateLeft(left) }
            return self.rotateRight(place)
        }
        if self.tilt(place) < -1 {
            if self.tilt(right) > 0 { self.nodes[place].right = self.rotateRight(right) }
            return self.rotateLeft(place)
        }
        return self.update(place)
    }

    private mutating func rotateLeft(_ place: Int) -> Int {
        let raised = self.nodes[place].right
        self.nodes[place].right = self.nodes[raised].left
        self.nodes[raised].left = self.update(place)
        return self.update(raised)
    }

    private mutating func rotateRight(_ place: Int) -> Int {
        let raised = self.nodes[place].left
        self.nodes[place].left = self.nodes[raised].right
        self.nodes[raised].right = self.update(place)
        return self.update(raised)
    }

    private mutating func update(_ place: Int) -> Int {
        let (left, right) = (self.nodes[place].left, self.nodes[place].right)
        self.nodes[place].height = 1 + max(self.height(left), self.height(right))
        self.nodes[place].last = self.later(
            self.later(place, orLastBelow: left),
            orLastBelow: right
        )
        return place
    }

    private func later(_ number: Int, orLastBelow place: Int) -> Int {
        guard place != Self.none else { return number }
        let last = self.nodes[place].last
        return Self.compare(self.nodes[last].end, self.nodes[number].end) > 0 ? last : number
    }

    private func height(_ place: Int) -> Int { place == Self.none ? 0 : self.nodes[place].height }

    private func tilt(_ place: Int) -> Int {
        self.height(self.nodes[place].left) - self.height(self.nodes[place].right)
    }
}
