import Histories

/// A set of times on the run's clock, as sorted and disjoint closed intervals.
struct IntervalSet {
    struct Interval {
        var start: Int64
        var end: Int64
        /// The operation that makes it so.
        var opener: OperationID
        /// The one that ends it; nil when none does.
        var closer: OperationID?
    }

    private(set) var all: [Interval] = []

    /// The union of intervals in any order.
    init(_ intervals: [Interval] = []) {
        for next in intervals.sorted(by: { $0.start < $1.start }) where next.start <= next.end {
            guard let last = self.all.last, next.start <= last.end else {
                self.all.append(next)
                continue
            }
            guard next.end > last.end else { continue }
            self.all[self.all.count - 1].end = next.end
            self.all[self.all.count - 1].closer = next.closer
        }
    }

    /// The times that are in both; the cost follows this one's count.
    func intersection(_ other: IntervalSet) -> IntervalSet {
        var common = IntervalSet()
        for one in self.all {
            let first = other.firstPlace(reaching: one.start)
            for two in other.all[first...].lazy.prefix(while: { $0.start <= one.end }) {
                let (later, shorter) = (
                    two.start > one.start ? two : one, two.end < one.end ? two : one
                )
                common.all.append(
                    Interval(
                        start: later.start,
                        end: shorter.end,
                        opener: later.opener,
                        closer: shorter.closer
                    )
                )
            }
        }
        return common
    }

    /// The last stretch that is over before a time, and the first that is not.
    func around(_ time: Int64) -> (before: Interval?, next: Interval?) {
        let place = self.firstPlace(reaching: time)
        return (self.all[..<place].last, self.all[place...].first)
    }

    private func firstPlace(reaching time: Int64) -> Int {
        self.all.countInFront { $0.end < time }
    }
}
