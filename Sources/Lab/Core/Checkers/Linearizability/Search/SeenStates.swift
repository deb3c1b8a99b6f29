/// The states that a search has seen: which operations were done, and the value they left.
///
/// A state takes a few words, one behind the other in one array: its value, the first word of the set
/// that is not full, and the set's words from there to the last one in use. Equal words are equal
/// states; the hash only says where to look.
struct SeenStates {
    var done: DoneSet

    private var words: [UInt64] = []
    /// Where each state's words begin; one more for where the next one's will.
    private var starts: [Int] = [0]
    private var hashes: [UInt64] = []
    /// The states' numbers from 1, at the place that their hash says or behind it; 0 where there is none.
    private var table: [UInt32] = Array(repeating: 0, count: 64)

    init(operations: Int) {
        self.done = DoneSet(operations: operations)
    }

    /// The number of the state with the operations that are done now and a value; a new one gets the next.
    mutating func number(value: Int32) -> Int {
        let hash = self.done.hash ^ DoneSet.mixed(~UInt64(UInt32(bitPattern: value)))
        let start = self.words.count
        self.append(value)
        var place = Int(truncatingIfNeeded: hash) & (self.table.count - 1)
        while case let number = Int(self.table[place]), number > 0 {
            if self.hashes[number - 1] == hash, self.isLast(from: start, equalTo: number - 1) {
                self.words.removeSubrange(start...)
                return number - 1
            }
            place = (place + 1) & (self.table.count - 1)
        }
        self.hashes.append(hash)
        self.starts.append(self.words.count)
        self.table[place] = UInt32(self.hashes.count)
        if self.hashes.count * 2 > self.table.count { self.grow() }
        return self.hashes.count - 1
    }

    private mutating func append(_ value: Int32) {
        let first = self.done.firstMixed
        self.words.append(UInt64(first) << 32 | UInt64(UInt32(bitPattern: value)))
        for word in first..<max(first, self.done.end) { self.words.append(self.done.words[word]) }
    }

    private func isLast(from start: Int, equalTo state: Int) -> Bool {
        let other = self.starts[state]
        let length = self.words.count - start
        guard self.starts[state + 1] - other == length else { return false }
        for word in 0..<length where self.words[start + word] != self.words[other + word] {
            return false
        }
        return true
    }

    private mutating func grow() {
        self.table = Array(repeating: 0, count: self.table.count * 2)
        for (state, hash) in self.hashes.enumerated() {
            var place = Int(truncatingIfNeeded: hash) & (self.table.count - 1)
            while self.table[place] > 0 { place = (place + 1) & (self.table.count - 1) }
            self.table[place] = UInt32(state + 1)
        }
    }
}
