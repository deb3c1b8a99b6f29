package import Checkers
package import Faults
package import Histories
package import Verdicts

/// Checks a history file while it grows, so that a run or the board's workload ends at its first violation.
///
/// Reading the file keeps the checks off the recorder's path, and they judge what was written.
package struct RunSweeper: Sendable {
    /// Returns the part of a history that can be judged, after asking the supervisor; nil if none can be yet.
    package typealias Confirmation = @Sendable (History) async -> History?

    private static let pace = SideWork(pauseMin: .milliseconds(250))

    private var tail: HistoryTail
    private var check: OnlineCheck
    private let confirmed: Confirmation
    private var judgementDue = ContinuousClock.now
    /// The first open question of the last judgement of the whole history.
    private var doubt: Undecided?

    package init(
        path: String,
        held expectations: Expectations,
        confirmed: @escaping Confirmation = { $0 }
    ) {
        self.confirmed = confirmed
        self.tail = HistoryTail(path: path)
        self.check = OnlineCheck(held: expectations)
    }

    /// Checks until there is a violation; nil when the task is cancelled first.
    ///
    /// After a check without one, `passed` gets the time of the last request whose order was checked.
    package mutating func run(
        passed: (Int64, Undecided?) async -> Void = { _, _ in }
    ) async throws -> Violation? {
        var due = ContinuousClock.now + Self.pace.pauseMin
        while (try? await Task.sleep(until: due)) != nil {
            let begin = ContinuousClock.now
            let history = try await self.read()
            var violation: Violation?
            if let history {
                (self.check, violation) = await SideWork.compute { [check = self.check] in
                    var check = check
                    let violation = check.checkOrder(history)
                    return (check, violation)
                }
            }
            due = Self.pace.due(afterWorkFrom: begin)
            guard let history else { continue }
            if violation == nil, .now >= self.judgementDue { violation = await self.judge(history) }
            if let violation { return violation }
            let count = self.check.orderedCount
            if count > 0 { await passed(history.operations[count - 1].call, self.doubt) }
        }
        return nil
    }

    /// Judges the rest of a history that gets no final verdict.
    package mutating func finish() async throws -> (violation: Violation?, doubt: Undecided?) {
        guard let history = try await self.read() else { return (nil, self.doubt) }
        return (await self.judge(history), self.doubt)
    }

    private mutating func read() async throws -> History? {
        while try self.tail.readPart() { await Task.yield() }
        return await self.confirmed(self.tail.history)
    }

    private mutating func judge(_ history: History) async -> Violation? {
        let (outcome, due) = await Self.pace.paced { [check = self.check] in check.judge(history) }
        self.judgementDue = due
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
