import Basics

/// The random choices from which a fault is generated.
///
/// They are drawn for every kind alike, so that one kind's draws do not shift another's.
struct FaultGenerator {
    let roster: PlannedRoster
    /// The members in a drawn order.
    let members: [String]
    /// Whom a fault hits that hits one: the first of them, or the leader.
    let victim: Target
    let flip: Bool
    /// A size from 10 to 200.
    let measure: Int
    /// Whether the members are those of a system.
    let isOnService: Bool
    /// The failover time of a dense nemesis.
    let failover: Int64?
    let strobesClocks: Bool
    /// For what only one kind needs.
    var random: SeededRandom

    mutating func one<Value>(of values: [Value]) -> Value? {
        values.isEmpty ? nil : values[self.random.below(values.count)]
    }

    /// A delay in nanoseconds, which a dense nemesis draws around its failover.
    mutating func latency(usually usual: Int64) -> Int64 {
        guard let failover = self.failover else { return usual }
        return self.random.timeOnLogScale(in: failover / 16...failover * 2)
    }

    var pair: (Target, Target)? {
        self.members.count > 1 ? (.member(self.members[0]), .member(self.members[1])) : nil
    }
}

extension SeededRandom {
    /// Whole milliseconds from a range of nanoseconds, in which each doubling is equally likely.
    package mutating func timeOnLogScale(in range: ClosedRange<Int64>) -> Int64 {
        let least = max(1, range.lowerBound / 1_000_000)
        let most = max(least, range.upperBound / 1_000_000)
        let starts = Array(sequence(first: least) { 2 * $0 < most ? 2 * $0 : nil })
        let start = starts[self.below(starts.count)]
        return (start + Int64(self.below(Int(min(most, 2 * start) - start) + 1))) * 1_000_000
    }
}
