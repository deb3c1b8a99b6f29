#if PlantedBugs

import Basics
import Simulator

#if PlantedBugs
import PlantedBugs
#endif

extension PlantedBug {
    /// The checks that are expected to see it, whichever of them looks first; none for a bug that
    /// no run can show.
    ///
    /// A mistake in the log shows as the first property that a run happens to break, so that some
    /// have more than one; a member that finds that its log is not its cluster's breaks `running`.
    var expectedChecks: [Property] {
        switch self {
        case .voteNotPersisted, .voteSentBeforeSync, .voteForEverybody: [.singleVote]
        case .voteForShorterLog, .earlierTermCommitted, .leaderCountsItselfEarly, .learnerCounted:
            [.leaderCompleteness, .stateMachineSafety]
        case .appendAnsweredBeforeSync, .logCutBelowCommit: [.durableAcknowledgement, .running]
        case .syncSkipped: [.durableAcknowledgement, .running, .start]
        case .previousTermUnchecked, .conflictKept, .overwrittenEntriesReturn:
            [.logMatching, .running, .stateMachineSafety]
        case .heartbeatCommitsUnmatched: [.stateMachineSafety]
        case .snapshotWithoutMembership: [.equalReplicas, .electionSafety, .running]
        case .overlappingChanges, .campaignTwoChangesBehind:
            [.electionSafety, .leaderCompleteness, .candidateConfiguration]
        case .readWithoutQuorum, .staleLeaseRead, .readJoinsRunningRound, .readIDReused,
            .transactionHalfApplied, .proposedWriteRedirected:
            [.linearizability]
        case .revisionFalls: [.linearizability, .watches]
        case .consistentIndexAhead, .appliedTwice: [.equalReplicas, .linearizability]
        case .consistentIndexBehind: [.equalReplicas, .linearizability, .running, .start]
        case .tornTailAccepted: [.logMatching, .running]
        case .snapshotBeforeCommit: [.start]
        case .snapshotBehindIndex: [.running]
        case .compactRevisionForgotten: [.equalReplicas, .linearizability, .watches]
        case .versionForgotten, .leaseKeysForgotten: [.equalReplicas, .linearizability]
        case .boundaryTombstoneLost, .watchDropsAtSnapshot, .watchDropsWhenBlocked,
            .watchTellsTooEarly, .progressAheadOfEvents, .previousPairIsCurrent:
            [.watches]
        case .leaseRevokedByDeposed, .keepAliveByDeposed, .leaseTimeLost: [.leases]
        case .voteRequestWithoutCommit, .changeCommitNotPersisted: [.election]
        case .lateReadAnswerDropped: [.progress, .distance]
        case .backlogUnbounded: [.boundedMemory]
        case .restoredLogTrusted: [.lostDataRefused]
        case .logCompactedDuringCatchUp: [.catchUp]
        case .stalledLeaderKeepsLeading: [.handover]
        case .leaseTimeCountsInStall, .waitingRenewalIgnored: [.leaseRenewal]
        case .rightsAskedByProposer, .deniedWhileBehind, .readRightsAskedEarly,
            .comparisonNeedsNoRight:
            [.rights]
        case .snapshotWithoutRoles: [.rights, .equalReplicas]
        }
    }
}

#endif
