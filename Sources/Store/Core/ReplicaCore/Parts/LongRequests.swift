import MVCC

/// Long-running requests, which advance by one step in each `flush`.
struct LongRequests {
    /// The tokens of Compact requests that wait for physical compaction to finish.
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

    /// Removes all requests, and returns their tokens.
    mutating func takeAll() -> [UInt64] {
        defer { self = LongRequests() }
        return self.compactionWaiters + self.hashings.map(\.token) + self.ranges.takeAll()
    }
}

/// A HashKV under way.
struct Hashing {
    var token: UInt64
    /// The revision asked for, 0 for the current one.
    var revision: Int64
    /// Nil until hashing starts, and when it must restart.
    var hashing: KeyspaceHashing?
}

/// The chunked response to a large range or read-only transaction.
///
/// A gRPC message is prefixed with its length, so the server buffers the first chunks. If there are
/// more, a separate pass measures the rest, which is then streamed at the client's pace.
struct RangeAnswer {
    enum Phase {
        case buffering(bytes: Int)
        /// A copy of the read scans ahead to compute the size of the remaining response.
        case measuring(LongRead, bytes: Int)
        case flowing
    }

    let token: UInt64
    var range: LongRead
    var phase = Phase.buffering(bytes: 0)
    /// Whether flow control has blocked the client's stream.
    var isBlocked = false
    /// The most memory that sorting took while the response was measured.
    var sortingBytes = 0

    var isFlowing: Bool { if case .flowing = self.phase { true } else { false } }
}

/// The large reads in progress; each `flush` advances one of them, round-robin.
struct LongRanges {
    /// How many reads may buffer or measure at once; the others wait, which bounds memory.
    private static var preparingMax: Int { 4 }

    /// Oldest first.
    private var ranges: [RangeAnswer] = []
    private var turn = 0
    /// Large reads that are postponed until a received snapshot has replaced the backend.
    var waiting: [PendingRead] = []
    /// The server's limit for the size of a chunk; one row may exceed it.
    var chunkBytesMax = Int.max

    var isEmpty: Bool { self.ranges.isEmpty }

    mutating func begin(_ token: UInt64, _ range: LongRead) {
        self.ranges.append(RangeAnswer(token: token, range: range))
    }

    mutating func block(_ token: UInt64, _ isBlocked: Bool) {
        guard let place = self.ranges.firstIndex(where: { $0.token == token }) else { return }
        self.ranges[place].isBlocked = isBlocked
    }

    /// The tokens of the blocked reads that `isSelected` accepts, oldest first.
    func blocked(where isSelected: (LongRead) -> Bool) -> [UInt64] {
        self.ranges.filter { $0.isBlocked && isSelected($0.range) }.map(\.token)
    }

    /// Calls `body` on the next read that is not blocked, and removes it if `body` returns true.
    ///
    /// Returns false if no read could advance.
    mutating func step(_ body: (inout RangeAnswer) -> Bool) -> Bool {
        var preparing = 0
        let ready = self.ranges.indices.filter { place in
            if self.ranges[place].isBlocked { return false }
            if self.ranges[place].isFlowing || self.ranges[place].range.isComparing { return true }
            preparing += 1
            return preparing <= Self.preparingMax
        }
        guard let place = ready.first(where: { $0 > self.turn }) ?? ready.first else {
            return false
        }
        self.turn = place
        if body(&self.ranges[place]) { self.ranges.remove(at: place) }
        return true
    }

    /// Whether physical compaction at this revision could delete rows that any of the reads still
    /// needs.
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
