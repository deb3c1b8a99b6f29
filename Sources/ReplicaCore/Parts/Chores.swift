import MVCC

/// The requests that take many turns.
struct Chores {
    /// Who waits until a compaction has deleted its last row.
    var compactionWaiters: [UInt64] = []
    var hashings: [Hashing] = []
    var ranges = LongRanges()

    mutating func cancel(_ token: UInt64) {
        self.compactionWaiters.removeAll { $0 == token }
        self.hashings.removeAll { $0.token == token }
        self.ranges.cancel(token)
    }

    /// Gives all of them up, and returns their tokens.
    mutating func takeAll() -> [UInt64] {
        defer { self = Chores() }
        return self.compactionWaiters + self.hashings.map(\.token) + self.ranges.takeAll()
    }
}

/// A HashKV under way.
struct Hashing {
    var token: UInt64
    /// The revision asked for, 0 for the current one.
    var revision: Int64
    /// nil before it began, or when it has to begin anew.
    var hashing: KeyspaceHashing?
}

/// Long ranges, a piece in every turn.
struct LongRanges {
    /// How many get their turn; the others wait, so that what is kept for them stays small.
    private static var activeMax: Int { 4 }

    /// In the order of their beginning.
    private var ranges: [(token: UInt64, range: LongRange)] = []
    private var turn = 0
    /// Those that came while a received database waited to take the place of this one.
    var waiting: [PendingRead] = []

    var isEmpty: Bool { self.ranges.isEmpty }

    mutating func begin(_ token: UInt64, _ range: LongRange) {
        self.ranges.append((token, range))
    }

    /// Has the next range go on; returns its token, and whether it came to its end.
    mutating func step(_ body: (inout LongRange) -> Bool) -> (token: UInt64, isDone: Bool) {
        self.turn = (self.turn + 1) % min(Self.activeMax, self.ranges.count)
        let token = self.ranges[self.turn].token
        let isDone = body(&self.ranges[self.turn].range)
        if isDone { self.ranges.remove(at: self.turn) }
        return (token, isDone)
    }

    /// Whether a compaction would delete what one of them has yet to read.
    func areTouched(byCompactionAt revision: Int64) -> Bool {
        self.ranges.contains { $0.range.isTouched(byCompactionAt: revision) }
    }

    mutating func takeWaiting() -> [PendingRead] {
        var taken: [PendingRead] = []
        swap(&taken, &self.waiting)
        return taken
    }

    mutating func cancel(_ token: UInt64) {
        self.ranges.removeAll { $0.token == token }
        self.waiting.removeAll { $0.token == token }
    }

    mutating func takeAll() -> [UInt64] {
        let tokens = self.ranges.map(\.token) + self.waiting.compactMap(\.token)
        self = LongRanges()
        return tokens
    }
}
