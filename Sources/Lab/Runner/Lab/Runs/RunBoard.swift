package import Faults
import Synchronization

/// What is going on in a run right now, for the progress line and for deciding.
package final class RunBoard: Sendable {
    package struct Snapshot: Sendable, Equatable {
        /// The part of the run: setup, load, recovery or final.
        package var phase = "setup"
        /// Who leads; empty while nobody does.
        package var leader = ""
        /// The newest term seen.
        package var term: Int64 = 0
        /// The faults that have begun, by number, each in its newest state.
        package var faults: [FaultRecord] = []
        /// The first violation the online check found.
        package var violation: String?
        /// The members whose hosts were lost, which makes the run inconclusive.
        var lostMembers: Set<String> = []
        var hasSupervisor = true

        package var active: [FaultRecord] {
            self.faults.filter { $0.effectiveStart != nil && $0.effectiveEnd == nil }
        }

        package init() {}
    }

    private let state = Mutex(Snapshot())

    package init() {}

    package var snapshot: Snapshot { self.state.withLock { $0 } }

    package func enter(_ phase: String) {
        self.state.withLock { $0.phase = phase }
    }

    /// Notes who leads, nobody with an empty name.
    package func leads(_ member: String, term: Int64) {
        self.state.withLock {
            $0.leader = member
            $0.term = max($0.term, term)
        }
    }

    func lose(_ member: String) {
        self.state.withLock { _ = $0.lostMembers.insert(member) }
    }

    package func fault(_ record: FaultRecord) {
        self.state.withLock { state in
            if let index = state.faults.firstIndex(where: { $0.id == record.id }) {
                state.faults[index] = record
            } else {
                state.faults.append(record)
            }
        }
    }

    func loseSupervisor() { self.state.withLock { $0.hasSupervisor = false } }

    /// Whether load and faults must end, because a violation was found or the supervisor is gone.
    package var endsEarly: Bool { self.state.withLock { $0.violation != nil || !$0.hasSupervisor } }

    /// Notes what the online check found; the first finding stays.
    package func violated(_ sentence: String) {
        self.state.withLock { $0.violation = $0.violation ?? sentence }
    }
}
