import ClusterModel
import Faults
import Histories
import LabEvents
import Timelines

extension RunAnalysis {
    /// The first damage to the files of a store without checksums, after which it may do anything.
    var damageByDesign: Int64? {
        // The files of a service are damaged only on request, in order to see the result.
        guard self.history.hasEtcdAPI else { return nil }
        let hasChecksums = self.history.stores().allSatisfy {
            $0.kind?.has(.checksums) == true
        }
        let damage = self.faults.first { $0.fault.has(.damagesFiles) && !$0.hasSparedAll }
        return hasChecksums ? nil : damage?.requestedStart
    }

    /// The anomalies that the audit recorded, and those that the history shows.
    var anomalies: [(time: Int64, event: AnomalyEvent)] {
        self.history.events(of: AnomalyEvent.self) + self.refusalsForSpace
    }

    /// The panics of Go's runtime, as for a nil pointer or a bad index, which only a change of the member's files excuses.
    var runtimeErrors: [(time: Int64, crash: MemberCrash)] {
        self.history.events(of: MemberCrash.self).filter { time, crash in
            crash.isPanic && crash.firstLine?.contains("runtime error") ?? false
                && crash.machineError == nil
                && !self.faults.haveDamaged(crash.member, at: time)
                && !self.faults.contains {
                    $0.requestedStart <= time && $0.resolved.contains(crash.member)
                        && !$0.hasSparedAll
                        && ($0.fault.has(.damagesFiles)
                            || $0.fault.has(.forgetsEntries) && time <= $0.end ?? time)
                }
        }.map { ($0.time, $0.event) }
    }

    /// With the alarm NOSPACE, a cluster still serves reads and deletions.
    private var refusalsForSpace: [(time: Int64, event: AnomalyEvent)] {
        let history = self.history
        let refused = history.operations.first { operation in
            history.errorKind(of: operation) == .noSpace && operation.kind == .transaction
                && !(history.steps[operation.success] + history.steps[operation.failure]).contains {
                    if case .put = $0 { true } else { false }
                }
        }
        let sentence = "A request that only reads or deletes was refused for lack of space."
        return refused.map { [($0.ret, AnomalyEvent("refused-for-space", sentence))] } ?? []
    }
}
