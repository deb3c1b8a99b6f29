import ClusterModel
import Faults
import Launchers

/// The revision at which a restored cluster goes on.
///
/// Revisions that repeat make fencing tokens repeat, and leave the caches of watchers stale.
extension ClusterAdmin {
    /// It exceeds the writes that the lab has not seen, as those of a lost majority.
    private static let revisionMargin: Int64 = 1_000_000_000

    /// The highest revision that a member shows now.
    var highestRevision: Int64 { self.roster.observer.observations.map(\.revision).max() ?? 0 }

    /// The amount to add to the revision of a backup; 0 for a lab cluster, which rehearses etcd's restore.
    func defaultBump(after revision: Int64) async -> Int64 {
        guard await self.roster.cluster.isOrWasInstalled else { return 0 }
        let recorded = self.roster.directory.cachedRecord?.restoredRevision ?? 0
        return max(revision, recorded, self.highestRevision) + Self.revisionMargin - revision
    }

    /// A result if a restore has gone back behind a revision that clients may have seen.
    func noteOnRepeatedRevisions(
        after pending: PendingOperation,
        upTo served: Int64
    ) -> [ProbeResult] {
        guard !self.isOwnedByRun, let restored = pending.restoredRevision, restored < served else {
            return []
        }
        let detail =
            "went back from revision \(served) to \(restored), so fencing tokens repeat and watchers miss"
            + " changes; --bump-revision and --mark-compacted prevent that"
        return [.result("cluster", detail)]
    }
}

extension PendingOperation {
    /// The revision with which the members will start; nil unless it is a restore.
    var restoredRevision: Int64? {
        guard case .restore(_, let bump) = self.fault.operation else { return nil }
        return self.backupRevision.map { $0 + bump }
    }
}
