import Checkers
import Histories

/// An issue of etcd whose symptom a violation resembles.
///
/// It labels findings, and never steers a search.
struct KnownIssue: Sendable {
    let number: Int
    let title: String
    /// The first patch releases of 3.4, 3.5 and 3.6 without it; empty if it is open.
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

    init?(resembling context: ViolationContext) {
        guard
            let store = context.history[.store]?.wholeMatch(of: /etcd 3\.(\d+)\.(\d+)/),
            let minor = Int(store.1), let patch = Int(store.2),
            let issue = Self.all.first(where: {
                ($0.fixes.isEmpty || patch < $0.fixes.dropFirst(max(0, minor - 4)).first ?? 0)
                    && $0.matches(context)
            })
        else { return nil }
        self = issue
    }

    /// The first match applies.
    private static let all = [
        Self(18667, "a failed transaction takes effect on other members", fixes: []) {
            $0.isDivergence && $0.hasFailedRead && ($0.history.members.count > 1 || $0.hasCrash)
        },
        Self(
            14685,
            "entries are applied twice after a crash around a defragmentation",
            fixes: [0, 6]
        ) {
            $0.isInData && $0.hasCrash && $0.hasDefrag && !$0.history.hasUsers
                && (!$0.isBehind || $0.history.members.count > 1)
        },
        Self(17780, "the revision decreases after a crash during a compaction", fixes: [32, 14]) {
            $0.isBehind && $0.hasCrash && $0.hasCompactedDeletion
        },
        Self(14370, "a single member loses an acknowledged write", fixes: [21, 5]) {
            $0.isInData && $0.hasCrash && $0.history.members.count == 1
        },
        Self(13766, "members diverge after a crash during an apply", fixes: [0, 3]) {
            $0.isInData && $0.hasCrash && !$0.history.hasUsers
        },
        Self(20418, "a linearizable read is stale after a pause", fixes: [42, 28, 9]) {
            $0.isKind(.staleRead) && $0.hasStall && !$0.hasCrash && !$0.history.hasUsers
        },
        Self(15247, "a stalled leader revokes renewed leases", fixes: [31, 13]) {
            $0.isKind(.leaseEarly) && $0.hasStall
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
            $0.missesDeletion
        },
    ]
}
