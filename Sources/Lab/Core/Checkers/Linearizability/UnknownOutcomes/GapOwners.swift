/// Which keys have each undecided gap, and at what price others would get it.
struct GapOwners: Sendable {
    private struct Gap: Sendable {
        /// The key that has it, a position among the supplies; -1 for none.
        var owner: Int32 = -1
        var price: Int32 = 0
        /// The request that puts the key and others, which have the gap, too; -1 for none.
        var request: Int32 = -1
        var isDelete = false
        /// The latest call of a request that may have made it.
        var shownBy: Int64
    }

    private var gaps: [Gap]
    /// The keys that have a gap besides its owner.
    private var partners: [Int32: [Int32]] = [:]
    private var joint: JointWrites

    /// At this price a gap stays with whom it belongs to: no key that needs it can give way.
    private static let priceMax: Int32 = 64

    init(_ gaps: UndecidedGaps, _ joint: JointWrites) {
        self.gaps = gaps.shownBy.map { Gap(shownBy: $0) }
        self.joint = joint
    }

    var indices: Range<Int> { self.gaps.indices }

    func owner(_ gap: Int) -> Int? {
        let owner = self.gaps[gap].owner
        return owner < 0 ? nil : Int(owner)
    }

    /// The others that have it by the same request.
    func partners(_ gap: Int) -> [Int32] {
        self.gaps[gap].request < 0 ? [] : self.partners[Int32(gap)] ?? []
    }

    func isDelete(_ gap: Int) -> Bool { self.gaps[gap].isDelete }

    subscript(price gap: Int) -> Int32 {
        get { self.gaps[gap].price }
        set { self.gaps[gap].price = newValue }
    }

    /// What a gap costs a key; taking it from another costs more.
    func price(_ gap: Int, for key: Int32) -> Int32 {
        let (owner, price) = (self.gaps[gap].owner, self.gaps[gap].price)
        if owner < 0 || owner == key { return price }
        if self.joint.contains(key), self.request(for: gap, sharedBy: key) != nil { return price }
        return price < Self.priceMax ? price + 1 : KeyPlanner.unaffordable
    }

    /// Gives a gap to a key; returns the keys that lose it.
    mutating func take(_ write: KeyPlanner.Write, for key: Int32) -> [Int32] {
        let gap = Int(write.gap)
        let owner = self.gaps[gap].owner
        var losers: [Int32] = []
        if owner >= 0, owner != key {
            if !write.isDelete, let request = self.request(for: gap, sharedBy: key) {
                self.set(request, of: gap)
                self.partners[write.gap, default: []].append(key)
                return []
            }
            self.gaps[gap].price += 1
            losers = self.partners(gap) + [owner]
            self.set(-1, of: gap)
        }
        self.gaps[gap].owner = key
        self.gaps[gap].isDelete = write.isDelete
        return losers
    }

    /// Takes a gap from a key, if it has it.
    mutating func leave(_ write: KeyPlanner.Write, _ key: Int32) {
        let gap = Int(write.gap)
        guard self.gaps[gap].request >= 0 else {
            if self.gaps[gap].owner == key { self.gaps[gap].owner = -1 }
            return
        }
        var keys = [self.gaps[gap].owner] + self.partners(gap)
        keys.removeAll { $0 == key }
        self.gaps[gap].owner = keys.removeFirst()
        self.partners[write.gap] = keys
        if keys.isEmpty { self.set(-1, of: gap) }
    }

    /// The request that can have made a gap for a key besides all that have it.
    private func request(for gap: Int, sharedBy key: Int32) -> Int32? {
        if self.gaps[gap].isDelete { return nil }
        return self.joint.request(
            for: key,
            with: self.partners(gap) + [self.gaps[gap].owner],
            by: self.gaps[gap].shownBy,
            present: self.gaps[gap].request
        )
    }

    /// Has a request that puts several keys make a gap, in place of the one that did.
    private mutating func set(_ request: Int32, of gap: Int) {
        let before = self.gaps[gap].request
        if before >= 0 { self.joint.release(before) }
        if request >= 0 { self.joint.spend(request) } else { self.partners[Int32(gap)] = nil }
        self.gaps[gap].request = request
    }
}
