#if PlantedBugs
import PlantedBugs
#endif

/// The unanswered ReadIndex requests of a member, and the reads that wait for them.
///
/// A slow request may be lost, so it is retried under a new ID. It may also be merely late, so every
/// attempt stays open. An answer confirms the reads that arrived before its attempt began: those of
/// that attempt and of all earlier ones.
///
/// An attempt is dropped once its answer would confirm no read. Reads time out, so no attempt is
/// kept for longer than a request may wait.
struct ReadRound {
    struct Attempt {
        let id: UInt64
        /// The tick at which it began.
        var tick: UInt64
        /// The lessor's tick when it began, up to which its answer confirms leadership.
        let leaseTick: UInt64
        /// Whether an earlier attempt was unanswered when it began.
        let isRetry: Bool
        /// The reads that arrived before it began, and are in no earlier attempt.
        var reads: [PendingRead]
    }

    /// The open attempts, oldest first.
    private(set) var attempts: [Attempt] = []

    var isRunning: Bool { !self.attempts.isEmpty }

    var reads: [PendingRead] { self.attempts.flatMap(\.reads) }

    mutating func add(_ attempt: Attempt) { self.attempts.append(attempt) }

    /// Removes and returns an attempt; nil if it is not open.
    mutating func take(_ id: UInt64) -> Attempt? {
        self.attempts.firstIndex { $0.id == id }.map { self.attempts.remove(at: $0) }
    }

    /// Removes and returns an attempt and all earlier ones, oldest first; none if it is not open.
    mutating func take(through id: UInt64) -> [Attempt] {
        guard let place = self.attempts.firstIndex(where: { $0.id == id }) else { return [] }
        defer { self.attempts.removeSubrange(...place) }
        return Array(self.attempts[...place])
    }

    /// Removes the attempts whose answers would confirm no read, and returns their IDs.
    mutating func dropUnneeded() -> [UInt64] {
        #if PlantedBugs
        // This bug repeats one ID until it is answered, whichever reads wait by then.
        if PlantedBug.readIDReused.isAlive { return [] }
        #endif
        let ids = self.attempts.prefix(while: \.reads.isEmpty).map(\.id)
        self.attempts.removeFirst(ids.count)
        return ids
    }

    /// Removes and returns the selected reads.
    mutating func takeReads(where isTaken: (PendingRead) -> Bool) -> [PendingRead] {
        var taken: [PendingRead] = []
        for place in self.attempts.indices {
            PendingReads.move(from: &self.attempts[place].reads, to: &taken, where: isTaken)
        }
        return taken
    }
}

#if PlantedBugs

extension ReadRound {
    /// Adds reads to an attempt that began before they arrived, for the planted bugs.
    mutating func joinLatest(_ reads: [PendingRead], at tick: UInt64) {
        self.attempts[self.attempts.count - 1].reads += reads
        self.attempts[self.attempts.count - 1].tick = tick
    }
}

#endif
