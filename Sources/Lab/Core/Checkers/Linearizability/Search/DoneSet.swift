/// The set of placed operations, as bits and as a hash that changes with each of them.
struct DoneSet {
    private(set) var words: [UInt64]
    /// The exclusive or of all members' hashes (Zobrist).
    private(set) var hash: UInt64 = 0
    /// The first word that is not full.
    private(set) var firstMixed = 0
    /// The first word from which on no operation is in the set.
    private(set) var end = 0

    init(operations: Int) {
        self.words = Array(repeating: 0, count: (operations + 63) / 64)
    }

    mutating func insert(_ operation: Int) {
        let word = self.flip(operation)
        self.end = max(self.end, word + 1)
        while self.firstMixed < self.end, self.words[self.firstMixed] == .max {
            self.firstMixed += 1
        }
    }

    mutating func remove(_ operation: Int) {
        let word = self.flip(operation)
        self.firstMixed = min(self.firstMixed, word)
        while self.end > 0, self.words[self.end - 1] == 0 { self.end -= 1 }
    }

    private mutating func flip(_ operation: Int) -> Int {
        let word = operation / 64
        self.words[word] ^= 1 << UInt64(operation % 64)
        self.hash ^= Self.mixed(UInt64(operation))
        return word
    }

    /// A number that looks random for each number (Steele, Lea and Flood's SplitMix64).
    static func mixed(_ number: UInt64) -> UInt64 {
        var bits = number &+ 0x9e37_79b9_7f4a_7c15
        bits = (bits ^ (bits >> 30)) &* 0xbf58_476d_1ce4_e5b9
        bits = (bits ^ (bits >> 27)) &* 0x94d0_49bb_1331_11eb
        return bits ^ (bits >> 31)
    }
}
