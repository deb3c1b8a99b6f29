import EtcdAPI
import Raft

#if PlantedBugs
import PlantedBugs
#endif

extension ReplicaCore {
    /// Whether requests that need a leader are refused, so that their clients try another member.
    public var isRedirecting: Bool {
        self.options.redirectsWithoutLeader && self.raft.leader == 0 && self.leadership.told == 0
            && self.now - self.leadership.lostAt >= UInt64(self.options.electionTicks)
    }

    /// Refuses the requests that wait for a leader.
    ///
    /// Their clients resend them. A proposal that Raft has appended or forwarded may still be committed, so it
    /// keeps waiting.
    func redirectWaiting(where isRedirectable: (UInt64) -> Bool) {
        guard self.isRedirecting else { return }
        let writes = self.proposals.withdrawQueued(where: isRedirectable)
        let reads = self.reads.takeUnasked(where: isRedirectable).compactMap(\.token)
        for token in writes + reads { self.answer(token, .redirected) }
        #if PlantedBugs
        while PlantedBug.proposedWriteRedirected.isAlive,
            let token = self.proposals.pending.takeOldest(before: self.now)?.token
        {
            self.answer(token, .redirected)
        }
        #endif
    }
}
