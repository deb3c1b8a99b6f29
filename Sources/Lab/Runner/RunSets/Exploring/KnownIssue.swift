import ClusterModel
import Histories

/// An issue of etcd whose evidence a violation has, in a release that has the issue.
///
/// It labels findings, and never steers a search.
package struct KnownIssue: Sendable {
    package let number: Int
    let title: String
    /// The first patch releases of 3.4, 3.5 and 3.6 without it.
    ///
    /// A series that is missing never had it, and one with `.max` has no fix.
    private let fixes: [Int]
    private let matches: @Sendable (ViolationContext) -> Bool

    private init(
        _ number: Int,
        _ title: String,
        fixes: [Int],
        matches: @escaping @Sendable (ViolationContext) -> Bool
    ) {
        self.number = number
        self.title = title
        self.fixes = fixes
        self.matches = matches
    }

    private init(_ bug: ReleaseTable.Bug, matches: @escaping @Sendable (ViolationContext) -> Bool) {
        self.init(bug.issue, bug.title, fixes: bug.fixes, matches: matches)
    }

    init?(resembling context: ViolationContext) {
        guard context.history.hasEtcdAPI else { return nil }
        let versions = context.releases
        // Replaced data and users are other causes of wrong data, unless the witness itself shows the cause.
        guard
            context.finding.kind.subject != .data
                || context.isKind(.failedTookEffect) && context.showsFailedTransaction
                || !context.hasReplacedData && !context.history.hasUsers && !context.losesMostData,
            let issue = Self.all.first(where: {
                versions.contains(where: $0.affects) && $0.matches(context)
            })
        else { return nil }
        self = issue
    }

    private func affects(_ version: String) -> Bool {
        guard let parts = version.wholeMatch(of: /3\.(\d+)\.(\d+)/), let minor = Int(parts.1),
            let patch = Int(parts.2), self.fixes.indices.contains(minor - 4)
        else { return false }
        return patch < self.fixes[minor - 4]
    }

    /// The first match applies.
    package static let all = [
        Self(18667, "a failed transaction takes effect", fixes: [.max, .max, .max]) {
            $0.showsFailedTransaction
        },
        Self(ReleaseTable.repeatedApply) {
            $0.hasCrashAroundDefrag && ($0.isSingleMember ? $0.isAhead : $0.isDivergence)
        },
        Self(17780, "the revision decreases after a crash during a compaction", fixes: [32, 14]) {
            $0.isBehind && $0.hasCompactedDeletion && $0.losesOnlyLastWrites
        },
        Self(ReleaseTable.lossOnSingleMember) {
            $0.isSingleMember && $0.losesOnlyLastWrites
        },
        Self(ReleaseTable.divergenceAfterCrash) {
            $0.isDivergence && $0.hasCrashInApply && !$0.isSingleMember
        },
        Self(20418, "a linearizable read is stale after a pause", fixes: [42, 28, 9]) {
            $0.isStaleRead && $0.hasRecentStallOfMember && !$0.hasCrash
        },
        Self(15247, "a renewed lease is revoked after a stall", fixes: [31, 13]) {
            $0.isKind(.leaseEarly) && $0.hasRecentStall
        },
        Self(15220, "a progress notification is out of order with events", fixes: [25, 8]) {
            ($0.isKind(.watchBookmarkable) || $0.finding.feature == .staleProgress)
                && !$0.missesDeletion
        },
        Self(15271, "a watch repeats events after a snapshot", fixes: [25, 8]) {
            ($0.isKind(.watchUnique, .watchOrdered) || $0.finding.feature == .needlessCancellation)
                && $0.hasSnapshot
        },
        Self(20221, "a watch on a future revision gets earlier events", fixes: [38, 22, 2]) {
            $0.finding.feature == .earlyEvent && $0.hasSnapshot
        },
        Self(18089, "a watch misses a deletion at the compaction revision", fixes: [34, 16]) {
            $0.missesDeletion
        },
        Self(19179, "a watch misses a deletion after a resumed compaction", fixes: [36, 18]) {
            context in
            context.compactionOfMissedDeletion.map { context.hasRestart(after: $0.call) } ?? false
        },
    ]
}
