/// The positions of the steps that a request runs, in `History.steps`.
///
/// They are contiguous unless transactions are nested, so the search allocates only for those.
struct Branch: RandomAccessCollection, Sendable {
    let startIndex: Int
    let endIndex: Int
    private let positions: [Int]?

    init(_ range: Range<Int>) {
        (self.startIndex, self.endIndex, self.positions) = (range.lowerBound, range.upperBound, nil)
    }

    init(positions: [Int]) {
        (self.startIndex, self.endIndex, self.positions) = (0, positions.count, positions)
    }

    subscript(index: Int) -> Int { self.positions?[index] ?? index }
}
