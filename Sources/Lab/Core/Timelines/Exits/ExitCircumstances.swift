package import ClusterModel
import Faults
import Histories
package import LabEvents

/// The situations in which the lab saw a member when its process ended.
package struct ExitCircumstances: Sendable, Hashable {
    /// In the order of `ExitSituation.allCases`.
    package var situations: [ExitSituation]
    /// Those that losses or delays may have caused.
    package var possible: [ExitSituation]

    package init(of crash: MemberCrash, at time: Int64, in analysis: RunAnalysis, _ cutOff: CutOff)
    {
        let exit = ObservedExit(crash: crash, time: time, analysis: analysis)
        func certainty(_ situation: ExitSituation) -> CutOff.Certainty? {
            cutOff.certainty(of: crash.member, startedAt: crash.startedAt, at: time, in: situation)
        }
        self.possible = [.lostService, .cutOff].filter { certainty($0) == .possible }
        self.situations = ExitSituation.allCases.filter {
            switch $0 {
            case .stopped: crash.sent?.asksToStop(at: time) ?? false
            case .lostService, .cutOff: certainty($0) == .certain
            case .removed: exit.isLeaving || exit.isJoining
            case .deposed: exit.isDeposed
            case .diskError: exit.hadDiskError
            case .damagedFiles: exit.hasDamagedFiles
            }
        }
    }
}

private struct ObservedExit {
    /// How long after a disk fault's heal or a hand-over a member may still exit because of it, in nanoseconds.
    private static let grace: Int64 = 2_000_000_000

    let crash: MemberCrash
    let time: Int64
    let analysis: RunAnalysis

    private var start: Int64 { self.crash.startedAt ?? .min }

    /// The steps so far that have acted on the member.
    private var steps: [FaultRecord] {
        self.analysis.faults.filter {
            $0.requestedStart <= self.time && $0.resolved.contains(self.crash.member)
                && !$0.spared.contains(self.crash.member)
        }
    }

    private var operationsInProgress: [FaultRecord] {
        self.steps.filter { $0.isOperation && self.time <= $0.end ?? .max }
    }

    /// When an operation first started the member on new or damaged files.
    private func firstStart(by operation: FaultRecord) -> Int64 {
        self.analysis.history.firstStart(of: self.crash.member, by: operation) ?? .max
    }

    /// Every process of a removal is leaving, and those of a replacement until the new member starts.
    var isLeaving: Bool {
        self.operationsInProgress.contains {
            guard $0.fault.has(.removesMember) else { return false }
            let successor = self.analysis.history.firstStart(of: self.crash.member, by: $0)
            return !$0.fault.has(.rejoins) || self.start < successor ?? $0.requestedStart
        }
    }

    /// A process that starts during a change of its membership may give up until the cluster accepts it.
    ///
    /// A member with etcd's API shows that by being ready. A panic is no refusal.
    var isJoining: Bool {
        let isAccepted = self.crash.wasReady && self.analysis.history.hasEtcdAPI
        return !isAccepted && !self.crash.isPanic
            && self.operationsInProgress.contains {
                $0.fault.has(.rejoins)
                    && self.start >= $0.requestedStart
                    && (!$0.fault.kind.damagesDisk || self.start >= self.firstStart(by: $0))
            }
    }

    /// The lab repeats a hand-over until its target leads, which deposes the leaders in between too.
    var isDeposed: Bool {
        let timeline = self.analysis.timeline
        return self.analysis.faults.contains { step in
            guard step.isLeaderTransfer, step.requestedStart <= self.time,
                self.time - Self.grace <= step.end ?? .max
            else { return false }
            let successors = timeline.leaders.filter {
                step.window(until: self.time).contains($0.time.lowerBound)
                    && $0.time.lowerBound <= self.time && !step.resolved.contains($0.member)
            }
            return timeline.lastLeader(upTo: step.requestedStart)?.member == self.crash.member
                || successors.contains { $0.member == self.crash.member }
        }
    }

    /// A process that was started after the heal has seen no error.
    var hadDiskError: Bool {
        self.steps.contains {
            $0.fault.has(.failsDisk) && self.start < $0.requestedEnd ?? .max
                && self.time - Self.grace <= $0.end ?? .max
        }
    }

    var hasDamagedFiles: Bool {
        let faults = self.analysis.faults
        // A power loss that the lab failed to complete may have corrupted the files.
        return faults.haveDamaged(self.crash.member, at: self.time)
            || self.steps.contains { $0.fault.has(.cutsPower) && $0.isStuck }
            || self.operationsInProgress.contains { operation in
                let first = self.firstStart(by: operation)
                if self.start < first {
                    return faults.haveDamaged(self.crash.member, at: operation.requestedStart - 1)
                }
                // A roster event precedes the start of the member's replacement.
                let isReplaced = self.analysis.history.events(of: RosterEvent.self).contains {
                    first < $0.time && $0.time < self.start
                }
                return operation.fault.kind.damagesDisk && !isReplaced
            }
    }
}
