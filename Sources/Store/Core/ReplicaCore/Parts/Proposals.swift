import Basics
import Raft

/// This member's proposals, from the request until they are applied or abandoned.
struct Proposals {
    /// The requests that wait for their proposals to be applied.
    var pending: PendingTable
    /// The proposals that Raft has not accepted yet and their size, including cancelled ones.
    var queue: [Proposal] = []
    var queuedBytes = 0
    var held = HeldProposals()
    /// Proposals with IDs under `below` went to an earlier leader; `since` is when the new term was
    /// noticed, and `deadline` is set once an entry of that term is applied.
    var orphans: (below: UInt64, since: UInt64, deadline: UInt64?)?
    /// The tick at which a pending NOSPACE alarm was proposed.
    var alarmTick: UInt64?

    /// The latest term in which proposals could be passed to Raft.
    private var term: UInt64 = 0
    /// A scratch buffer for encoding entries.
    private var encoder = WireWriter()

    init(firstID: UInt64) {
        self.pending = PendingTable(firstID: firstID)
    }

    /// The approximate memory of the outstanding proposals.
    var bytes: Int { max(self.pending.openBytes, self.queuedBytes) }

    /// Encodes a message into an array without spare capacity.
    mutating func encode<Message: WireMessage>(_ message: Message) -> [UInt8] {
        self.encoder.removeAll()
        message.write(to: &self.encoder)
        // The pointer does not leave the closure, and the array is a copy.
        return unsafe self.encoder.bytes.withUnsafeBufferPointer { unsafe Array($0) }
    }

    /// Queues an entry whose request ID is `pending.nextID`; a nil token means that no response is
    /// needed.
    mutating func add(
        _ entry: Entry,
        _ token: UInt64?,
        _ kind: PendingKind,
        term: UInt64,
        isOwn: Bool,
        at now: UInt64
    ) {
        let proposal = Proposal(
            id: token == nil ? 0 : self.pending.nextID,
            term: term,
            isOwn: isOwn || token == nil,
            entry: entry
        )
        self.pending.open(token, kind, start: now, bytes: proposal.bytes)
        self.queuedBytes += proposal.bytes
        self.queue.append(proposal)
    }

    /// Withdraws the selected proposals of clients that Raft has not taken, and returns their tokens.
    mutating func withdrawQueued(where isSelected: (UInt64) -> Bool) -> [UInt64] {
        let ids = self.queue.filter {
            !$0.isOwn && self.pending.token(of: $0.id).map(isSelected) == true
        }.map(\.id)
        return self.dequeue(Set(ids)).compactMap { self.pending.take($0)?.token }
    }

    /// Removes the proposals made at or before `tick`; `isWithdrawn` marks those that never reached
    /// Raft.
    mutating func takeOldest(before tick: UInt64) -> [(PendingTable.Slot, isWithdrawn: Bool)] {
        var slots: [PendingTable.Slot] = []
        while let slot = self.pending.takeOldest(before: tick) { slots.append(slot) }
        let withdrawn = Set(self.dequeue(Set(slots.map(\.id))))
        return slots.map { ($0, withdrawn.contains($0.id)) }
    }

    /// Removes proposals from the queue, and returns the ids of those that were in it.
    private mutating func dequeue(_ ids: Set<UInt64>) -> [UInt64] {
        guard !ids.isEmpty else { return [] }
        // All proposals without a waiting caller share the id 0.
        let ids = ids.subtracting([0])
        let queued = self.queue.map(\.id).filter(ids.contains)
        self.queue.removeAll { ids.contains($0.id) }
        self.queuedBytes = self.queue.reduce(0) { $0 + $1.bytes }
        return queued
    }

    /// On a term change, marks the proposals already passed to Raft as possibly lost with the old
    /// leader.
    mutating func noteOrphans(in term: UInt64, at now: UInt64) {
        guard self.term != term else { return }
        self.term = term
        let queued = self.queue.lazy.map(\.id).filter { $0 != 0 }
        let first = queued.min { Int64(bitPattern: $0 &- $1) < 0 }
        self.orphans = (below: first ?? self.pending.nextID, since: now, deadline: nil)
    }
}

/// An entry that waits to be proposed.
struct Proposal {
    /// The request ID in `PendingTable`; 0 if no response is needed.
    var id: UInt64
    /// If not 0, the entry is proposed only while this member is the leader of that term.
    ///
    /// For example, an expired lease's revocation must not be forwarded to a new leader, which has
    /// reset the lease's TTL.
    var term: UInt64
    /// Whether the proposal is internal, so that no client would retry it.
    var isOwn: Bool
    var entry: Entry

    /// The approximate memory use, including a fixed overhead per proposal.
    var bytes: Int { self.entry.data.count + 256 }
}
