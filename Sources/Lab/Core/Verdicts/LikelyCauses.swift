import Checkers
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

extension RunEvaluation {
    /// The likely causes of a verdict other than Holds.
    var likelyCauses: [String] {
        [
            self.forcedDeletion, self.interruptedCalls, self.missingSyncs, self.idleDisk,
            self.containerKills,
            self.alarms, self.symptoms, self.slowFileReads, self.ownPrograms, self.busyMachine,
        ].flatMap { $0 }
    }

    /// The step that an Inconclusive verdict names first.
    var firstFailedStep: FaultRecord? {
        self.analysis.faults.first { $0.outcome != .effective }
    }

    /// The time by which the data was first seen to be lost or wrong; nil if it never was.
    private var wrongDataTime: Int64? {
        let operations = self.analysis.history.operations
        let otherKinds: [Violation.Kind] = [
            .memberCrash, .memberList, .twoLeaders, .exclusive, .exitStatus,
        ]
        let violations = self.outcome.violations.filter { !otherKinds.contains($0.kind) }
        let times = violations.map { violation -> Int64 in
            let witness = violation.witness.filter { operations.indices.contains($0) }
            return witness.map { operations[$0].ret }.max() ?? .max
        }
        if let first = times.min() { return first }
        let hasLoss = self.results.contains { $0.name == .lostAcks && $0.status == .violated }
        return hasLoss ? Int64.max : nil
    }

    private var forcedDeletion: [String] {
        guard !self.analysis.history.hasEtcdAPI, let time = self.wrongDataTime
        else { return [] }
        let forced = self.analysis.faults.filter {
            $0.fault.isForced && $0.fault.has(.discardsData) && $0.requestedStart <= time
        }
        guard let first = forced.first else { return [] }
        let steps = forced.count == 1 ? "\"\(first.fault)\"" : "\(forced.count) steps"
        return [
            "Possible cause: --force skipped the check of the other members' copies, so \(steps)"
                + " may have deleted the last copy of a write. Repeat the run without --force."
        ]
    }

    /// A member can mistake the error for an answer, such as that a file is absent, and show it much later.
    private var interruptedCalls: [String] {
        guard self.status == .violated else { return [] }
        let events = self.analysis.history.events(of: InterruptedCallEvent.self)
        let members = Set(events.map(\.event.member)).sorted()
        guard !members.isEmpty else { return [] }
        return [
            "Possible cause: a signal interrupted a system call of \(members.joined(separator: ", ")) that the lab"
                + " had intercepted. Even stat or a write to a file can then fail with EINTR, which Linux alone"
                + " would not do. Install the signal handlers with SA_RESTART, and repeat the run."
        ]
    }

    private var idleDisk: [String] {
        guard self.status == .inconclusive, self.missingSyncs.isEmpty,
            let failed = self.firstFailedStep, failed.fault.mechanism == .disk,
            let disk = failed.fault.disk, failed.earlyEnd == nil,
            let probe = failed.probes.first(where: { !$0.passed }), probe.phase == .during
        else { return [] }
        let call = disk.effect.needsWrites ? "write" : "sync"
        let marks = failed.probes.filter { $0.name == probe.name }.map(\.mark)
        let remedy =
            if marks.contains(.unaffectedIO) {
                "Configure the member to use plain writes and syncs, or leave this fault out."
            } else if marks.contains(.noFiles) {
                "The member has no data in its data directory. Make it keep its files there, or leave this fault out."
            } else if disk.file == nil {
                "Configure the member to \(call) more often, or leave this fault out."
            } else {
                "Check --file, or lengthen the fault."
            }
        return [
            "Cause: \"\(failed.fault)\" acts only on \(call)s, and the lab saw none that it could affect. \(remedy)"
        ]
    }

    private var missingSyncs: [String] {
        let needsSyncs = self.analysis.faults.contains {
            $0.fault.has(.cutsPower)
                || $0.fault.requirements.contains(.syncCalls) && $0.outcome == .ineffective
        }
        guard needsSyncs, self.analysis.setup.skipsSyncs else { return [] }
        return [
            "Cause: with unsafe-no-fsync the members never sync, so a power loss loses writes, and faults on syncs have no effect."
        ]
    }

    private var containerKills: [String] {
        let kill = self.analysis.history.events(of: ContainerEvent.self).last {
            $0.event.cause != nil
        }?.event
        guard let kill, let cause = kill.cause else { return [] }
        return [
            "Possible cause: \(kill.member) was killed \(cause). See the key container in the cluster file."
        ]
    }

    private var alarms: [String] {
        let corrupt =
            "Cause: the store raised the alarm CORRUPT. Find the member with ternctl endpoint"
            + " hashkv --cluster, and replace it."
        return self.spaceAlarm + (self.hasError(.corruptCluster) ? [corrupt] : [])
    }

    /// The first request that the store refused for lack of space, unless a fault kept the quota full.
    package var firstSpaceRefusal: Int64? {
        let history = self.analysis.history
        guard self.hasError(.noSpace) else { return nil }
        let fills = self.analysis.faults.filter { $0.fault.has(.fillsQuota) }
        return history.operations.first { operation in
            history.errorKind(of: operation) == .noSpace
                && !fills.contains {
                    $0.requestedStart <= operation.ret
                        && ($0.isStuck || operation.call <= $0.effectiveEnd ?? .max)
                }
        }?.call
    }

    private var spaceAlarm: [String] {
        let faults = self.analysis.faults
        let fills = faults.filter { $0.fault.has(.fillsQuota) }
        let refusal = self.firstSpaceRefusal
        guard refusal != nil || fills.isEmpty && self.hasError(.noSpace) else {
            return []
        }
        let isReplayed = faults.contains {
            $0.fault.has(.rejoins) && $0.requestedStart > fills.first?.requestedStart ?? .max
                && $0.requestedStart < refusal ?? .min
        }
        return [
            isReplayed
                ? "Cause: the alarm NOSPACE returned after \(fills[0].fault). A member that joins later replays the"
                    + " fault's writes from the Raft log; schedule \(fills[0].fault) last, or raise quota-backend-bytes."
                : "Cause: the store raised the alarm NOSPACE. Raise quota-backend-bytes, or compact,"
                    + " defragment and disarm the alarm."
        ]
    }

    private var symptoms: [String] {
        let symptoms = self.analysis.history.events(of: SymptomEvent.self).map(\.event)
        var causes: [String] = []
        let witnesses =
            symptoms.filter { $0.kind == .expiredCertificate }.map(\.member)
            + (self.hasError(.expiredCertificate) ? ["the clients"] : [])
        // With expire-cert the lab issues all certificates, so only a wrong clock can expire another.
        let faults = self.analysis.faults.map(\.fault)
        let isPlanned =
            faults.contains { $0.has(.expiresCertificates) }
            && faults.allSatisfy { !$0.has(.shiftsClocks) }
        if !witnesses.isEmpty, !isPlanned {
            causes.append(
                "Possible cause: \(witnesses.joined(separator: ", ")) reported an expired certificate."
                    + " Check the dates with tern pki inspect, and the members' clocks."
            )
        }
        for symptom in symptoms where symptom.kind == .installedSnapshot {
            // Each fault may put the member behind once.
            guard
                symptom.count > 1
                    + self.analysis.faults.count(where: { $0.hit.contains(symptom.member) })
            else { continue }
            causes.append(
                "Possible cause: \(symptom.member) installed \(Figures.quantity(symptom.count, "snapshot")),"
                    + " so it kept falling behind the leader's log. Raise snapshot-count, or lower the rate."
            )
        }
        return causes
    }

    private var slowFileReads: [String] {
        let isLimitUndecided = self.results.contains {
            $0.status == .inconclusive && $0.name.limitsAvailability
        }
        guard self.status == .inconclusive, isLimitUndecided, self.delayedStart != nil else {
            return []
        }
        return [
            "Possible cause: the members waited while the lab read or copied their files. Use less data or fewer files."
        ]
    }

    private var ownPrograms: [String] {
        guard self.status == .inconclusive, !self.analysis.isUnfinished else { return [] }
        return switch self.undecided.first?.reason {
        case .generator:
            [
                "Next: read logs/generator.log. The generator must keep printing requests, and flush each one at once."
            ]
        case .checker:
            [
                "Next: try the checker on operations.jsonl in the run's directory, and judge the run again with tern check --checker."
            ]
        default: []
        }
    }

    private var busyMachine: [String] {
        let hasMissedStep =
            self.analysis.faults.contains(where: \.missedItsPoint)
            || self.undecided.first?.reason == .faultNotInjected
        // A delay explains no line that a program has not printed.
        let isOfProgram =
            self.undecided.allSatisfy { $0.reason == .expectation }
            && self.results.allSatisfy {
                $0.status != .inconclusive || [.exclusive, .exitStatus].contains($0.name)
            }
        guard self.status == .inconclusive, !isOfProgram, let delay = self.analysis.delay,
            !delay.isOfGenerator, self.ownPrograms.isEmpty,
            delay.length >= 100_000_000, delay.isLong || !hasMissedStep
        else { return [] }
        if self.undecided.contains(where: { $0.reason == .noRecovery }) {
            return [
                "The lab ran up to \(SpanText.rounded(delay.length)) late, but that may not explain"
                    + " the missing recovery. Read the members' logs before you repeat the run."
            ]
        }
        return [
            "\(delay.isLong ? "Cause" : "Possible cause"): this machine was busy, and the lab ran up to"
                + " \(SpanText.rounded(delay.length)) late. Stop other work or lower the rate, and repeat the run."
        ]
    }

    private func hasError(_ kind: ErrorKind) -> Bool {
        self.analysis.history.errorKinds.contains(kind)
    }
}
