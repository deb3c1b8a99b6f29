import Checkers
import Faults
import Histories
import Verdicts

/// The features of a violation and its run by which known issues are told apart.
struct ViolationContext {
    let finding: Violation
    let history: History
    /// The faults before the end of the witness, and the time of each member's last crash among them.
    private let faults: [Fault]
    private let crashes: [Int64]
    private let end: Int64

    init(of finding: Violation, in course: RunCourse) {
        let end = finding.witness.map { course.history.operations[$0].ret }.max() ?? .max
        let records = course.faults.filter { $0.requestedStart <= end && !$0.didNothing }
        self.end = end
        (self.finding, self.history, self.faults) = (finding, course.history, records.map(\.fault))
        self.crashes = course.history.members.compactMap { member in
            records.last {
                $0.fault.has(.interruptsWrites) && $0.hit.contains(member)
            }.map { $0.effectiveStart ?? $0.requestedStart }
        }
    }

    func isKind(_ kinds: Violation.Kind...) -> Bool { kinds.contains(self.finding.kind) }

    var isInData: Bool { self.finding.kind.subject == .data }
    var isBehind: Bool { self.isKind(.staleRead, .writeInThePast, .duplicateRevision, .lostWrite) }
    /// Members with different data give any of these, depending on the next request.
    var isDivergence: Bool {
        self.isBehind
            || self.isKind(.failedTookEffect, .unexplainedRevision, .membersDiffer, .wrongAnswer)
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
    var hasSnapshot: Bool {
        self.history.events(of: SymptomEvent.self).contains { $0.event.kind == .installedSnapshot }
    }

    /// Whether one of the last compactions before a crash, in small batches, was at a revision that only deleted keys.
    var hasCompactedDeletion: Bool {
        guard !self.history.values(ofFlag: "compaction-batch-limit").isEmpty
        else { return false }
        // The last one may not have reached the member.
        let revisions = self.crashes.flatMap { time in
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

    /// Whether a transaction that writes was rejected for the revision of a read, before the witness ended.
    var hasFailedRead: Bool {
        self.history.operations.contains {
            $0.outcome == .fail && $0.call <= self.end && self.history.operationClass($0) == .write
                && self.history.labels[Int($0.error)].contains("required revision")
        }
    }
}
