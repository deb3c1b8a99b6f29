import Checkers
import ClusterModel
import Faults
import Histories
import Verdicts

/// The facts of a violation and of its run by which known issues are told apart.
struct ViolationContext {
    private static let second: Int64 = 1_000_000_000

    let finding: Violation
    let history: History
    /// The end of the witness.
    let end: Int64
    /// The faults before that time, and the times of the crashes among them.
    private let faults: [Fault]
    private let crashes: [Int64]
    private let witness: [Operation]

    init(of finding: Violation, in course: RunCourse) {
        let history = course.history
        self.witness = finding.witness.map { history.operations[$0] }
        let times =
            self.witness.map(\.ret).filter { $0 != .max }
            + finding.messages.map { history.watchBatches[$0].time }
        let crash =
            finding.kind == .memberCrash
            ? history.events(of: MemberCrash.self).map(\.time).min() : nil
        let end = times.max() ?? crash ?? .max
        let records = course.faults.filter { $0.requestedStart <= end && !$0.didNothing }
        self.end = end
        (self.finding, self.history, self.faults) = (finding, history, records.map(\.fault))
        self.crashes = records.filter { $0.fault.has(.interruptsWrites) }.map {
            $0.effectiveStart ?? $0.requestedStart
        }
    }

    func isKind(_ kinds: Violation.Kind...) -> Bool { kinds.contains(self.finding.kind) }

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

    /// Whether a watch skipped a deletion at the revision of a compaction.
    var missesDeletion: Bool {
        guard case .missedDeletion(let revision) = self.finding.feature else { return false }
        return self.history.operations.contains {
            $0.kind == .compaction && $0.outcome != .fail && $0.argument == revision
        }
    }

    var hasCrash: Bool { !self.crashes.isEmpty }
    var hasStall: Bool { self.faults.contains { $0.has(.stalls) } }
    var hasDefrag: Bool {
        self.faults.contains { $0.has(.defragments) || $0.crashPoint?.group == .defrag }
    }
    var hasCrashInApply: Bool {
        self.faults.contains {
            $0.has(.interruptsWrites) && [.apply, .backend].contains($0.crashPoint?.group)
        }
    }
    var hasSnapshot: Bool {
        self.history.events(of: SymptomEvent.self).contains { $0.event.kind == .installedSnapshot }
    }
    /// Whether an operation has replaced data, which is another possible cause of wrong data.
    var hasReplacedData: Bool {
        self.faults.contains {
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
                && self.history.labels[Int($0.error)].contains("required revision")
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
    /// The stores that members ran until a time, each as its kind and version.
    func stores(until end: Int64) -> [(kind: StoreKind?, version: String)] {
        let first = (self[.store] ?? "").split(separator: ", ").map { $0.split(separator: " ") }.map
        {
            (StoreKind(rawValue: String($0.first ?? "")), String($0.last ?? ""))
        }
        let later = self.events(of: RosterEvent.self).filter { $0.time > 0 && $0.time <= end }
        return first
            + later.flatMap(\.event.entries).map { (StoreKind(rawValue: $0.kind), $0.version) }
    }
}
