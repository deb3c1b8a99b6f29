import Histories

/// Finds contradictions in a register whose writes have unique values, in O(n log n).
///
/// Such a value is in the register for one unbroken time. That time has begun when the first operation
/// on the value returns, and lasts until the last one is called. Two values contradict each other if each
/// has to come before the other. Without compare-and-set, a register is linearizable if there is no such
/// pair (Gibbons and Korach, "Testing shared memories", 1997).
struct ValueLifetimes {
    enum Contradiction {
        /// The operation found a value before any write of it was called.
        case unwritten(ValueOperation, Symbol?)
        /// `older` was replaced by `newer`, and was there again afterwards.
        case returned(older: Lifetime, newer: Lifetime)
        /// A compare-and-set did not find a value that was there before and after it.
        case missed(ValueOperation, Lifetime)

        /// The operations that show it, of which the first is the likeliest to be wrong.
        var operations: [ValueOperation] {
            switch self {
            case .unwritten(let operation, _): [operation]
            case .returned(let older, let newer):
                [older.last, older.first, newer.first, newer.last].compactMap(\.self)
            case .missed(let operation, let lifetime):
                [operation, lifetime.first, lifetime.last].compactMap(\.self)
            }
        }
    }

    struct Lifetime {
        /// Nil for the empty register.
        let value: Symbol?
        /// The operation on the value that returned first; nil for the initial value.
        var first: ValueOperation?
        /// The one that was called last.
        var last: ValueOperation

        var start: Int64 { self.first?.ret ?? .min }
        var end: Int64 { self.last.call }

        fileprivate mutating func add(_ operation: ValueOperation) {
            if operation.ret < self.start { self.first = operation }
            if operation.call > self.end { self.last = operation }
        }
    }

    /// The history has one key, and no write of its initial value.
    static func contradiction(in history: ValueHistory) -> Contradiction? {
        let operations = history.operations
        var lifetimes: [Lifetime] = []
        var positions: [Symbol?: Int] = [:]
        for operation in operations {
            guard let value = operation.action.written else { continue }
            positions[value] = lifetimes.count
            lifetimes.append(Lifetime(value: value, first: operation, last: operation))
        }
        let writeCalls = lifetimes.map(\.end)
        for operation in operations where operation.ret != .max {
            guard let found = operation.action.found else { continue }
            if found != history.initial {
                guard let position = positions[found], writeCalls[position] <= operation.ret else {
                    return .unwritten(operation, found)
                }
                lifetimes[position].add(operation)
            } else if let position = positions[found] {
                lifetimes[position].add(operation)
            } else {
                positions[found] = lifetimes.count
                lifetimes.append(Lifetime(value: found, last: operation))
            }
        }
        if let overlap = Self.overlap(among: lifetimes) { return overlap }
        for operation in operations {
            guard case .compareAndSet(let expected, _, .mismatched) = operation.action,
                let lifetime = positions[expected].map({ lifetimes[$0] })
            else { continue }
            if lifetime.start < operation.call, operation.ret < lifetime.end {
                return .missed(operation, lifetime)
            }
        }
        return nil
    }

    private static func overlap(among lifetimes: [Lifetime]) -> Contradiction? {
        let sorted = lifetimes.sorted { $0.start < $1.start }
        // For each prefix of `sorted`, the position of the lifetime that ends last.
        var longest: [Int] = []
        for (position, newer) in sorted.enumerated() {
            let earlier = min(position, sorted.countInFront { $0.start < newer.end })
            if earlier > 0, sorted[longest[earlier - 1]].end > newer.start {
                return .returned(older: sorted[longest[earlier - 1]], newer: newer)
            }
            let best = longest.last ?? position
            longest.append(sorted[best].end >= newer.end ? best : position)
        }
        return nil
    }
}

extension ValueAction {
    /// The value that it has or may have written.
    var written: Symbol? {
        switch self {
        case .write(let value), .compareAndSet(_, let value, .matched),
            .compareAndSet(_, let value, .unknown):
            value
        default: nil
        }
    }

    /// The content of the register that it has certainly found, which may be empty.
    var found: Symbol?? {
        switch self {
        case .read(let value), .compareAndSet(let value, _, .matched): .some(value)
        default: .none
        }
    }
}
