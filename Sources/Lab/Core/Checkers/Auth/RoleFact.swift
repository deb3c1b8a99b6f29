import Histories

/// Something about a role that changes make true and false: that it exists, that a user has it, that it
/// may read or write some keys.
struct RoleFact {
    /// A change that was made or may have been; `ret` is the maximum while nobody knows.
    struct Change {
        var id: OperationID
        var call: Int64
        var ret: Int64
    }

    var makers: [Change] = []
    var breakers: [Change] = []

    /// When it may have been true: from the call of a maker until a breaker has returned that surely
    /// came after it.
    var possible: IntervalSet {
        let first = Self.least(\.ret, of: self.breakers, whose: \.call)
        return IntervalSet(
            self.makers.map { maker in
                let breaker = maker.ret == .max ? nil : first(maker.ret + 1)
                return .init(
                    start: maker.call,
                    end: breaker?.ret ?? .max,
                    opener: maker.id,
                    closer: breaker?.id
                )
            }
        )
    }

    /// When it surely was true: from the return of a maker until a breaker is called that may have come
    /// after it.
    var certain: IntervalSet {
        let first = Self.least(\.call, of: self.breakers, whose: \.ret)
        return IntervalSet(
            self.makers.filter { $0.ret < .max }.map { maker in
                let breaker = first(maker.call)
                return .init(
                    start: maker.ret + 1,
                    end: breaker.map { $0.call - 1 } ?? .max,
                    opener: maker.id,
                    closer: breaker?.id
                )
            }
        )
    }

    /// Finds, for any time, the change with the least `measure` among those whose `bound` is not before it.
    private static func least(
        _ measure: (Change) -> Int64,
        of changes: [Change],
        whose bound: @escaping (Change) -> Int64
    ) -> (Int64) -> Change? {
        let sorted = changes.sorted { bound($0) < bound($1) }
        var best = sorted
        for place in best.indices.dropLast().reversed()
        where measure(best[place + 1]) < measure(best[place]) {
            best[place] = best[place + 1]
        }
        return { time in best[sorted.countInFront { bound($0) < time }...].first }
    }
}
