import Faults
import Histories
import Verdicts

/// An issue of etcd whose symptom a violation resembles.
///
/// It labels findings, and never steers a search.
struct KnownIssue: Hashable, Sendable {
    let number: Int
    let title: String
    /// The first patch releases of 3.4, 3.5 and 3.6 without it; empty if it is open.
    private let fixes: [Int]

    private init(_ number: Int, _ title: String, fixes: [Int]) {
        self.number = number
        self.title = title
        self.fixes = fixes
    }

    init?(resembling finding: Finding, in course: RunCourse) {
        guard
            let store = course.history.header.first(where: { $0.name == "store" })?.value
                .wholeMatch(of: /etcd 3\.(\d+)\.(\d+)/),
            let minor = Int(store.1), let patch = Int(store.2),
            let issue = Self.candidates(for: finding, in: course).first(where: {
                $0.fixes.isEmpty || patch < $0.fixes.dropFirst(max(0, minor - 4)).first ?? 0
            })
        else { return nil }
        self = issue
    }

    private static func candidates(for finding: Finding, in course: RunCourse) -> [KnownIssue] {
        let history = course.history
        let end = finding.witness.map { history.operations[$0].ret }.max() ?? .max
        let faults = course.faults.filter { $0.requestedStart <= end }.map(\.fault)
        let hasCrash = faults.contains { $0.signal != nil || $0.kind == .failedSync }
        let hasDefrag = faults.contains { $0.kind == .defrag || $0.crashPoint?.group == .defrag }
        let hasSnapshot = history.events(of: SymptomEvent.self).contains {
            $0.event.kind == .installedSnapshot
        }
        let hasCompaction = history.operations.contains { $0.kind == .compaction }
        let deletions = Set(
            history.operations.filter {
                history.wrote($0)
                    && history.steps[$0.success].allSatisfy {
                        if case .delete = $0 { true } else { false }
                    }
            }.map(\.revision)
        )
        let hasCompactedDeletion =
            history.operations.last {
                $0.kind == .compaction && $0.outcome != .fail && $0.call < end
            }.map { deletions.contains($0.argument) } ?? false
        let hasStall = faults.contains { [.pause, .slowDisk, .delay].contains($0.kind) }
        let isState =
            !["watch-", "lease-", "member-", "lock-"].contains(where: finding.kind.hasPrefix)
            || finding.kind == "watch-differs"
        let isBehind = ["stale-read", "write-in-the-past", "duplicate-revision", "lost-write"]
            .contains(finding.kind)
        let isGap =
            ["watch-bookmarkable", "watch-resumable", "watch-atomic", "watch-reliable"].contains(
                finding.kind
            )
            && finding.detail.contains("the deletion of")
        let hasFailedRead = history.operations.contains {
            $0.outcome == .fail && history.operationClass($0) == .write
                && history.labels[Int($0.error)].contains("required revision")
        }
        let rules: [(Bool, KnownIssue)] = [
            (
                isState && hasFailedRead,
                Self(18667, "a failed transaction takes effect on other members", fixes: [])
            ),
            (
                isState && hasCrash && hasDefrag && !isBehind,
                Self(
                    14685,
                    "entries are applied twice after a crash around a defragmentation",
                    fixes: [0, 6]
                )
            ),
            (
                isBehind && hasCrash && hasCompactedDeletion,
                Self(
                    17780,
                    "the revision decreases after a crash during a compaction",
                    fixes: [32, 14]
                )
            ),
            (
                isState && hasCrash && history.members.count == 1,
                Self(14370, "a single member loses an acknowledged write", fixes: [21, 5])
            ),
            (
                isState && hasCrash && !history.hasUsers,
                Self(13766, "members diverge after a crash during an apply", fixes: [0, 3])
            ),
            (
                finding.kind == "stale-read" && hasStall && !hasCrash,
                Self(20418, "a linearizable read is stale after a pause", fixes: [42, 28, 9])
            ),
            (
                finding.kind == "lease-early-expiry" && hasStall,
                Self(15247, "a stalled leader revokes renewed leases", fixes: [31, 13])
            ),
            (
                ["watch-bookmarkable", "watch-revision"].contains(finding.kind)
                    && finding.detail.contains("progress")
                    && (!hasCompaction || !finding.detail.contains("the deletion of")),
                Self(15220, "a progress notification is out of order with events", fixes: [25, 8])
            ),
            (
                (["watch-unique", "watch-ordered"].contains(finding.kind)
                    || finding.detail.contains("kept all of its pending events")) && hasSnapshot,
                Self(15271, "a watch repeats events after a snapshot", fixes: [25, 8])
            ),
            (
                finding.kind == "watch-resumable" && hasSnapshot
                    && finding.detail.contains("before its start"),
                Self(20221, "a watch on a future revision gets earlier events", fixes: [38, 22, 2])
            ),
            (
                isGap && hasCompaction,
                Self(
                    18089,
                    "a watch misses a deletion at the compaction revision",
                    fixes: [34, 16]
                )
            ),
            (
                isGap && hasCompaction,
                Self(
                    19179,
                    "a watch misses a deletion after a resumed compaction",
                    fixes: [36, 18]
                )
            ),
        ]
        return rules.filter(\.0).map(\.1)
    }
}
