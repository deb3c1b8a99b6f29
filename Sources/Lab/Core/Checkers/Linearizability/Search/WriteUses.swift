/// The unanswered writes that orders have used, as lists that share their beginnings.
struct WriteUses {
    typealias List = Int32

    static let empty: List = -1

    /// The number of list entries that have been compared, as a measure of time.
    private(set) var work = 0
    private var entries: [(group: Int32, rest: List)] = []
    /// The difference between two lists in each group; all zero between comparisons.
    private var surplus: [Int]
    private var touched: [Int] = []

    init(groups: Int) { self.surplus = Array(repeating: 0, count: groups) }

    mutating func adding(_ group: Int32, to list: List) -> List {
        self.entries.append((group, list))
        return List(self.entries.count - 1)
    }

    /// Forgets the list that was made last.
    mutating func removeLast() { self.entries.removeLast() }

    /// Whether a list has at most as many writes of each group as another.
    mutating func isSubset(_ list: List, of other: List) -> Bool {
        if list == other { return true }
        var (list, other) = (list, other)
        while list != other {
            let entry = self.entries[Int(max(list, other))]
            self.touched.append(Int(entry.group))
            if list > other {
                self.surplus[Int(entry.group)] += 1
                list = entry.rest
            } else {
                self.surplus[Int(entry.group)] -= 1
                other = entry.rest
            }
        }
        self.work += self.touched.count
        var isSubset = true
        while let group = self.touched.popLast() {
            if self.surplus[group] > 0 { isSubset = false }
            self.surplus[group] = 0
        }
        return isSubset
    }
}
