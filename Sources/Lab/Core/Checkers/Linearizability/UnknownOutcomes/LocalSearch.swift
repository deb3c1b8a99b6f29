import Basics
import Histories

/// Guesses the writers of a run of gaps by exchanging requests until every response fits.
///
/// When a partition heals, dozens of requests that have timed out take effect at once. After one early
/// mistake, backtracking tries every order of the others, although many orders explain the responses.
/// This is the Metropolis algorithm: it keeps an exchange that leaves no more mismatches, and rarely one
/// that adds some. A guess proves nothing, so the replay checks it like any other choice.
struct LocalSearch {
    /// The probability that an exchange is kept although it adds one to the cost.
    private static let tolerance = 0.02
    /// The most keys that are corrected for one response, since each has it compared again.
    private static let correctionsMax = 16

    private let history: History
    private let log: RevisionLog
    private let gaps: GapChoices
    private let revisions: ClosedRange<Int>
    /// The position in `log.gaps` of the first gap among the revisions.
    private let firstGap: Int
    private var check: AnswerCheck
    /// The revisions of the gaps without a certain writer.
    private let open: [Int]
    /// The first ones fill the open gaps in order, and the others have no effect.
    private var requests: [GapChoices.Candidate]

    /// `replay` has reached the revision before the first one.
    init(_ revisions: ClosedRange<Int>, of replay: Replay) {
        let (log, gaps) = (replay.log, replay.gaps)
        (self.history, self.log, self.gaps) = (replay.history, log, gaps)
        (self.revisions, self.check) = (revisions, replay.check)
        self.firstGap = log.gaps.countInFront { $0 < revisions.lowerBound }
        let end = log.gaps.countInFront { $0 <= revisions.upperBound }
        self.open = (self.firstGap..<end).filter { gaps.forced[$0] == nil }.map { log.gaps[$0] }
        self.requests = gaps.candidates(for: self.open, replay.history)
    }

    /// The choice for each open gap, by its revision; nil if the steps run out first.
    mutating func run(stepsLeft: inout Int) -> [Int: GapChoices.Choice.Kind]? {
        guard !self.open.isEmpty, self.open.count <= self.requests.count else { return nil }
        var random = SeededRandom(seed: UInt64(stepsLeft))
        var cost = self.cost(upTo: .max, &stepsLeft)
        while cost > 0 {
            guard stepsLeft > 0 else { return nil }
            let (one, other) = (random.below(self.open.count), random.below(self.requests.count))
            var limit = cost
            while random.chance(Self.tolerance) { limit += 1 }
            self.requests.swapAt(one, other)
            let changed = self.cost(upTo: limit, &stepsLeft)
            if changed <= limit { cost = changed } else { self.requests.swapAt(one, other) }
        }
        return Dictionary(uniqueKeysWithValues: zip(self.open, self.requests.map(\.kind)))
    }

    /// Replays the revisions and adds up the mismatches, until they exceed a limit.
    private mutating func cost(upTo limit: Int, _ stepsLeft: inout Int) -> Int {
        let mark = self.check.store.mark
        self.check.compared = 0
        defer {
            self.check.store.rewind(to: mark)
            // A long list costs as much as many revisions.
            stepsLeft -= self.check.compared / 16
        }
        var (cost, gap, next) = (0, self.firstGap, 0)
        for revision in self.revisions {
            let writer = self.log.writers[revision]
            if writer != RevisionLog.noWriter {
                cost += self.cost(ofResponse: Int(writer), wrote: true)
            } else {
                let forced = self.gaps.forced[gap]
                cost += self.cost(of: forced ?? self.requests[next].id, filling: gap)
                gap += 1
                if forced == nil { next += 1 }
            }
            for id in self.log.reads(at: revision) {
                cost += self.cost(ofResponse: Int(id), wrote: false)
            }
            stepsLeft -= 1
            if cost > limit { break }
        }
        return cost
    }

    /// A request whose guard fails is applied all the same, so that this counts as only one mismatch.
    private mutating func cost(of id: Int32, filling gap: Int) -> Int {
        guard id >= 0 else { return self.gaps.mayBeForeign(gap) ? 0 : 1 }
        let (operation, revision) = (self.history.operations[Int(id)], self.log.gaps[gap])
        let writes = self.check.writes(operation, at: Int64(revision), of: self.history)
        let fits =
            writes && self.gaps.isInTime(id, at: revision, self.history)
            && self.gaps.satisfies(operation, gap, self.check, self.history)
        if writes {
            self.check.apply(operation, at: Int64(revision), of: self.history)
        } else {
            self.check.apply(
                branch: Branch(operation.success),
                at: Int64(revision),
                of: self.history
            )
        }
        return fits ? 0 : 1
    }

    /// Corrects each key that differs from the response, so that later responses do not count it again.
    private mutating func cost(ofResponse id: OperationID, wrote: Bool) -> Int {
        let operation = self.history.operations[id]
        var (cost, omitsBranch) = (0, false)
        var corrected: [Int] = []
        while true {
            let mark = self.check.store.mark
            let mismatch = self.check.check(
                id,
                of: self.history,
                wrote: wrote,
                omitsBranch: omitsBranch
            )
            guard let mismatch else { return cost }
            self.check.store.rewind(to: mark)
            cost += 1
            if case .branch = mismatch {
                omitsBranch = true
            } else if let (rank, state) = self.correction(of: mismatch), !corrected.contains(rank),
                corrected.count < Self.correctionsMax
            {
                let version = self.check.store.states[rank].version
                // Each further write that the key lacks, or has too many, counts too.
                if state.create == self.check.store.states[rank].create, !self.history.lacksVersions
                {
                    cost += Int(max(0, abs(state.version - version) - 1))
                }
                corrected.append(rank)
                self.check.store.replace(rank, with: state)
            } else {
                self.check.apply(
                    branch: Branch(Classification.branch(operation)),
                    at: operation.revision,
                    of: self.history
                )
                return cost
            }
        }
    }

    /// The key of a mismatch, and its state in the response.
    private func correction(of mismatch: Mismatch.Detail) -> (rank: Int, state: KeyState)? {
        switch mismatch {
        case .missing(let rank, _): return (rank, KeyState())
        case .extra(let position, _), .differs(let position, _):
            let shown = self.history.keyValues[position]
            let state = KeyState(
                value: shown.value,
                lease: shown.lease,
                create: shown.createRevision,
                mod: shown.modRevision,
                version: min(max(1, shown.version), Int64(self.log.highest))
            )
            return (self.check.keySpace.rank(shown.key), state)
        default: return nil
        }
    }
}

extension RevisionLog {
    /// The last run of gaps up to a revision, and the revisions after it whose responses show its effects.
    ///
    /// Neighbours in a run are at most `distance` revisions apart.
    func runOfGaps(upTo revision: Int, distance: Int) -> ClosedRange<Int>? {
        var first = self.gaps.countInFront { $0 <= revision } - 1
        guard first >= 0 else { return nil }
        while first > 0, self.gaps[first] - self.gaps[first - 1] <= distance { first -= 1 }
        return self.gaps[first]...min(self.highest, revision + distance)
    }
}
