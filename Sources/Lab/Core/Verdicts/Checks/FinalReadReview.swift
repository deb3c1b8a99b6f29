import Checkers
import Faults
import Histories
import LabEvents
import Timelines

/// Whether the members that should serve at the end of a run have answered.
struct FinalReadReview {
    private let analysis: RunAnalysis
    private let model: any DataModel

    init(of analysis: RunAnalysis, model: any DataModel) {
        self.analysis = analysis
        self.model = model
    }

    var result: CheckResult {
        let replicas = self.unreadableReplicas
        return CheckResult(
            .finalReadsSucceeded,
            doubts: [self.missingRead] + replicas.doubts,
            remarks: replicas.remarks
        )
    }

    /// Doubts a run in which an added member of a system never served the requests that its peers serve.
    func addedMembers(after findings: Findings) -> CheckResult {
        let hasRecovered = !findings.doubts.contains { $0.reason == .noRecovery }
        return CheckResult(.addedMembersServed, doubts: hasRecovered ? [self.idleNewMember] : [])
    }

    /// The lack of a final read through a member from which the run demands progress.
    private var missingRead: Undecided? {
        let history = self.analysis.history
        // `FinalAnswers` does this for a user-defined workload.
        guard !history.hasOwnWorkload, let plan = history.events(of: ProgressEvent.self).last?.event
        else { return nil }
        let start = history.events(of: RunPhase.self).last { $0.event == .final }?.time ?? .min
        let label = history.labels.firstIndex(of: History.finalLabel)
        let served = history.operations.filter {
            Int($0.label) == label && $0.outcome == .ok && $0.call >= start
                && history.operationClass($0) == .read
        }.map { Int($0.member) }
        let unread = plan.members.filter {
            history.members.firstIndex(of: $0).map(served.contains) != true
        }
        guard plan.needsOnlyOne ? served.isEmpty : !unread.isEmpty else { return nil }
        let names = plan.needsOnlyOne ? "any endpoint" : unread.joined(separator: ", ")
        return Undecided(.noFinalRead, "No final read succeeded through \(names).")
    }

    /// The members of a system that must answer, and fail their last final read.
    ///
    /// Each is a doubt, or a remark if it is excused.
    private var unreadableReplicas: (doubts: [Undecided], remarks: [String]) {
        let history = self.analysis.history
        guard !history.hasEtcdAPI, !history.hasOwnWorkload,
            let label = history.labels.firstIndex(of: History.finalLabel)
        else {
            return ([], [])
        }
        var doubts: [Undecided] = []
        var remarks: [String] = []
        let finalReads = history.operations.filter { Int($0.label) == label && $0.member >= 0 }
        for member in history.membersDueToAnswer(.read).sorted() {
            let reads = finalReads.filter { history.members[Int($0.member)] == member }
            guard let last = reads.last, last.outcome != .ok else { continue }
            let error = history.labels[Int(last.error)].escapingControls
            let failure =
                "\(member) served at first, but its final read ends with \"\(error)\"."
            if self.analysis.faults.haveDamaged(member, at: last.call) {
                remarks.append("\(failure) That is allowed, because the lab had damaged its files.")
            } else if self.model.countsLostWrites
                || Self.wasRepeated(last, among: reads, in: history)
            {
                let remedy = "Read logs/\(member).log, or raise clientTimeout if it is only slow."
                doubts.append(Undecided(.noFinalRead, "\(failure) \(remedy)"))
            } else {
                // Older releases tried the final read of a register only twice.
                remarks.append(
                    "\(failure) It may still have been loading its data, and the lab did not wait for that."
                )
            }
        }
        return (doubts, remarks)
    }

    private static func wasRepeated(
        _ read: Operation,
        among reads: [Operation],
        in history: History
    ) -> Bool {
        let key = history.valueSteps(of: read).first?.key
        return reads.count { history.valueSteps(of: $0).first?.key == key } > 2
    }

    private var idleNewMember: Undecided? {
        let history = self.analysis.history
        let voters = self.analysis.timeline.voters(at: self.analysis.duration)
        for wanted in [OperationClass.read, .write] {
            for member in history.addedMembers(dueToServe: wanted)
            where voters.contains(member) && !self.analysis.faults.haveDamaged(member, at: .max) {
                let index = history.members.firstIndex(of: member)
                let requests = history.operations.filter {
                    Int($0.member) == index && history.operationClass($0) == wanted
                }
                guard let last = requests.last, !requests.contains(where: { $0.outcome == .ok })
                else { continue }
                let error = history.labels[Int(last.error)].escapingControls
                return Undecided(
                    .noRecovery,
                    "\(member) was added, but unlike its peers it served no \(wanted); the last ended with \"\(error)\"."
                )
            }
        }
        return nil
    }
}
