import NIOCore
import Platform
import Raft
import ReplicaCore

/// The writes that a leader holds back for `GroupCommit`; its own stay in the core's queue.
struct GatheredWrites {
    var policy = GroupCommit()
    /// The proposals of other members. To the core, their wait is a delay in the network.
    var forwarded: [Message] = []
    var hasTimer = false
}

extension Member {
    /// Whether this turn leaves the waiting writes to a later one; otherwise the core gets the forwarded ones.
    func holdsWrites() -> Bool {
        let forwarded = self.gathered.forwarded.reduce(0) { $0 + $1.entries.count }
        let (queued, uncommitted) = self.core.writeCounts
        if self.core.isLeader,
            self.gathered.policy.holds(
                waiting: queued + forwarded,
                uncommitted: uncommitted,
                at: self.now
            )
        {
            self.scheduleTurnAtDeadline()
            return true
        }
        for message in self.gathered.forwarded { self.core.receive(message) }
        self.gathered.forwarded.removeAll(keepingCapacity: true)
        return false
    }

    /// The timer of an earlier group is kept, since it is due first and its turn sets the next one.
    private func scheduleTurnAtDeadline() {
        guard !self.gathered.hasTimer else { return }
        self.gathered.hasTimer = true
        let wait = TimeAmount.nanoseconds(self.gathered.policy.deadline - self.now)
        self.loop.assumeIsolated().scheduleTask(in: wait) {
            self.gathered.hasTimer = false
            self.scheduleTurn()
        }
    }
}
