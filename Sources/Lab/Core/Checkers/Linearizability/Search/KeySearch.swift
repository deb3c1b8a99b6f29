/// The search for a legal order of one key's operations, which can be paused.
///
/// It is the search of Wing and Gong (1993) with Lowe's memory of states (2017), and these rules:
///
/// - A read or a failed compare-and-set is placed as soon as it fits, since it changes nothing.
/// - An unanswered write, or a chain of unanswered swaps, is placed only right before an operation that
///   does not fit without it. Any legal order can be brought into that form, unless it has appends.
/// - A state is dropped if an equal one has used no more of each group of equal unanswered writes.
struct KeySearch {
    enum Progress {
        case found
        /// No order gets past the return of the operation at this position.
        case blocked(Int)
        case gaveUp(states: Int)
        case unfinished
    }

    private enum Step {
        case answered(Int32)
        case unanswered(group: Int32)
    }

    /// An order, as its last step and the order before that.
    private struct Node {
        var parent: Int32 = -1
        var step: Step?
        var length: Int32 = 0
        var value: Int32
        var uses = WriteUses.empty
        /// The previous node with the same state, or -1.
        var rival: Int32 = -1
    }

    /// A way to extend an order.
    ///
    /// Without a step, it stands for all unanswered writes that could follow.
    private struct Choice {
        let node: Int32
        let step: Step?
    }

    /// The search reorders so many of the last operations before it uses up an unanswered write.
    ///
    /// A write that is used without need may be missed thousands of operations later.
    private static let reorderingDepth = 12
    private static let workPerState = 200

    private let reusesWrites: Bool
    private let limit: Int
    private var register: NumberedRegister
    private var nodes: [Node]
    private var choices = BucketQueue<Choice>()
    private var seen: SeenStates
    /// The last node of each state in `seen`.
    private var lastNodes: [Int32] = []
    private var uses: WriteUses
    /// Of the operations that were the next to return after some order, the last.
    private var furthest: NumberedRegister.Entry?

    /// The nodes of the current order, which the three properties below describe.
    private var path: [Int32] = [0]
    private var placed = 0
    private var unplaced: UnplacedOperations
    private var writes: UnansweredWrites

    init(_ register: NumberedRegister, rule: UnansweredWrites.Rule, limit: Int) {
        self.register = register
        self.reusesWrites = rule == .repeatedly
        self.limit = limit
        self.nodes = [Node(value: register.initial)]
        self.seen = SeenStates(operations: register.answered.count)
        self.unplaced = UnplacedOperations(register.answered)
        self.writes = UnansweredWrites(of: register, rule: rule)
        self.uses = WriteUses(groups: self.writes.groups.count)
        self.offerAnswered(after: 0)
    }

    /// Its memory, in states; a choice takes about a quarter as much.
    var statesSeen: Int { self.nodes.count + self.choices.count / 4 }

    /// Goes on for so many steps, or until it is done.
    mutating func advance(by steps: Int) -> Progress {
        for _ in 0..<steps {
            guard let furthest = self.furthest, self.placed < self.register.answered.count else {
                return .found
            }
            guard let choice = self.choices.pop() else { return .blocked(furthest.position) }
            self.move(to: choice.node)
            if let step = choice.step {
                self.extend(choice.node, by: step)
            } else {
                self.offerUnanswered(after: choice.node)
            }
            let work = (self.writes.work + self.uses.work) / Self.workPerState
            if max(self.statesSeen, work) > self.limit { return .gaveUp(states: self.nodes.count) }
        }
        return .unfinished
    }

    // MARK: Choosing the next step

    /// Whether the order ends with an unanswered write, whose value the next step has to depend on.
    private func isInChain(_ node: Node) -> Bool {
        if case .unanswered = node.step { !self.register.hasAppends } else { false }
    }

    private mutating func offer(_ step: Step?, after node: Int32, isDeferred: Bool = false) {
        self.choices.push(
            Choice(node: node, step: step),
            priority: self.placed + (isDeferred ? 0 : Self.reorderingDepth)
        )
    }

    private mutating func offerAnswered(after number: Int32) {
        let node = self.nodes[Int(number)]
        self.unplaced.findCandidates()
        guard let first = self.unplaced.candidates.first else { return }
        let urgent = self.register.answered[first]
        if self.furthest.map({ $0.ret < urgent.ret }) ?? true { self.furthest = urgent }
        for operation in self.unplaced.candidates {
            let action = self.register.answered[operation].action
            if action.isReadOnly, action.fits(node.value) {
                return self.offer(.answered(Int32(operation)), after: number)
            }
        }
        let isInChain = self.isInChain(node)
        if !self.writes.groups.isEmpty {
            let expires = urgent.action.needed.map { self.writes.hasExpiringWrite(of: $0) } ?? false
            self.offer(
                nil,
                after: number,
                isDeferred: !(self.reusesWrites || isInChain || expires)
            )
        }
        for operation in self.unplaced.candidates.reversed() {
            let action = self.register.answered[operation].action
            if isInChain, action.needed == nil { continue }
            if action.fits(node.value) { self.offer(.answered(Int32(operation)), after: number) }
        }
    }

    private mutating func offerUnanswered(after number: Int32) {
        let node = self.nodes[Int(number)]
        var groups = self.usefulWrites(on: node.value)
        if self.isInChain(node) { groups.removeAll { self.writes.groups[$0].action.needed == nil } }
        for group in groups.reversed() {
            self.offer(
                .unanswered(group: Int32(group)),
                after: number,
                isDeferred: !self.reusesWrites && group != groups.first
            )
        }
    }

    /// The groups of unanswered writes that can help one of the next operations, the most promising first.
    private mutating func usefulWrites(on value: Int32) -> [Int] {
        self.unplaced.findCandidates()
        let deadline = self.register.answered[self.unplaced.candidates[0]].ret
        if self.register.hasAppends { return self.writes.fitting(value, by: deadline) }
        let actions = self.unplaced.candidates.map { self.register.answered[$0].action }
        let groups = self.writes.leading(
            to: actions.compactMap(\.needed),
            from: value,
            by: deadline
        )
        guard actions.contains(.mismatch(value)) else { return groups }
        return groups + self.writes.replacing(value, by: deadline).filter { !groups.contains($0) }
    }

    // MARK: Changing the current order

    /// Adds a step to the current order, unless an earlier order was at least as good.
    private mutating func extend(_ parent: Int32, by step: Step) {
        let before = self.nodes[Int(parent)]
        var node = before
        node.parent = parent
        node.step = step
        node.length += 1
        let action: NumberedRegister.Action
        switch step {
        case .answered(let operation): action = self.register.answered[Int(operation)].action
        case .unanswered(let group):
            action = self.writes.groups[Int(group)].action
            if !self.reusesWrites { node.uses = self.uses.adding(group, to: before.uses) }
        }
        node.value = self.register.value(after: action, on: before.value)
        self.apply(step)
        // Fewer steps may follow within a chain, so its states are kept apart.
        let state = self.seen.number(value: self.isInChain(node) ? ~node.value : node.value)
        if state == self.lastNodes.count { self.lastNodes.append(-1) }
        node.rival = self.lastNodes[state]
        if self.isDominated(node) {
            if node.uses != before.uses { self.uses.removeLast() }
            return self.undo(step)
        }
        let number = Int32(self.nodes.count)
        self.nodes.append(node)
        self.lastNodes[state] = number
        self.path.append(number)
        self.offerAnswered(after: number)
    }

    private mutating func isDominated(_ node: Node) -> Bool {
        var rival = Int(node.rival)
        while rival >= 0 {
            if self.uses.isSubset(self.nodes[rival].uses, of: node.uses) { return true }
            rival = Int(self.nodes[rival].rival)
        }
        return false
    }

    /// Makes another order the current one, by way of their common beginning.
    private mutating func move(to target: Int32) {
        var missing: [Int32] = []
        var common = target
        while self.path.last != common {
            if self.nodes[Int(common)].length >= self.path.count {
                missing.append(common)
                common = self.nodes[Int(common)].parent
            } else if let step = self.nodes[Int(self.path.removeLast())].step {
                self.undo(step)
            }
        }
        for number in missing.reversed() {
            if let step = self.nodes[Int(number)].step { self.apply(step) }
            self.path.append(number)
        }
    }

    private mutating func apply(_ step: Step) {
        switch step {
        case .answered(let operation):
            self.seen.done.insert(Int(operation))
            self.unplaced.remove(Int(operation))
            self.placed += 1
        case .unanswered(let group):
            if !self.reusesWrites { self.writes.use(Int(group)) }
        }
    }

    private mutating func undo(_ step: Step) {
        switch step {
        case .answered(let operation):
            self.seen.done.remove(Int(operation))
            self.unplaced.restore(Int(operation))
            self.placed -= 1
        case .unanswered(let group):
            if !self.reusesWrites { self.writes.giveBack(Int(group)) }
        }
    }
}
