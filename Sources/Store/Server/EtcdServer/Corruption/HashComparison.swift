/// What the hashes of members say of each other: those of one revision, and of one compaction.
package struct HashComparison: Equatable {
    /// Whose hashes are not those of a majority; 0 alone when they differ and no majority agrees.
    package let corrupt: [UInt64]
    /// Whether every member took part.
    package let isComplete: Bool

    /// Compares the hashes that `members` members have told, by their ids.
    package init(_ hashes: [UInt64: UInt32], of members: Int) {
        self.isComplete = hashes.count == members
        let agreed = hashes.values.first { hash in 2 * hashes.values.count { $0 == hash } > members
        }
        guard let agreed else {
            self.corrupt = Set(hashes.values).count > 1 ? [0] : []
            return
        }
        self.corrupt = hashes.filter { $0.value != agreed }.keys.sorted()
    }
}
