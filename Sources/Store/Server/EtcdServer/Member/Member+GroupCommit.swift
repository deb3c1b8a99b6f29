import NIOCore
import ReplicaCore

extension Member {
    /// Decides whether this turn leaves the waiting writes to a later one, and schedules that turn.
    func postponeWritesIfGathering() -> Bool {
        guard self.core.isLeader else { return false }
        let (waiting, uncommitted) = self.core.writeCounts
        guard self.groupCommit.holds(waiting: waiting, uncommitted: uncommitted, at: self.now)
        else {
            return false
        }
        // The timer of an earlier group is kept, and its turn sets the next one.
        guard !self.hasGroupTimer else { return true }
        self.hasGroupTimer = true
        let wait = TimeAmount.nanoseconds(self.groupCommit.deadline - self.now)
        self.loop.assumeIsolated().scheduleTask(in: wait) {
            self.hasGroupTimer = false
            self.scheduleTurn()
        }
        return true
    }
}
