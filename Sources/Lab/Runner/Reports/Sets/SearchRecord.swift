/// What `set.json` keeps to resume a search, and to merge its shards.
package struct SearchRecord: Sendable, Codable {
    /// Every `count`-th seed of a search, from its seed number `number`, which is counted from 1.
    package struct Shard: Sendable, Codable, Equatable, CustomStringConvertible {
        package static let whole = Shard(number: 1, count: 1)
        package static let countMax = 10_000

        package let number: Int
        package let count: Int

        package init(number: Int, count: Int) {
            self.number = number
            self.count = count
        }

        package var description: String { "\(self.number)/\(self.count)" }

        package var isValid: Bool {
            (1...Self.countMax).contains(self.count) && (1...self.count).contains(self.number)
        }

        /// The place in the whole search of this shard's run, both counted from 1.
        package func place(ofRun run: Int) -> Int { (run - 1) * self.count + self.number }
    }

    /// What all shards have in common, as text by name.
    package let settings: [String: String]
    package let firstSeed: UInt64
    package let shard: Shard
    /// The time spent on runs in all attempts, in nanoseconds.
    package var elapsed: Int64 = 0

    package init(settings: [String: String], firstSeed: UInt64, shard: Shard) {
        self.settings = settings
        self.firstSeed = firstSeed
        self.shard = shard
    }

    /// The first setting in which another search differs, with both values; nil for the same search.
    package func difference(from other: SearchRecord) -> String? {
        let (own, others) = (self.identity, other.identity)
        let name = Set(own.keys).union(others.keys).sorted().first { own[$0] != others[$0] }
        return name.map { "\($0): \(own[$0] ?? "none") instead of \(others[$0] ?? "none")" }
    }

    private var identity: [String: String] {
        self.settings.merging(["first seed": "\(self.firstSeed)", "shards": "\(self.shard.count)"])
        { $1 }
    }

    var isValid: Bool {
        self.shard.isValid && (0..<Int64.max / 2).contains(self.elapsed)
            && self.firstSeed < .max / 2
    }
}
