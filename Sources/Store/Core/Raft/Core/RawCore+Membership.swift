#if PlantedBugs
import PlantedBugs
#endif

/// Configuration changes (thesis §4), which take effect when applied.
extension RawCore {
    /// Applies the configuration change of a committed entry.
    ///
    /// - Parameter change: The decoded change.
    /// - Returns: The new configuration.
    /// - Throws: `ConfChangeError` if the change is invalid. Every member then rejects it and keeps
    ///   its configuration.
    @discardableResult
    mutating func applyConfChange(_ change: ConfChangeV2) throws(ConfChangeError) -> ConfState {
        try self.membership.apply(change, lastIndex: self.log.lastIndex)
        switch self.role {
        case .leader: self.leadChanged()
        case .candidate, .preCandidate:
            // The campaign was started in the previous configuration.
            self.abandonCampaign()
        case .follower: break
        }
        return self.configuration.confState
    }

    /// Commits the log up to its second-to-last configuration change.
    ///
    /// A leader appends a change only after it has applied the previous one, so the log proves that
    /// commit even if the commit index was lost. A candidate is then at most one change behind its
    /// log, which keeps majorities overlapping. See "Recovery of a lost hard state" in
    /// `Sources/Store/README.md`.
    mutating func commitEarlierChanges() {
        #if PlantedBugs
        if PlantedBug.campaignTwoChangesBehind.isAlive { return }
        // This rule would prevent the two leaders that the planted bug is meant to cause.
        if PlantedBug.overlappingChanges.isAlive { return }
        #endif
        guard
            let changes = self.log.changes(after: self.log.committed, through: self.log.lastIndex),
            let previous = changes.dropLast().last
        else { return }
        // Bootstrap entries were not appended by a leader, so they prove no commit, and a prefix of
        // them is not a valid configuration.
        let isBootstrap = changes.last == UInt64(changes.count)
        if !isBootstrap { self.log.commit(to: previous) }
    }

    private mutating func leadChanged() {
        if !self.configuration.isVoter(self.transferTarget) { self.transferTarget = 0 }
        // A smaller quorum may have committed more.
        self.advanceCommit()
        self.sendAppends()
        self.confirmReads()
        if !self.isVoter, self.options.stepDownOnRemoval { self.leaveToOthers() }
    }

    /// Sends MsgTimeoutNow to the most up-to-date voter and steps down (thesis §4.2.2).
    ///
    /// This saves the cluster an election timeout. The caller has already sent the last entries and
    /// the commit index.
    private mutating func leaveToOthers() {
        var successor: Progress?
        for progress in self.progress where self.configuration.isVoter(progress.id) {
            if progress.match > successor?.match ?? 0 { successor = progress }
        }
        if let successor { self.send(Message(type: .timeoutNow, to: successor.id)) }
        self.becomeFollower(term: self.term, leader: 0)
    }

    /// Proposes to leave a joint configuration that has `autoLeave` set, once it is applied.
    mutating func leaveJointIfDue() {
        guard self.role == .leader, self.configuration.autoLeave else { return }
        guard self.log.applied >= self.pendingChange else { return }
        // An empty ConfChangeV2 has no data, so `uncommittedBytesMax` never rejects it.
        self.append([Entry(type: .confChangeV2)])
        self.pendingChange = self.log.lastIndex
        self.mustSendAppends = true
    }
}
