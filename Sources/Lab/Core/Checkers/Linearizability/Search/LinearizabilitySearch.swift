public import Histories

/// What a search found out about a history without revisions.
public enum SearchVerdict: Hashable, Sendable {
    case linearizable
    case notLinearizable(SearchWitness)
    /// The search was given up; the key it was at, and how many states it had seen.
    case undecided(key: Symbol, states: Int)
}

/// Why no legal order exists, as far as a search can say.
public struct SearchWitness: Hashable, Sendable {
    /// The key whose operations have no legal order.
    public var key: Symbol
    /// An operation that no order can place, as a position in `ValueHistory.operations`.
    public var blocked: Int
    /// The positions of the operations that contradict it, if they are known; ascending.
    public var others: [Int] = []
}

/// Decides linearizability by search, for histories whose answers carry no revisions.
///
/// Each key has a `RegisterSearch`, because keys are independent (Herlihy and Wing's locality).
/// They are searched side by side, so that one without a legal order ends the
/// search while harder ones are still under way, until they remember too much together: then they are
/// brought to their ends one by one. The problem is NP-complete; `statesMax` bounds the memory and the
/// time, and beyond it the answer is `undecided`, never a guess.
///
/// An operation of unknown outcome may be placed anywhere after its call, or nowhere: the search is
/// done when every *answered* operation has its place.
public struct LinearizabilitySearch: Sendable {
    /// The most states remembered for one key, and for all others that wait for it; about seventy bytes
    /// each.
    public var statesMax: Int

    /// How many steps each key's search takes in the first round; twice as many in each further one.
    private static let stepsFirst = 1_024

    public init(statesMax: Int = 5_000_000) {
        self.statesMax = statesMax
    }

    /// Searches all keys in turns, and stops at the first that has no legal order.
    ///
    /// A round takes twice the steps of the one before: no key costs more than about four times what the
    /// easiest illegal one takes, times the number of keys, whatever the others would have taken.
    public func check(_ history: ValueHistory) -> SearchVerdict {
        // A witness has positions, and a file's own numbers need not be unique.
        var history = history
        for position in history.operations.indices {
            history.operations[position].source = position
        }
        var searches = self.searches(of: history)
        var undecided: SearchVerdict?
        var steps = Self.stepsFirst
        var remembered = 0
        while !searches.isEmpty {
            var open: [Int] = []
            for index in searches.indices {
                guard open.isEmpty || remembered <= self.statesMax else {
                    open.append(index)
                    continue
                }
                let key = searches[index].history.operations[0].key
                remembered -= searches[index].statesSeen
                switch searches[index].advance(by: steps) {
                case nil:
                    remembered += searches[index].statesSeen
                    open.append(index)
                case .linearizable: break
                case .blocked(let operation):
                    return .notLinearizable(SearchWitness(key: key, blocked: operation.source))
                case .contradiction(let contradiction):
                    let sources = contradiction.operations.map(\.source)
                    let others = Set(sources).subtracting([sources[0]]).sorted()
                    return .notLinearizable(
                        SearchWitness(key: key, blocked: sources[0], others: others)
                    )
                case .undecided(let states):
                    undecided = undecided ?? .undecided(key: key, states: states)
                }
            }
            searches = open.map { searches[$0] }
            steps = min(2 * steps, Int.max / 2)
        }
        return undecided ?? .linearizable
    }

    /// A search for each key, in order of their first appearance.
    func searches(of history: ValueHistory) -> [RegisterSearch] {
        var registers = Dictionary(grouping: history.operations, by: \.key)
        var searches: [RegisterSearch] = []
        for operation in history.operations {
            guard let operations = registers.removeValue(forKey: operation.key) else { continue }
            var register = history
            register.operations = operations
            searches.append(RegisterSearch(of: register, statesMax: self.statesMax))
        }
        return searches
    }
}
