import Checkers
import ClusterModel
import Faults
import Histories
import LabEvents
import Timelines

/// The facts of a violation and of its run by which known issues are told apart.
struct ViolationContext {
    private static let second: Int64 = 1_000_000_000

    let finding: Violation
    let history: History
    /// The end of the witness.
    let end: Int64
    /// The faults before that time, and the times of the crashes among them.
    private let faults: [FaultRecord]
    private let crashes: [Int64]
    private let witness: [Operation]

    init(of finding: Violation, in analysis: RunAnalysis) {
        let history = analysis.history
        self.witness = finding.witness.map { history.operations[$0] }
        let times =
            self.witness.map(\.ret).filter { $0 != .max }
            + finding.messages.map { history.watchBatches[$0].time }
        let crash =
            finding.kind == .memberCrash
            ? history.crashes.map(\.time).min() : nil
        let end = times.max() ?? crash ?? .max
        let records = analysis.faults.filter { $0.requestedStart <= end && !$0.didNothing }
        self.end = end
        (self.finding, self.history, self.faults) = (finding, history, records)
        self.crashes = records.filter { $0.fault.has(.interruptsWrites) }.map {
            $0.effectiveStart ?? $0.requestedStart
        }
    }

    func isKind(_ kinds: Violation.Kind...) -> Bool { kinds.contains(self.finding.kind) }

    /// Whether the witness ends with a stale read, which may be a transaction without appends.
    var isStaleRead: Bool {
        guard self.finding.name == IsolationAnomaly.staleRead.rawValue, let last = self.witness.last
        else { return self.isKind(.staleRead) }
        return self.history.operationClass(last) == .read
    }

    /// Whether a response lacks a write that an earlier one had.
    var isBehind: Bool { self.isKind(.staleRead, .writeInThePast, .duplicateRevision, .lostWrite) }
    /// Whether a response has a revision that the requests do not explain.
    var isAhead: Bool {
        self.isKind(.failedTookEffect, .unexplainedRevision, .neverWritten, .duplicateExecution)
    }
    /// Members with different data give any of these, depending on the next request.
    var isDivergence: Bool {
        self.isBehind || self.isAhead || self.isKind(.membersDiffer, .wrongAnswer)
    }
    var isSingleMember: Bool { self.history.members.count == 1 }

    /// Whether the store has gone back by only its last writes, and not by most of its data.
    var losesOnlyLastWrites: Bool {
        guard self.isBehind, self.witness.count == 2, let crash = self.crashes.last else {
            return false
        }
        let older = self.history.operations.filter {
            $0.ret < crash - Self.second && $0.outcome == .ok
        }
        return self.witness[1].revision >= max(2, (older.map(\.revision).max() ?? 0) - 1)
            && self.witness[1].revision > self.witness[0].revision / 2
    }

    /// Whether the store has gone back by over half of its revisions after a crash, which no known issue does.
    var losesMostData: Bool {
        guard self.isBehind, self.hasCrash, self.witness.count == 2, self.witness[1].outcome == .ok
        else { return false }
        let older = self.history.operations.filter { $0.outcome == .ok && $0.ret <= self.end }
        return self.witness[1].revision < (older.map(\.revision).max() ?? 0) / 2
    }

    /// The member that gave the last wrong response; nil if the witness has none.
    private var member: String? {
        let index =
            self.finding.messages.last.map { self.history.watchBatches[$0].member }
            ?? self.witness.last?.member
        return index.flatMap { self.history.members.dropFirst(Int($0)).first }
    }

    /// The releases of etcd that can have caused it.
    ///
    /// Wrong data outlasts an upgrade, and may come from any member. A watch depends only on its member.
    var releases: [String] {
        let subject = self.finding.kind.subject
        return self.history.stores(
            of: subject == .watches ? self.member : nil,
            during: (subject == .data ? .min : self.recentTime)...self.end
        ).filter { $0.kind?.has(.etcdRelease) == true }.map(\.version)
    }

    /// The earliest time of a cause that leaves no trace in the data.
    private var recentTime: Int64 {
        min(self.witness.last?.call ?? self.end, self.end) - 10 * Self.second
    }

    /// The compaction at whose revision a watch skipped a deletion.
    var compactionOfMissedDeletion: Operation? {
        guard case .missedDeletion(let revision) = self.finding.feature else { return nil }
        return self.history.operations.first {
            $0.kind == .compaction && $0.outcome != .fail && $0.argument == revision
        }
    }

    var missesDeletion: Bool { self.compactionOfMissedDeletion != nil }
    var hasCrash: Bool { !self.crashes.isEmpty }

    /// Whether the member of the wrong response was restarted after a time.
    func hasRestart(after time: Int64) -> Bool {
        self.faults.contains {
            ($0.fault.has(.interruptsWrites) || $0.fault.has(.restartsMembers)
                || $0.fault.keepsDown)
                && self.hitsMember($0) && $0.end ?? .max >= time
        }
    }

    private func hitsMember(_ record: FaultRecord) -> Bool {
        self.member.map(record.resolved.contains) ?? false
    }

    private var recentStalls: [FaultRecord] {
        self.faults.filter { $0.fault.has(.stalls) && $0.end ?? .max >= self.recentTime }
    }
    var hasRecentStall: Bool { !self.recentStalls.isEmpty }
    var hasRecentStallOfMember: Bool { self.recentStalls.contains(where: self.hitsMember) }

    /// Whether a member crashed during or after its own defragmentation.
    var hasCrashAroundDefrag: Bool {
        self.faults.filter { $0.fault.has(.interruptsWrites) }.contains { crash in
            crash.fault.crashPoint?.group == .defrag
                || self.faults.contains {
                    $0.fault.has(.defragments) && $0.requestedStart <= crash.end ?? .max
                        && $0.resolved.contains(where: crash.resolved.contains)
                }
        }
    }
    var hasCrashInApply: Bool {
        self.faults.map(\.fault).contains {
            $0.has(.interruptsWrites) && [.apply, .backend].contains($0.crashPoint?.group)
        }
    }
    /// Whether the member of the wrong response installed a snapshot; the history lacks the time.
    var hasSnapshot: Bool {
        self.history.events(of: SymptomEvent.self).contains {
            $0.event.kind == .installedSnapshot && $0.event.member == self.member
        }
    }
    /// Whether an operation has replaced data, which is another possible cause of wrong data.
    var hasReplacedData: Bool {
        self.faults.filter { !$0.hasSparedAll }.map(\.fault).contains {
            $0.has(.swapsFiles) || $0.has(.startsEpoch) || $0.has(.damagesFiles)
        }
    }

    /// Whether one of the last compactions before a crash, in small batches, was at a revision that only deleted keys.
    var hasCompactedDeletion: Bool {
        guard !self.history.values(ofFlag: "compaction-batch-limit").isEmpty
        else { return false }
        // The last one may not have reached the member.
        let revisions = self.crashes.suffix(self.history.members.count).flatMap { time in
            self.history.operations.filter {
                $0.kind == .compaction && $0.outcome != .fail && $0.call < time
            }.suffix(2).map(\.argument)
        }
        return self.history.operations.contains {
            revisions.contains($0.revision) && self.history.wrote($0)
                && self.history.steps[$0.success].allSatisfy {
                    if case .delete = $0 { true } else { false }
                }
        }
    }

    /// Whether the data differs as it would if a transaction that failed on a read had been applied.
    ///
    /// The other members apply it at once, so the next requests show it. A single member applies it
    /// when it replays its log, which adds revisions and removes none.
    var showsFailedTransaction: Bool {
        let failures = self.history.operations.filter {
            $0.outcome == .fail && $0.call <= self.end && self.history.operationClass($0) == .write
                && [.store(.compacted), .store(.futureRevision)].contains(
                    self.history.errorKind(of: $0)
                )
        }
        if self.isKind(.failedTookEffect) {
            return failures.contains { self.witness.map(\.call).contains($0.call) }
        }
        if self.isSingleMember {
            return self.isAhead && failures.contains { $0.call < self.crashes.last ?? .min }
        }
        guard let first = failures.first, self.isDivergence else { return false }
        let isSoon = self.witness.contains { $0.call < first.ret + 2 * Self.second }
        return isSoon && !self.crashes.contains { $0 < first.call }
    }
}

extension History {
    /// The stores that one member or all members ran during a time, each as its kind and version.
    func stores(
        of member: String? = nil,
        during time: ClosedRange<Int64> = .min ... .max
    ) -> [(kind: StoreKind?, version: String)] {
        let rosters = self.events(of: RosterEvent.self).filter { $0.time <= time.upperBound }
        let current = rosters.lastIndex { $0.time <= time.lowerBound }
        let listed = rosters.dropFirst(current ?? 0).flatMap(\.event.entries)
            .filter { member == nil || $0.member == member }
            .map { (StoreKind(rawValue: $0.kind), $0.version) }
        guard current == nil else { return listed }
        let initial = (self[.store] ?? "").split(separator: ", ").map { $0.split(separator: " ") }
        return listed
            + initial.map { (StoreKind(rawValue: String($0.first ?? "")), String($0.last ?? "")) }
    }
}
