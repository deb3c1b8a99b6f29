import MVCC

/// The requests that take many turns.
struct Chores {
    /// Who waits until a compaction has deleted its last row.
    var compactionWaiters: [UInt64] = []
    /// Rows that the compaction has examined since its last pause.
    var compactionRows = 0
    /// The tick at which a paused compaction resumes.
    var compactionResumes: UInt64 = 0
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

/// A long range, or a transaction of ranges, on its way to a client.
///
/// A gRPC message begins with its length. So the first pieces are buffered by the shell; if more follows,
/// the rest is measured, and then read as fast as the client takes it.
struct RangeAnswer {
    enum Phase {
        case buffering(bytes: Int)
        /// A copy of the range runs ahead.
        case measuring(LongRead, bytes: Int)
        case flowing
    }

    let token: UInt64
    var range: LongRead
    var phase = Phase.buffering(bytes: 0)
    /// Whether the client's connection is full.
    var isBlocked = false

    var isFlowing: Bool { if case .flowing = self.phase { true } else { false } }
}

/// Long ranges, a step of one of them in every turn.
struct LongRanges {
    /// How many are buffered or measured at once; the others wait, so that what is kept for them stays
    /// small.
    private static var preparingMax: Int { 4 }

    /// In the order of their beginning.
    private var ranges: [RangeAnswer] = []
    private var turn = 0
    /// Those that came while a received database waited to take the place of this one.
    var waiting: [PendingRead] = []

    var isEmpty: Bool { self.ranges.isEmpty }

    mutating func begin(_ token: UInt64, _ range: LongRead) {
        self.ranges.append(RangeAnswer(token: token, range: range))
    }

    mutating func block(_ token: UInt64, _ isBlocked: Bool) {
        guard let place = self.ranges.firstIndex(where: { $0.token == token }) else { return }
        self.ranges[place].isBlocked = isBlocked
    }

    /// Has the next range go on that is not blocked or is urgent; `body` says whether it came to its end.
    ///
    /// Returns false when there was none.
    mutating func step(
        isUrgent: (LongRead) -> Bool,
        _ body: (inout RangeAnswer) -> Bool
    ) -> Bool {
        var preparing = 0
        let ready = self.ranges.indices.filter { place in
            guard self.ranges[place].isFlowing else {
                preparing += 1
                return preparing <= Self.preparingMax
            }
            return !self.ranges[place].isBlocked || isUrgent(self.ranges[place].range)
        }
        guard let place = ready.first(where: { $0 > self.turn }) ?? ready.first else {
            return false
        }
        self.turn = place
        if body(&self.ranges[place]) { self.ranges.remove(at: place) }
        return true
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
