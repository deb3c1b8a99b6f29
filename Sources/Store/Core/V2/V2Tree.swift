import HeapModule

/// Nodes by their paths, and when they expire.
///
/// It is flat, and nothing walks it by recursion: a key of etcd's may be thousands of names deep.
struct V2Tree: Sendable {
    private struct Expiry: Comparable {
        let moment: Int64
        let path: V2Path

        static func < (left: Expiry, right: Expiry) -> Bool {
            (left.moment, left.path) < (right.moment, right.path)
        }
    }

    private(set) var nodes: [V2Path: V2Node] = [:]
    /// Only of directories that have some.
    private var children: [V2Path: Set<V2Path>] = [:]
    /// Also some that do not hold any more, but never as the first.
    private var expiries = Heap<Expiry>()
    private var expiringCount = 0
    /// Its approximate size in a snapshot's text.
    private(set) var bytes = 0

    subscript(path: V2Path) -> V2Node? { self.nodes[path] }

    func childCount(of path: V2Path) -> Int { self.children[path]?.count ?? 0 }

    /// Ascending.
    func children(of path: V2Path) -> [V2Path] { self.children[path]?.sorted() ?? [] }

    var nextExpiry: (moment: Int64, path: V2Path)? {
        self.expiries.min.map { ($0.moment, $0.path) }
    }

    /// Adds or replaces a node.
    mutating func put(_ path: V2Path, _ node: V2Node) {
        if let old = self.nodes.updateValue(node, forKey: path) {
            self.discount(path, old)
        } else if let parent = path.parent {
            self.children[parent, default: []].insert(path)
        }
        self.bytes += V2Node.bytes(path, node.value)
        if let moment = node.expiry {
            self.expiringCount += 1
            self.expiries.insert(Expiry(moment: moment, path: path))
        }
        self.tidyExpiries()
    }

    /// Removes a node and all below it; returns their paths, in no order that may show.
    mutating func remove(_ path: V2Path) -> [V2Path] {
        if let parent = path.parent {
            self.children[parent]?.remove(path)
            if self.childCount(of: parent) == 0 { self.children[parent] = nil }
        }
        var (removed, place) = ([path], 0)
        while place < removed.count {
            let next = removed[place]
            place += 1
            removed += self.children.removeValue(forKey: next) ?? []
            if let old = self.nodes.removeValue(forKey: next) { self.discount(next, old) }
        }
        self.tidyExpiries()
        return removed
    }

    private mutating func discount(_ path: V2Path, _ node: V2Node) {
        self.bytes -= V2Node.bytes(path, node.value)
        if node.expiry != nil { self.expiringCount -= 1 }
    }

    private mutating func tidyExpiries() {
        // A key that is refreshed again and again leaves one behind each time.
        if self.expiries.count > 2 * self.expiringCount + 64 {
            var (old, last) = (self.expiries, Expiry?.none)
            self.expiries = Heap()
            while let next = old.popMin() {
                if self.holds(next), next != last { self.expiries.insert(next) }
                last = next
            }
        }
        while let first = self.expiries.min, !self.holds(first) { self.expiries.removeMin() }
    }

    private func holds(_ expiry: Expiry) -> Bool {
        self.nodes[expiry.path]?.expiry == expiry.moment
    }
}
