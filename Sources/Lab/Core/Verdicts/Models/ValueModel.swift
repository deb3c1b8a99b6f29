import Checkers
import Faults
import Histories
import Workloads

/// A data model without revisions, whose operations are `ValueStep`s.
protocol ValueModel: DataModel {
    var writeVerb: ValueStep.Verb { get }
    var readVerb: ValueStep.Verb { get }
    /// Whether a key is a collection that only grows.
    var keepsEveryWrite: Bool { get }
}

extension ValueModel {
    var hasRevisions: Bool { false }
    var hasTransactions: Bool { self.writeVerb.isTransactional }
    var countsLostWrites: Bool { self.keepsEveryWrite }
    var writeNoun: String { self.writeVerb.rawValue }

    func canary() -> any CanarySource {
        ValueCanary(
            write: self.writeVerb,
            read: self.readVerb,
            keepsEveryWrite: self.keepsEveryWrite
        )
    }

    func write(_ value: Symbol, to key: Symbol) -> WorkloadOperation.Request {
        .values([ValueStep(self.writeVerb, key: key, value: value)])
    }

    func read(_ key: Symbol) -> WorkloadOperation.Request {
        .values([ValueStep(self.readVerb, key: key)])
    }

    func finalReads(of keys: [Symbol], symbols: inout SymbolTable) -> [WorkloadOperation.Request] {
        keys.map(self.read)
    }

    func unsettledKeys(in history: History) -> [Symbol] {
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
