import Histories

/// The operations on one key as the search needs them, with numbers for their values.
struct NumberedRegister {
    enum Action: Hashable {
        case read(Int32)
        case write(Int32)
        case append(ValueTable.Text)
        case swap(expected: Int32, new: Int32)
        /// A compare-and-set that did not find this value.
        case mismatch(Int32)

        /// The value that the register must have before it.
        var needed: Int32? {
            switch self {
            case .read(let value), .swap(let value, _): value
            case .write, .append, .mismatch: nil
            }
        }

        var written: Int32? {
            switch self {
            case .write(let value), .swap(_, let value): value
            case .read, .append, .mismatch: nil
            }
        }

        var isReadOnly: Bool {
            switch self {
            case .read, .mismatch: true
            case .write, .append, .swap: false
            }
        }

        func fits(_ value: Int32) -> Bool {
            switch self {
            case .read(let expected), .swap(let expected, _): value == expected
            case .mismatch(let expected): value != expected
            case .write, .append: true
            }
        }
    }

    struct Entry {
        /// Its position among the operations from which the register was made.
        let position: Int
        let call: Int64
        let ret: Int64
        var action: Action
    }

    /// The operations with a response, and the writes without one, each in order of their calls.
    private(set) var answered: [Entry] = []
    private(set) var unanswered: [Entry] = []
    private(set) var hasAppends = false
    let initial: Int32
    private var values: ValueTable
    /// With appends, the fingerprints of the prefixes of all values that are read or compared.
    private var prefixes: Set<UInt64> = []
    /// A value that is no such prefix.
    ///
    /// It stands for all others, since no response can tell them apart.
    private var unobserved: Int32?

    var valueCount: Int { self.values.count }

    init(_ history: ValueHistory) {
        self.values = ValueTable(history.symbols)
        self.initial = self.values.number(of: history.initial)
        for (position, operation) in history.operations.enumerated() {
            let entry = Entry(
                position: position,
                call: operation.call,
                ret: operation.ret,
                action: self.numbered(operation.action)
            )
            if case .append = entry.action { self.hasAppends = true }
            if entry.ret != .max {
                self.answered.append(entry)
            } else if !entry.action.isReadOnly {
                self.unanswered.append(entry)
            }
        }
        self.answered.sort { $0.call < $1.call }
        self.unanswered.sort { $0.call < $1.call }
        if self.hasAppends { self.collectPrefixes() } else { self.mergeUnobservedValues() }
    }

    /// The value that an action leaves, if it fits the value before.
    mutating func value(after action: Action, on value: Int32) -> Int32 {
        guard case .append(let suffix) = action else { return action.written ?? value }
        if value == self.unobserved { return value }
        let longer = self.values.appending(suffix, to: value)
        if self.prefixes.contains(self.values.fingerprint(of: longer)) { return longer }
        if let unobserved = self.unobserved { return unobserved }
        self.unobserved = longer
        return longer
    }

    private mutating func collectPrefixes() {
        for entry in self.answered + self.unanswered {
            switch entry.action {
            case .read(let value), .swap(let value, _), .mismatch(let value):
                self.prefixes.formUnion(self.values.prefixFingerprints(of: value))
            case .write, .append: break
            }
        }
    }

    private mutating func numbered(_ action: ValueAction) -> Action {
        switch action {
        case .read(let value): .read(self.values.number(of: value))
        case .write(let value): .write(self.values.number(of: value))
        case .append(let suffix): .append(self.values.text(suffix))
        case .compareAndSet(let expected, _, .mismatched):
            .mismatch(self.values.number(of: expected))
        case .compareAndSet(let expected, let new, _):
            .swap(expected: self.values.number(of: expected), new: self.values.number(of: new))
        }
    }

    /// Gives one number to all values that no response can tell apart, which makes their writes equal.
    private mutating func mergeUnobservedValues() {
        let isObserved = self.observedValues()
        guard let shared = isObserved.firstIndex(of: false).map(Int32.init) else { return }
        func merged(_ entry: Entry) -> Entry {
            guard let value = entry.action.written, !isObserved[Int(value)] else { return entry }
            var entry = entry
            entry.action =
                entry.action.needed.map { .swap(expected: $0, new: shared) } ?? .write(shared)
            return entry
        }
        self.unanswered.removeAll { entry in
            entry.action.needed.map { !isObserved[Int($0)] } ?? false
        }
        self.answered = self.answered.map(merged)
        self.unanswered = self.unanswered.map(merged)
    }

    /// For each value, whether a response depends on it, directly or through unanswered swaps.
    private func observedValues() -> [Bool] {
        var predecessors: [Int32: [Int32]] = [:]
        for case .swap(let expected, let new) in self.unanswered.map(\.action) {
            predecessors[new, default: []].append(expected)
        }
        var isObserved = Array(repeating: false, count: self.valueCount)
        var needed = self.answered.compactMap(\.action.needed)
        while let value = needed.popLast() {
            if isObserved[Int(value)] { continue }
            isObserved[Int(value)] = true
            needed += predecessors[value] ?? []
        }
        for case .mismatch(let value) in self.answered.map(\.action) {
            isObserved[Int(value)] = true
        }
        return isObserved
    }
}
