/// Which key each undecided gap wrote, settled for all gaps at once before the replay.
///
/// Every key knows what it needs (`KeyPlanner`): its answers show how often it was written between
/// them, and its requests of unknown outcome say when and under which guard. The keys are brought to
/// agree by an auction (Bertsekas, *A distributed algorithm for the assignment problem*, 1979): each
/// in turn takes the cheapest set of gaps that explains its own answers, and whoever loses a gap by
/// that plans again. Taking a gap from another key makes it dearer, so that keys with a choice give
/// way in the end. A gap that nobody took becomes cheaper, below nothing, until a key prefers it.
///
/// The plan proves nothing: the replay tries it first and everything else afterwards.
struct GapPlan: Sendable {
    struct Write: Sendable {
        var rank: Int
        var isDelete: Bool
        /// The other keys that the same request put.
        var partners: [Int] = []
    }

    /// The planned write of each gap, by its position in `RevisionLog.gaps`.
    private(set) var writes: [Write?]

    private let supplies: [KeySupply]
    private var uncertainties: [KeyUncertainty] = []
    private var planner: KeyPlanner
    /// What each key took last; others may have taken some of it since.
    private var plans: [[KeyPlanner.Write]]
    private var owners: GapOwners
    /// The keys that lost a gap, first come first served.
    private var losers: [Int32] = []
    private var isLoser: [Bool]
    /// The gaps that nobody took; they may have been taken since.
    private var left: [Int32] = []

    /// The plan stays as it is when so much work (`KeyPlanner.work`) has been done.
    private let workMax: Int
    /// More than all prices together.
    private static let reward: Int32 = 1 << 24
    /// A gap that nobody takes at this price is nobody's.
    private static let priceMin: Int32 = -64

    init(
        _ gaps: UndecidedGaps,
        _ supplies: [KeySupply],
        _ joint: JointWrites,
        _ timeline: KeyTimeline,
        _ log: RevisionLog,
        workMax: Int,
        mustFillAll: Bool
    ) {
        self.workMax = workMax
        self.writes = Array(repeating: nil, count: log.gaps.count)
        self.supplies = supplies
        self.planner = KeyPlanner(shownBy: log.shownBy)
        self.plans = Array(repeating: [], count: supplies.count)
        self.owners = GapOwners(gaps, joint)
        self.isLoser = Array(repeating: false, count: supplies.count)
        for supply in supplies {
            self.uncertainties.append(
                KeyUncertainty(of: supply, timeline.facts(of: supply.rank), gaps)
            )
        }
        // At a price, a key takes only the gaps that it needs.
        for gap in self.owners.indices where !mustFillAll { self.owners[price: gap] = 1 }
        for key in supplies.indices { self.bid(key) }
        self.settle()
        if mustFillAll { self.giveAway() }
        for (gap, position) in gaps.positions.enumerated() {
            guard let owner = self.owners.owner(gap) else { continue }
            self.writes[position] = Write(
                rank: supplies[owner].rank,
                isDelete: self.owners.isDelete(gap),
                partners: self.owners.partners(gap).map { supplies[Int($0)].rank }
            )
        }
    }

    /// Lets a key take the cheapest gaps that explain its answers.
    private mutating func bid(_ key: Int) { self.take(self.plan(key).writes, by: key) }

    /// The cheapest plan for a key, and its price; the `wanted` gap is part of it where possible.
    private mutating func plan(
        _ key: Int,
        with wanted: Int32 = -1
    ) -> (writes: [KeyPlanner.Write], price: Int32) {
        let owners = self.owners
        return self.planner.plan(self.uncertainties[key], self.supplies[key]) { gap in
            gap == wanted ? -Self.reward : owners.price(Int(gap), for: Int32(key))
        }
    }

    private mutating func take(_ plan: [KeyPlanner.Write], by key: Int) {
        for write in self.plans[key] { self.owners.leave(write, Int32(key)) }
        for write in plan {
            for loser in self.owners.take(write, for: Int32(key)) where !self.isLoser[Int(loser)] {
                self.losers.append(loser)
                self.isLoser[Int(loser)] = true
            }
        }
        for write in self.plans[key] where self.owners.owner(Int(write.gap)) == nil {
            self.left.append(write.gap)
        }
        self.plans[key] = plan
    }

    /// Lets the keys that lost gaps plan again until none did.
    private mutating func settle() {
        var served = 0
        while served < self.losers.count, self.planner.work < self.workMax {
            let key = Int(self.losers[served])
            served += 1
            self.isLoser[key] = false
            self.bid(key)
        }
        self.losers.removeAll(keepingCapacity: true)
    }

    /// Makes the gaps that nobody took cheaper until somebody does.
    private mutating func giveAway() {
        let keysOf = self.keysOfGaps()
        // Most find a key that has room for them besides what it needs.
        for gap in self.owners.indices where self.owners.owner(gap) == nil {
            self.owners[price: gap] -= 1
        }
        for key in self.uncertainties.indices
        where self.uncertainties[key].stretches.contains(where: \.isLoose) {
            self.bid(key)
        }
        self.settle()
        self.left = self.owners.indices.filter { self.owners.owner($0) == nil }.map { Int32($0) }
        var next = 0
        while next < self.left.count, self.planner.work < self.workMax {
            let gap = Int(self.left[next])
            next += 1
            if self.owners.owner(gap) != nil || self.owners[price: gap] <= Self.priceMin {
                continue
            }
            self.offer(gap, to: keysOf[gap])
            self.settle()
            if self.owners.owner(gap) == nil { self.left.append(Int32(gap)) }
        }
    }

    /// Gives a gap to the key that gains most by it, at a price at which no other wants it.
    ///
    /// A key that can have it besides everything it has ends the matter, so that no other is asked.
    private mutating func offer(_ gap: Int, to keys: [(key: Int, isLoose: Bool)]) {
        var best: (key: Int, plan: [KeyPlanner.Write], gain: Int32)?
        var second = Self.priceMin
        for (key, isLoose) in keys {
            if !isLoose, self.dearest(key) <= second { continue }
            let (plan, price) = self.plan(key, with: Int32(gap))
            guard plan.contains(where: { $0.gap == Int32(gap) }) else { continue }
            let now = self.plans[key].reduce(0) { $0 + self.owners[price: Int($1.gap)] }
            let gain = now - price - Self.reward
            if gain >= 0, plan.count > self.plans[key].count {
                self.owners[price: gap] = min(self.owners[price: gap], -1)
                self.take(plan, by: key)
                return
            }
            if gain > best?.gain ?? .min {
                second = max(second, best?.gain ?? .min)
                best = (key, plan, gain)
            } else {
                second = max(second, gain)
            }
        }
        self.owners[price: gap] = max(Self.priceMin, min((best?.gain ?? Self.priceMin) - 1, second))
        if let best { self.take(best.plan, by: best.key) }
    }

    /// The dearest gap of a key, which is the most it can gain by having another instead.
    private func dearest(_ key: Int) -> Int32 {
        self.plans[key].reduce(.min) { max($0, self.owners[price: Int($1.gap)]) }
    }

    /// The keys that may have written each undecided gap, and whether such a key may have been
    /// written more often than its answers ask for.
    private func keysOfGaps() -> [[(key: Int, isLoose: Bool)]] {
        var keys = [[(key: Int, isLoose: Bool)]](repeating: [], count: self.owners.indices.count)
        for (key, uncertainty) in self.uncertainties.enumerated() {
            for stretch in uncertainty.stretches {
                for event in uncertainty.events[stretch.events] where event.kind == .gap {
                    keys[Int(event.gap)].append((key, stretch.isLoose))
                }
            }
        }
        return keys
    }
}
