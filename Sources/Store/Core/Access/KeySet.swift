import EtcdAPI

/// Keys, as ranges that neither overlap nor touch.
struct KeySet: Sendable {
    /// Behind the last key of a range.
    enum End: Comparable, Sendable {
        case before([UInt8])
        case open

        /// Reads a `range_end`: empty for the key alone, a zero byte for all from it on.
        init(_ key: [UInt8], _ rangeEnd: [UInt8]) {
            self = rangeEnd == [0] ? .open : .before(rangeEnd.isEmpty ? key + [0] : rangeEnd)
        }

        static func < (left: End, right: End) -> Bool {
            guard case .before(let one) = left else { return false }
            guard case .before(let other) = right else { return true }
            return one.lexicographicallyPrecedes(other)
        }
    }

    /// Ascending.
    private var ranges: [(key: [UInt8], end: End)] = []

    init(_ permissions: [Permission]) {
        // etcd's older versions stored permissions without a key, and found that they cover nothing.
        let sorted = permissions.filter { !$0.key.isEmpty }
            .sorted { $0.key.lexicographicallyPrecedes($1.key) }
        for permission in sorted {
            let end = End(permission.key, permission.rangeEnd)
            if let last = self.ranges.last, .before(permission.key) <= last.end {
                self.ranges[self.ranges.count - 1].end = max(last.end, end)
            } else if .before(permission.key) < end {
                self.ranges.append((permission.key, end))
            }
        }
    }

    /// Whether the sets together hold a key, and all behind it up to an end.
    static func cover(_ sets: [KeySet], _ key: [UInt8], _ rangeEnd: [UInt8]) -> Bool {
        let wanted = End(key, rangeEnd)
        var next = key
        while let end = sets.lazy.compactMap({ [next] in $0.end(around: next) }).max() {
            guard end < wanted, case .before(let uncovered) = end else { return true }
            next = uncovered
        }
        return false
    }

    /// The end of the range that holds a key.
    private func end(around key: [UInt8]) -> End? {
        var (low, high) = (0, self.ranges.count)
        while low < high {
            let middle = (low + high) / 2
            let isBehind = key.lexicographicallyPrecedes(self.ranges[middle].key)
            if isBehind { high = middle } else { low = middle + 1 }
        }
        guard low > 0, .before(key) < self.ranges[low - 1].end else { return nil }
        return self.ranges[low - 1].end
    }
}
