/// The answered operations that an order has yet to place, as a linked list in order of their calls.
struct UnplacedOperations {
    /// The operations that may come next, in order of their returns, as of `findCandidates()`.
    private(set) var candidates: [Int] = []

    private let entries: [NumberedRegister.Entry]
    /// The list is a ring, whose head has the number after the last operation.
    private var next: [Int]
    private var previous: [Int]

    init(_ entries: [NumberedRegister.Entry]) {
        self.entries = entries
        self.next = entries.indices.map { $0 + 1 } + [0]
        self.previous = [entries.count] + Array(entries.indices)
    }

    mutating func remove(_ operation: Int) {
        self.next[self.previous[operation]] = self.next[operation]
        self.previous[self.next[operation]] = self.previous[operation]
    }

    /// Operations must come back in the reverse order of their removal.
    mutating func restore(_ operation: Int) {
        self.next[self.previous[operation]] = operation
        self.previous[self.next[operation]] = operation
    }

    /// Intervals are closed, so an operation that is called when another returns may precede it.
    mutating func findCandidates() {
        self.candidates.removeAll(keepingCapacity: true)
        var deadline = Int64.max
        var operation = self.next[self.entries.count]
        while operation < self.entries.count, self.entries[operation].call <= deadline {
            let ret = self.entries[operation].ret
            var place = self.candidates.count
            self.candidates.append(operation)
            while place > 0, self.entries[self.candidates[place - 1]].ret > ret {
                self.candidates.swapAt(place - 1, place)
                place -= 1
            }
            deadline = min(deadline, ret)
            operation = self.next[operation]
        }
    }
}
