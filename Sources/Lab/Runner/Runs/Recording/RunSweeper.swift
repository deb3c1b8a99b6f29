import Checkers
package import Faults
package import Histories
import LabEvents
package import Verdicts

/// Checks a history file while it grows, so that a run or the board's workload ends at its first violation.
///
/// Reading the file keeps the checks off the recorder's path, and they judge what was written.
package struct RunSweeper: Sendable {
    /// Asks the supervisor, and returns the part of a history whose faults are all known; nil if there is none yet.
    package typealias Confirmation = @Sendable (History) async throws -> History?

    private static let pace = SideWork(pauseMin: .milliseconds(250))

    private var tail: HistoryTail
    private var check: OnlineCheck
    private let expectations: Expectations
    private let isOnlyCheck: Bool
    private let confirmed: Confirmation
    private var evaluationDue = ContinuousClock.now
    /// The first open question of the last evaluation of the whole history.
    package private(set) var doubt: Undecided?

    /// With `isOnlyCheck` no verdict follows, so the whole history is judged as often as its cost allows.
    package init(
        path: String,
        against expectations: Expectations,
        isOnlyCheck: Bool = false,
        confirmed: @escaping Confirmation = { $0 }
    ) {
        self.expectations = expectations
        self.isOnlyCheck = isOnlyCheck
        self.confirmed = confirmed
        self.tail = HistoryTail(path: path)
        self.check = OnlineCheck(against: expectations)
    }

    /// Checks until there is a confirmed violation; nil when the task is cancelled first.
    ///
    /// After a check without one, `passed` gets the time of the last request that was checked.
    package mutating func run(
        passed: (Int64, Undecided?) async -> Void = { _, _ in }
    ) async throws -> Violation? {
        var due = ContinuousClock.now + Self.pace.pauseMin
        var checkedCount = 0
        while (try? await Task.sleep(until: due)) != nil {
            let begin = ContinuousClock.now
            let history = try await self.read()
            var violation: Violation?
            (self.check, violation) = await SideWork.compute { [check = self.check] in
                var check = check
                let violation = check.checkOrder(history)
                return (check, violation)
            }
            due = Self.pace.due(afterWorkFrom: begin)
            // The evaluation adds the circumstances of a violation.
            let judges = violation == nil ? .now >= self.evaluationDue : self.isOnlyCheck
            if judges { violation = await self.judge(history) ?? violation }
            if !self.isOnlyCheck {
                checkedCount = self.check.orderedCount
            } else if judges {
                checkedCount = history.operations.count
            }
            if let violation {
                if try await self.confirmed(history) != nil { return violation }
                self.check = OnlineCheck(against: self.expectations)
            } else if checkedCount > 0 {
                await passed(history.operations[checkedCount - 1].call, self.doubt)
            }
        }
        return nil
    }

    /// Judges the confirmed part of a history that has ended.
    package mutating func finish() async throws -> Violation? {
        guard let history = try await self.confirmed(self.read()) else { return nil }
        return await self.judge(history)
    }

    private mutating func read() async throws -> History {
        while try self.tail.readPart() { await Task.yield() }
        return self.tail.history
    }

    private mutating func judge(_ history: History) async -> Violation? {
        guard self.isOnlyCheck || self.check.needsEvaluation(history) else { return nil }
        let (outcome, due) = await Self.pace.paced { [check = self.check] in check.judge(history) }
        self.evaluationDue = due
        self.doubt = outcome.undecided.first
        return outcome.violations.first
    }
}

extension History {
    /// Whether it has the event of every restore and clock fault among those that the supervisor has begun.
    ///
    /// A response can overtake such an event, and then looks like a lost write or an early lease expiry.
    package func hasEvents(of begun: [Fault]) -> Bool {
        let restores = self.events.count { $0.name == RestoreEvent.eventName }
        let clocks = begun.count { $0.has(.shiftsClocks) }
        return begun.count { $0.has(.startsEpoch) } <= restores
            && (clocks == 0 || clocks <= self.faults.count { $0.fault.has(.shiftsClocks) })
    }
}
