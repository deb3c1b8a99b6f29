package import Faults
package import Histories
package import LabEvents
import Platform
import Synchronization

/// The current state of a run, which its tasks share and the progress line shows.
package final class LiveRunState: Sendable {
    package struct Wait: Sendable, Equatable {
        /// Completes "waiting for".
        let subject: String
        /// On the monotonic clock.
        let start: Int64

        package init(for subject: String, since start: Int64) {
            self.subject = subject
            self.start = start
        }
    }

    package struct Snapshot: Sendable, Equatable {
        package var phase = RunPhase.setup
        /// Who leads; empty while nobody does.
        package var leader = ""
        /// The newest term seen.
        package var term: Int64 = 0
        /// The faults that have begun, by number, each in its newest state.
        package var faults: [FaultRecord] = []
        /// The faults that the schedule has asked for and that have not been confirmed, by step.
        package var injections: [Int: Fault] = [:]
        /// The first violation the online check found.
        package var finding: Violation?
        /// The reason why the online check has stopped.
        package var checkProblem: String?
        /// The online check has seen the operations that returned by this time of the run's clock.
        package var checkedUntil = Int64.min
        /// What its last check left undecided.
        package var checkDoubt: String?
        /// The number of commands from the live board that are in progress.
        package var commands = 0
        /// The start of the load on the monotonic clock.
        package var loadStart: Int64?
        var isLoadStopped = false
        /// The time by which a sequential schedule is behind its plan, in nanoseconds.
        var overrun: Int64 = 0
        var isScheduleDone = false
        /// The members whose hosts were lost, which makes the run inconclusive.
        var lostMembers: Set<String> = []
        var hasSupervisor = true
        /// What the lab is waiting for, the innermost last.
        package var waits: [Wait] = []
        /// The members that have ended by themselves with an error, and have not started again.
        package var exitedMembers: Set<String> = []

        package var violation: String? { self.finding?.sentence }

        package var endsEarly: Bool {
            self.finding != nil || !self.hasSupervisor || self.isLoadStopped
        }

        package var active: [FaultRecord] {
            self.faults.filter { $0.effectiveStart != nil && $0.effectiveEnd == nil }
        }

        package init() {}
    }

    private let state = Mutex(Snapshot())
    private let loadPreparation = Mutex<(@Sendable () -> Void)?>(nil)

    package init() {}

    package var snapshot: Snapshot { self.state.withLock { $0 } }

    /// Sets what is done at the last moment before the load begins.
    func beforeLoad(_ action: @escaping @Sendable () -> Void) {
        self.loadPreparation.withLock { $0 = action }
    }

    package func enter(_ phase: RunPhase) {
        if phase == .load { self.loadPreparation.withLock { $0 }?() }
        self.state.withLock {
            $0.phase = phase
            if phase == .load { $0.loadStart = MonotonicClock.now() }
        }
    }

    /// Notes who leads, nobody with an empty name.
    package func leads(_ member: String, term: Int64) {
        self.state.withLock {
            $0.leader = member
            $0.term = member.isEmpty ? max($0.term, term) : term
        }
    }

    /// Shows a wait in the progress line, until `end` is called with the result.
    func beginWait(for subject: String) -> Wait {
        let wait = Wait(for: subject, since: MonotonicClock.now())
        self.state.withLock { $0.waits.append(wait) }
        return wait
    }

    func end(_ wait: Wait) { self.state.withLock { $0.waits.removeAll { $0 == wait } } }

    func noteExit(of member: String) { self.state.withLock { _ = $0.exitedMembers.insert(member) } }

    func noteStart(of member: String) {
        self.state.withLock { _ = $0.exitedMembers.remove(member) }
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

    /// Notes the fault that a step is injecting; nil when the injection is over.
    func note(injection fault: Fault?, ofStep step: Int) {
        self.state.withLock { $0.injections[step] = fault }
    }

    func loseSupervisor() { self.state.withLock { $0.hasSupervisor = false } }

    package func stopLoad() { self.state.withLock { $0.isLoadStopped = true } }

    func note(overrun: Int64) { self.state.withLock { $0.overrun = overrun } }

    /// Ends the load of a sequential schedule in the regular way.
    func finishSchedule() { self.state.withLock { $0.isScheduleDone = true } }

    var isLoadOver: Bool { self.state.withLock { $0.endsEarly || $0.isScheduleDone } }

    package func stopChecking(_ reason: String) { self.state.withLock { $0.checkProblem = reason } }

    package func checked(until time: Int64, doubt: String? = nil) {
        self.state.withLock { ($0.checkedUntil, $0.checkDoubt) = (time, doubt) }
    }

    /// Admits a command from the live board, until `endCommand`; false unless the load is running.
    package func beginCommand() -> Bool {
        self.state.withLock {
            guard $0.phase == .load, !$0.endsEarly else { return false }
            $0.commands += 1
            return true
        }
    }

    package func endCommand() { self.state.withLock { $0.commands -= 1 } }

    /// Whether load and faults must end: a violation was found, the supervisor is gone, or it was asked for.
    package var endsEarly: Bool { self.state.withLock { $0.endsEarly } }

    /// Notes what the online check found; the first finding stays.
    package func violated(_ finding: Violation) {
        self.state.withLock { $0.finding = $0.finding ?? finding }
    }
}
