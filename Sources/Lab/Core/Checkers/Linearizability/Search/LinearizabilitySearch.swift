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
    /// The operation that no order could place before its return, where the longest one ended: a
    /// position in `ValueHistory.operations`.
    public var blocked: Int
    /// The longest legal order found, positions in `ValueHistory.operations`.
    public var longest: [Int]
}

/// Decides linearizability by search, for histories whose answers carry no revisions.
///
/// The algorithm of Wing and Gong (1993) with Lowe's memory of states already seen (2017): at each
/// point try every operation that was called before the first open return, depth first, and never
/// visit the same set of done operations with the same value twice. Keys are independent (Herlihy
/// and Wing's locality): they are searched side by side, so that one without a legal order ends the
/// search while harder ones are still under way, until they remember too much together: then they are
/// brought to their ends one by one. The problem is NP-complete; `statesMax` bounds the memory and the
/// time, and beyond it the answer is `undecided`, never a guess.
///
/// An operation of unknown outcome may be placed anywhere after its call, or nowhere: the search is
/// done when every *answered* operation has its place.
public struct LinearizabilitySearch: Sendable {
    /// The most states remembered for one key, and for all others that wait for it; about forty bytes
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
        var searches = Self.partitions(of: history).map { key, positions in
            (key, KeySearch(history: history, positions: positions, limit: self.statesMax))
        }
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
                remembered -= searches[index].1.statesSeen
                switch searches[index].1.advance(by: steps) {
                case .found: break
                case .unfinished:
                    remembered += searches[index].1.statesSeen
                    open.append(index)
                    continue
                case .none(let blocked, let longest):
                    return .notLinearizable(
                        SearchWitness(key: searches[index].0, blocked: blocked, longest: longest)
                    )
                case .gaveUp(let states):
                    undecided = undecided ?? .undecided(key: searches[index].0, states: states)
                }
                searches[index].1.forget()
            }
            searches = open.map { searches[$0] }
            steps *= 2
        }
        return undecided ?? .linearizable
    }

    /// The positions of each key's operations, keys in order of first appearance.
    static func partitions(of history: ValueHistory) -> [(key: Symbol, positions: [Int])] {
        var indices: [Symbol: Int] = [:]
        var partitions: [(key: Symbol, positions: [Int])] = []
        for (position, operation) in history.operations.enumerated() {
            if let index = indices[operation.key] {
                partitions[index].positions.append(position)
            } else {
                indices[operation.key] = partitions.count
                partitions.append((operation.key, [position]))
            }
        }
        return partitions
    }
}
