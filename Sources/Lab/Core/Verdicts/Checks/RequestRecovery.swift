import Faults
package import Histories
import LabEvents
import Timelines

/// The kinds of request of the workload that worked at first, but have not succeeded since the last heal.
///
/// A failure counts only if its member has acknowledged a write since the heal, and since that member's last
/// counted failure of the kind. So neither a slow election nor a standby's refusals count.
package struct RequestRecovery {
    package struct Kind {
        /// The workload's action, or the `op` of a user-defined workload.
        package let name: String
        fileprivate var hasWorked = false
        fileprivate var wasSentAgain = false
        fileprivate var hasRecovered = false
        /// The counted failures since its last success, or since the last heal.
        fileprivate var failures = 0
        /// The most failures in a row before the first fault, when a failure was an ordinary answer.
        fileprivate var usualFailures = 0
        fileprivate var lastError: UInt16 = 0
        /// The members whose last failure of this kind was counted, with their writes until then.
        fileprivate var writesAtFailure: [Int16: Int] = [:]

        /// Whether the lab has seen it fail since the last heal while other requests succeeded.
        package var hasFailed: Bool { self.failures > 0 }
        /// A kind that already failed before the first fault needs more failures in a row.
        fileprivate var isBroken: Bool { self.failures >= 5 + 3 * self.usualFailures }
    }

    /// In the order of their first requests.
    package private(set) var pending: [Kind] = []

    package init(of history: History) {
        let faults = history.faults
        guard let firstFault = faults.map(\.requestedStart).min(),
            let lastHeal = faults.lastHeal
        else { return }
        let damaged = history.members.map { faults.haveDamaged($0, at: .max) }
        let expectedErrors = ExpectedErrors(in: history)
        let hasWrites = history.operations.contains(where: history.wrote)
        var kinds = history.labels.map { Kind(name: $0) }
        var writes: [Int16: Int] = [:]
        var isHealed = false
        for operation in history.operations {
            if !isHealed, operation.call >= lastHeal {
                isHealed = true
                writes = [:]
                for index in kinds.indices {
                    kinds[index].failures = 0
                    kinds[index].writesAtFailure = [:]
                }
            }
            let member = operation.member
            // In a load of reads, any answer shows that the member serves.
            if hasWrites ? history.wrote(operation) : operation.outcome == .ok {
                writes[member, default: 0] += 1
            }
            guard let index = history.workloadLabel(of: operation) else { continue }
            kinds[index].wasSentAgain = isHealed
            if history.serves(operation, expecting: expectedErrors) {
                kinds[index].hasWorked = true
                kinds[index].hasRecovered = isHealed
                kinds[index].failures = 0
            } else if history.blamesStore(operation), member < 0 || !damaged[Int(member)],
                writes[member, default: 0] > kinds[index].writesAtFailure[member, default: 0]
            {
                kinds[index].writesAtFailure[member] = writes[member]
                kinds[index].failures += 1
                kinds[index].lastError = operation.error
                if operation.ret < firstFault {
                    kinds[index].usualFailures = max(
                        kinds[index].usualFailures,
                        kinds[index].failures
                    )
                }
            }
        }
        self.pending = kinds.filter { $0.hasWorked && !$0.hasRecovered }
        if !isHealed { for index in self.pending.indices { self.pending[index].failures = 0 } }
    }

    /// The doubt about the kinds that keep failing; nil if there is none.
    func failure(in history: History) -> Undecided? {
        let broken = self.pending.filter(\.isBroken)
        guard let first = broken.first else { return nil }
        let error = history.labels[Int(first.lastError)].escapingControls
        let others = broken.count > 1 ? " The same goes for \(Self.names(broken.dropFirst()))." : ""
        let remedy =
            history.hasOwnWorkload
            ? "Read the members' logs, or let the client answer ok if the refusal is by design."
            : "Read the members' logs, or raise duration if it needs more time."
        let sentence =
            "The request \(Self.names([first])) worked at first, but has only failed since the"
            + " last heal, most recently with \"\(error)\".\(others) \(remedy)"
        return Undecided(.noRecovery, sentence)
    }

    /// The kinds that the claim of progress leaves out; nil if it covers all.
    var omission: Evidence? {
        guard !self.pending.isEmpty else { return nil }
        let fact = self.pending.contains(where: \.wasSentAgain) ? "seen to work" : "sent"
        let rest = "of request not \(fact) again: \(Self.names(self.pending))"
        return Evidence(self.pending.count, "kind \(rest)", plural: "kinds \(rest)")
    }

    private static func names(_ kinds: some Collection<Kind>) -> String {
        let shown = kinds.prefix(3).map { "\"\($0.name.escapingControls)\"" }
        return (shown + (kinds.count > shown.count ? ["…"] : [])).joined(separator: ", ")
    }
}

extension History {
    /// The position of the label that the load gives such a request; nil for one that is not the workload's.
    fileprivate func workloadLabel(of operation: Operation) -> Int? {
        guard operation.process >= Self.firstFinalReadProcess else {
            return self.isReadAtResourceVersion(operation) ? nil : Int(operation.label)
        }
        // A first request is sent only once, and the canary's requests are not own ones.
        guard self.labLabel(of: operation) != Self.firstLabel else { return nil }
        return self.ownRequest(of: operation).flatMap { self.labels.firstIndex(of: $0.name) }
    }

    /// A wait for a lock also times out while another client holds it.
    fileprivate func blamesStore(_ failure: Operation) -> Bool {
        !self.wasWithheld(failure) && !(failure.kind == .lock && failure.outcome == .info)
    }
}
