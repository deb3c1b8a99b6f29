import Histories

/// A register's writes of unknown outcome, in groups of equal ones, and how many of each an order has used.
struct UnansweredWrites {
    /// How often and how late a write may take effect.
    enum Rule {
        /// At most once, at any time after its call, as in a real store.
        case once
        /// Any number of times. An order that is found this way proves nothing.
        case repeatedly
        /// At most once, and soon after its call. A failure to find an order proves nothing.
        case promptly
    }

    struct Group {
        let action: NumberedRegister.Action
        /// Ascending.
        fileprivate var calls: [Int64] = []
        /// The time after which it cannot take effect.
        fileprivate let latest: Int64
        fileprivate var used = 0
    }

    /// A prompt write takes effect within so many answered operations.
    private static let promptOperations = 32

    private(set) var groups: [Group] = []
    /// The number of groups that have been examined, as a measure of time.
    private(set) var work = 0

    /// For each value, the groups that write it, and the swaps that expect it.
    private var writers: [[Int]]
    private var swaps: [[Int]]
    /// The plain writes without a latest time.
    private var lasting: [Int] = []
    /// The other plain writes by their calls, each with the maximum of the latest times up to it.
    private var expiring: [(group: Int, latest: Int64)] = []
    /// For each value, the last call of `leading(to:from:by:)` that has reached it.
    private var marks: [Int]
    private var mark = 0

    init(of register: NumberedRegister, rule: Rule) {
        let valueCount = register.unanswered.isEmpty ? 0 : register.valueCount
        self.writers = Array(repeating: [], count: valueCount)
        self.swaps = self.writers
        self.marks = Array(repeating: 0, count: valueCount)
        guard valueCount > 0 else { return }
        let times = Self.latestTimes(in: register)
        var numbers: [NumberedRegister.Action: Int] = [:]
        for entry in register.unanswered {
            let number = numbers[entry.action] ?? self.groups.count
            if number == self.groups.count {
                var latest = entry.action.written.map { times[Int($0)] } ?? .max
                if rule == .promptly {
                    let end =
                        register.answered.countInFront { $0.call < entry.call }
                        + Self.promptOperations
                    if end < register.answered.count {
                        latest = min(latest, register.answered[end].ret)
                    }
                } else {
                    numbers[entry.action] = number
                }
                self.addGroup(of: entry.action, latest: latest)
            }
            self.groups[number].calls.append(entry.call)
        }
    }

    /// For each value with a single write, the first return of an operation that found it.
    private static func latestTimes(in register: NumberedRegister) -> [Int64] {
        var times = Array(repeating: Int64.max, count: register.valueCount)
        guard !register.hasAppends else { return times }
        var writes = Array(repeating: 0, count: register.valueCount)
        writes[Int(register.initial)] = 1
        for entry in register.answered + register.unanswered {
            if let value = entry.action.written { writes[Int(value)] += 1 }
        }
        for entry in register.answered {
            guard let value = entry.action.needed, writes[Int(value)] == 1 else { continue }
            times[Int(value)] = min(times[Int(value)], entry.ret)
        }
        return times
    }

    private mutating func addGroup(of action: NumberedRegister.Action, latest: Int64) {
        let number = self.groups.count
        self.groups.append(Group(action: action, latest: latest))
        guard let value = action.written else { return }
        self.writers[Int(value)].append(number)
        if let expected = action.needed {
            self.swaps[Int(expected)].append(number)
        } else if latest == .max {
            self.lasting.append(number)
        } else {
            self.expiring.append((number, max(latest, self.expiring.last?.latest ?? latest)))
        }
    }

    mutating func use(_ group: Int) { self.groups[group].used += 1 }

    mutating func giveBack(_ group: Int) { self.groups[group].used -= 1 }

    /// Whether the writes of a value have a latest time, so that saving them for later gains little.
    func hasExpiringWrite(of value: Int32) -> Bool {
        self.writers[Int(value)].first.map { self.groups[$0].latest != .max } ?? false
    }

    /// The groups that can take effect on a value by the deadline.
    mutating func fitting(_ value: Int32, by deadline: Int64) -> [Int] {
        self.work += self.groups.count
        return self.groups.indices.filter {
            self.isAvailable($0, by: deadline) && self.groups[$0].action.fits(value)
        }
    }

    /// The groups that can replace a value by any other; swaps first, since they have fewer other uses.
    mutating func replacing(_ value: Int32, by deadline: Int64) -> [Int] {
        let start = self.expiring.countInFront { $0.latest < deadline }
        let current = self.expiring[start...].prefix { self.groups[$0.group].calls[0] <= deadline }
        let candidates = self.swaps[Int(value)] + self.lasting + current.map(\.group)
        self.work += candidates.count
        return candidates.filter {
            self.isAvailable($0, by: deadline) && self.groups[$0].action.written != value
        }
    }

    /// The groups that begin a chain from a value to one of the targets; those of short chains first.
    mutating func leading(to targets: [Int32], from value: Int32, by deadline: Int64) -> [Int] {
        self.mark += 1
        self.marks[Int(value)] = self.mark
        var found: [Int] = []
        var queue = targets[...]
        while let target = queue.popFirst() {
            if self.marks[Int(target)] == self.mark { continue }
            self.marks[Int(target)] = self.mark
            self.work += self.writers[Int(target)].count
            var plainWrite: Int?
            for group in self.writers[Int(target)] where self.isAvailable(group, by: deadline) {
                switch self.groups[group].action.needed {
                case nil: plainWrite = group
                case value: found.append(group)
                case let expected?: queue.append(expected)
                }
            }
            if let plainWrite { found.append(plainWrite) }
        }
        return found
    }

    private func isAvailable(_ group: Int, by deadline: Int64) -> Bool {
        let used = self.groups[group].used
        return used < self.groups[group].calls.count && self.groups[group].calls[used] <= deadline
            && deadline <= self.groups[group].latest
    }
}
