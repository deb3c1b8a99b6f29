internal import Histories

/// The search for a legal order of one key's operations, which can be paused and goes on where it was.
///
/// Operations are numbered answered ones first, in order of call, then the unknown ones. With that
/// numbering the set of done operations is a run of full words, a few mixed words around the point
/// the search has reached, and empty words: only the mixed ones are remembered (see `SeenStates`). The
/// search never copies where it is: it undoes its last step to go back.
struct KeySearch {
    enum Progress {
        /// There is a legal order.
        case found
        /// There is none.
        case none(blocked: Int, longest: [Int])
        /// More states than may be remembered were seen.
        case gaveUp(states: Int)
        /// It was paused.
        case unfinished
    }

    /// One end of an operation's interval in the list of what is not yet placed.
    private struct Entry {
        var operation: Int32
        var isReturn: Bool
        var previous: Int32
        var next: Int32
    }

    /// What an operation does, its values by their numbers in `values`.
    private enum Action {
        case read(Int32)
        case write(Int32)
        case append(ValueTable.Text)
        case compareAndSet(expected: Int32, new: Int32, answer: ValueAction.CompareAnswer)
    }

    private struct Placed {
        var operation: Int32
        var valueBefore: Int32
    }

    private let actions: [Action]
    private let positions: [Int]
    private let answered: Int
    private let limit: Int
    private var values: ValueTable
    private var value: Int32

    private var entries: [Entry] = []
    private var callEntry: [Int32]
    /// The entry of each operation's return; 0 for those without one.
    private var returnEntry: [Int32]
    private var cursor: Int32

    private var seen: SeenStates
    private var order: [Placed] = []
    private var answeredPlaced = 0

    private var longest: [Int32] = []
    /// How many operations at the beginning of `longest` are those of `order`.
    private var shared = 0
    private var blocked: Int32?

    init(history: ValueHistory, positions: [Int], limit: Int) {
        let all = history.operations
        let sorted = positions.sorted { left, right in
            let (a, b) = (all[left], all[right])
            if (a.ret == .max) != (b.ret == .max) { return b.ret == .max }
            return (a.call, left) < (b.call, right)
        }
        var values = ValueTable(history.symbols)
        self.value = values.number(of: history.initial)
        self.actions = sorted.map { Self.action(all[$0].action, &values) }
        self.values = values
        self.positions = sorted
        self.answered = sorted.count { all[$0].ret != .max }
        self.limit = limit
        self.callEntry = Array(repeating: 0, count: sorted.count)
        self.returnEntry = self.callEntry
        self.seen = SeenStates(answered: self.answered, unknown: sorted.count - self.answered)
        self.cursor = 0
        self.link(sorted.map { all[$0] })
    }

    private static func action(_ action: ValueAction, _ values: inout ValueTable) -> Action {
        switch action {
        case .read(let answer): .read(values.number(of: answer))
        case .write(let new): .write(values.number(of: new))
        case .append(let suffix): .append(values.text(suffix))
        case .compareAndSet(let expected, let new, let answer):
            .compareAndSet(
                expected: values.number(of: expected),
                new: values.number(of: new),
                answer: answer
            )
        }
    }

    /// Builds the list of calls and returns in order of time; entry 0 is its head.
    ///
    /// At one instant calls come before returns: intervals are closed, so an operation that returns
    /// when another is called may be ordered either way.
    private mutating func link(_ operations: [ValueOperation]) {
        var ends: [(time: Int64, isReturn: Bool, operation: Int)] = []
        for (operation, facts) in operations.enumerated() {
            ends.append((facts.call, false, operation))
            if facts.ret != .max { ends.append((facts.ret, true, operation)) }
        }
        ends.sort { left, right in
            (left.time, left.isReturn ? 1 : 0, left.operation)
                < (right.time, right.isReturn ? 1 : 0, right.operation)
        }
        self.entries = [Entry(operation: -1, isReturn: false, previous: -1, next: -1)]
        for end in ends {
            let index = Int32(self.entries.count)
            self.entries[Int(index) - 1].next = index
            self.entries.append(
                Entry(
                    operation: Int32(end.operation),
                    isReturn: end.isReturn,
                    previous: index - 1,
                    next: -1
                )
            )
            if end.isReturn {
                self.returnEntry[end.operation] = index
            } else {
                self.callEntry[end.operation] = index
            }
        }
        self.cursor = self.entries[0].next
    }

    /// How many states it remembers.
    var statesSeen: Int { self.seen.count }

    /// Gives the memory of a search back that is done.
    mutating func forget() {
        self.seen = SeenStates(answered: 0, unknown: 0)
    }

    /// Goes on for so many steps, or until it is done.
    mutating func advance(by steps: Int) -> Progress {
        var left = steps
        while self.answeredPlaced < self.answered {
            guard left > 0 else { return .unfinished }
            left -= 1
            let entry = self.entries[Int(self.cursor)]
            if entry.isReturn {
                self.noteBlocked(by: entry.operation)
                guard let placed = self.takeBack() else {
                    return .none(
                        blocked: self.positions[Int(self.blocked ?? entry.operation)],
                        longest: self.longest.map { self.positions[Int($0)] }
                    )
                }
                self.cursor = self.entries[Int(self.callEntry[Int(placed)])].next
            } else if self.place(entry.operation) {
                self.cursor = self.entries[0].next
            } else {
                self.cursor = entry.next
            }
            if self.seen.count > self.limit { return .gaveUp(states: self.seen.count) }
        }
        return .found
    }

    /// Puts an operation next in the order, if its answer fits and the state is a new one.
    private mutating func place(_ operation: Int32) -> Bool {
        guard let value = self.value(after: self.actions[Int(operation)]) else { return false }
        self.seen.done.insert(Int(operation))
        guard self.seen.insert(value: value) else {
            self.seen.done.remove(Int(operation))
            return false
        }
        self.order.append(Placed(operation: operation, valueBefore: self.value))
        self.value = value
        if operation < self.answered { self.answeredPlaced += 1 }
        self.unlink(self.callEntry[Int(operation)])
        let end = self.returnEntry[Int(operation)]
        if end > 0 { self.unlink(end) }
        return true
    }

    /// Undoes the last placement; returns its operation, or nil when there is none.
    private mutating func takeBack() -> Int32? {
        guard let placed = self.order.popLast() else { return nil }
        let operation = placed.operation
        self.shared = min(self.shared, self.order.count)
        self.value = placed.valueBefore
        self.seen.done.remove(Int(operation))
        if operation < self.answered { self.answeredPlaced -= 1 }
        // In the reverse order of unlinking, so that the neighbours are those of that moment.
        let end = self.returnEntry[Int(operation)]
        if end > 0 { self.relink(end) }
        self.relink(self.callEntry[Int(operation)])
        return operation
    }

    private mutating func unlink(_ index: Int32) {
        let entry = self.entries[Int(index)]
        self.entries[Int(entry.previous)].next = entry.next
        if entry.next >= 0 { self.entries[Int(entry.next)].previous = entry.previous }
    }

    private mutating func relink(_ index: Int32) {
        let entry = self.entries[Int(index)]
        self.entries[Int(entry.previous)].next = index
        if entry.next >= 0 { self.entries[Int(entry.next)].previous = index }
    }

    /// Remembers the longest order, copying only where it differs from the one before.
    private mutating func noteBlocked(by operation: Int32) {
        guard self.blocked == nil || self.order.count > self.longest.count else { return }
        self.blocked = operation
        self.longest.removeSubrange(self.shared...)
        self.longest.append(contentsOf: self.order[self.shared...].lazy.map(\.operation))
        self.shared = self.order.count
    }

    /// The value that an action leaves; nil if its answer does not fit the value before.
    private mutating func value(after action: Action) -> Int32? {
        switch action {
        case .read(let answer): return answer == self.value ? answer : nil
        case .write(let new): return new
        case .append(let suffix): return self.values.appending(suffix, to: self.value)
        case .compareAndSet(let expected, let new, let answer):
            let matches = expected == self.value
            switch answer {
            case .matched: return matches ? new : nil
            case .mismatched: return matches ? nil : self.value
            case .unknown: return matches ? new : self.value
            }
        }
    }
}
