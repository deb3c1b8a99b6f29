import Checkers
import Faults
package import Histories
import LabEvents
import Timelines
package import Workloads

/// A data model without revisions, whose operations are `ValueStep`s.
package protocol ValueModel: DataModel {
    var verbs: [Verb] { get }
    /// The two of them that the canary and the final reads use.
    var writeVerb: Verb { get }
    var readVerb: Verb { get }
    /// Whether a key is a collection that only grows.
    var keepsEveryWrite: Bool { get }
}

extension ValueModel {
    package var hasRevisions: Bool { false }
    package var hasTransactions: Bool { self.writeVerb.isTransactional }
    package var countsLostWrites: Bool { self.keepsEveryWrite }
    package var writeNoun: String { self.writeVerb.name }

    package func canary() -> any CanarySource {
        ValueCanary(
            write: self.writeVerb,
            read: self.readVerb,
            keepsEveryWrite: self.keepsEveryWrite
        )
    }

    package func write(_ value: Symbol, to key: Symbol) -> WorkloadOperation.Request {
        .values([ValueStep(self.writeVerb, key: key, value: value)])
    }

    package func read(_ key: Symbol) -> WorkloadOperation.Request {
        .values([ValueStep(self.readVerb, key: key)])
    }

    package func finalReads(
        of keys: [Symbol],
        symbols: inout SymbolTable
    ) -> [WorkloadOperation.Request] {
        keys.map(self.read)
    }

    package func unsettledKeys(in history: History) -> [Symbol] {
        self.keepsEveryWrite ? FinalElements(of: history).unsettledKeys : []
    }
}

extension RunCourse {
    /// The member that led during all final reads; nil if that is unknown.
    ///
    /// A cluster with two claimants has not recovered, and a leader on a damaged disk may still be
    /// copying its data from the others.
    var finalLeader: String? {
        let hasRecovered = !self.history.events(of: Undecided.self).contains {
            [.noRecovery, .faultNotHealed].contains($0.event.reason)
        }
        guard hasRecovered, let start = self.timeline.start(of: .final) else { return nil }
        let end = self.history.events(of: ProgressEvent.self).last?.time ?? self.duration
        let span = self.timeline.leaders.first {
            $0.time.contains(start) && $0.time.upperBound >= end
        }
        guard let leader = span?.member, !self.faults.haveDamaged(leader, at: start) else {
            return nil
        }
        return leader
    }
}
