import NIOCore

/// The part of the `ResponseBudget` for one kind of response, and the queue of those that wait for it.
///
/// An account may grow while it holds less than a quarter of the room that is left, so that frozen
/// connections leave room for the others.
final class ResponsePool {
    struct Waiter {
        let isWanted: () -> Bool
        let resume: () -> Void
    }

    var bytesMax = 0
    private(set) var usedBytes = 0
    private var accounts: [ResponseAccount: Int] = [:]
    private var waiters: [ResponseAccount: CircularBuffer<Waiter>] = [:]
    /// The accounts that have waiters, in the order of their turns.
    private var turns: [ResponseAccount] = []
    /// The room at which none of them could go on; nil once one of them has shrunk or joined.
    private var refusedAt: Int?

    var room: Int { self.bytesMax - self.usedBytes }
    var hasWaiters: Bool { !self.turns.isEmpty }
    var waitingCount: Int { self.waiters.values.reduce(0) { $0 + $1.count } }

    /// The most that one read counts with, so that a huge one does not hold up all others.
    var responseBytesMax: Int { self.bytesMax / 3 }

    /// Whether stalled responses have to make room.
    var isShort: Bool { self.room <= (self.hasWaiters ? self.bytesMax / 4 : 0) }

    /// Whether a new response may begin, once `resumeWaiters` has run.
    func admits(_ account: ResponseAccount) -> Bool {
        self.waiters[account] == nil && self.hasRoom(in: account)
    }

    private func hasRoom(in account: ResponseAccount) -> Bool {
        if account.isStreaming { return self.room > 0 }
        let held = self.accounts[account] ?? 0
        // Small reads, and writes that return little, never wait for other connections.
        let isUrgent = account.kind == .smallRead || account.kind == .write
        return 4 * held < self.room || isUrgent && held < ResponseBudget.smallBytesMax
    }

    func add(_ bytes: Int, to account: ResponseAccount) {
        self.usedBytes += bytes
        let held = self.accounts[account, default: 0] + bytes
        self.accounts[account] = held == 0 ? nil : held
        if bytes < 0, self.waiters[account] != nil { self.refusedAt = nil }
    }

    func enqueue(_ waiter: Waiter, in account: ResponseAccount) {
        if self.waiters[account] == nil {
            self.turns.append(account)
            self.refusedAt = nil
        }
        self.waiters[account, default: []].append(waiter)
    }

    /// Gives the accounts one call each in turn; one that is at its limit keeps its place.
    func resumeWaiters() {
        guard self.hasWaiters, self.room > self.refusedAt ?? .min else { return }
        var place = 0
        while place < self.turns.count {
            guard self.hasRoom(in: self.turns[place]) else {
                place += 1
                continue
            }
            let account = self.turns.remove(at: place)
            let waiter = self.waiters[account]?.popFirst()
            if self.waiters[account]?.isEmpty == false {
                self.turns.append(account)
            } else {
                self.waiters[account] = nil
            }
            if let waiter, waiter.isWanted() { waiter.resume() }
        }
        self.refusedAt = self.room
    }

    func dropUnwantedWaiters() {
        self.waiters = self.waiters.compactMapValues { waiters in
            let wanted = waiters.filter { $0.isWanted() }
            return wanted.isEmpty ? nil : CircularBuffer(wanted)
        }
        self.turns.removeAll { self.waiters[$0] == nil }
    }
}
