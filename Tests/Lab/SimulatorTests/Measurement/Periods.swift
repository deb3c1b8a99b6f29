/// A set of times, in nanoseconds.
///
/// The comparison has its own arithmetic, so that a mistake in the lab's cannot cancel out.
struct Periods: CustomStringConvertible {
    /// Ascending; they neither overlap nor touch.
    private(set) var all: [Range<Int64>] = []

    init(_ periods: [Range<Int64>]) {
        for period in periods.sorted(by: { $0.lowerBound < $1.lowerBound }) where !period.isEmpty {
            guard let last = self.all.last, last.upperBound >= period.lowerBound else {
                self.all.append(period)
                continue
            }
            self.all[self.all.count - 1] = last.lowerBound..<max(last.upperBound, period.upperBound)
        }
    }

    var length: Int64 { self.all.reduce(0) { $0 + $1.length } }
    var longest: Int64 { self.all.map(\.length).max() ?? 0 }
    var description: String { "[\(self.all.map(\.text).joined(separator: ", "))]" }

    func within(_ time: Range<Int64>) -> Periods {
        Periods(self.all.filter(time.overlaps).map { $0.clamped(to: time) })
    }

    func within(_ other: Periods) -> Periods { Periods(other.all.flatMap { self.within($0).all }) }

    /// The moments with at least so much of their period before and after them.
    func trimmed(start: Int64, end: Int64) -> Periods {
        let long = self.all.filter { $0.length > start + end }
        return Periods(long.map { ($0.lowerBound + start)..<($0.upperBound - end) })
    }

    func contains(_ time: Int64) -> Bool { self.all.contains { $0.contains(time) } }

    func without(_ other: Periods) -> Periods {
        let starts = [Int64.min] + other.all.map(\.upperBound)
        let ends = other.all.map(\.lowerBound) + [.max]
        return self.within(Periods(zip(starts, ends).map { $0..<$1 }))
    }
}

extension Range<Int64> {
    var length: Int64 { self.upperBound - self.lowerBound }
    var text: String { "\(self.lowerBound / 1_000_000)–\(self.upperBound.milliseconds)" }

    func widened(by margin: Int64) -> Range<Int64> {
        (self.lowerBound - margin)..<(self.upperBound + margin)
    }
}

extension Int64 {
    var milliseconds: String { "\(self / 1_000_000) ms" }
}
