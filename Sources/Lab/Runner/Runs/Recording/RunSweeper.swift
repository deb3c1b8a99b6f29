package import Checkers
package import Faults
import Histories
package import Verdicts

/// Checks a history file while it grows, so that a run ends at its first violation.
///
/// Reading the file keeps the checks off the recorder's path, and they judge what was written.
package struct RunSweeper {
    private static let pace = SideWork(pauseMin: .milliseconds(250))

    private var tail: HistoryTail
    private var check: OnlineCheck
    private let expectations: Expectations
    private let faultsBegun: @Sendable () async throws -> [FaultKind]

    /// - Parameters:
    ///   - path: The history file.
    ///   - expectations: What the history is checked against.
    ///   - faultsBegun: Asks the cluster's supervisor for the kind of each fault that it has begun.
    package init(
        path: String,
        held expectations: Expectations,
        faultsBegun: @escaping @Sendable () async throws -> [FaultKind] = { [] }
    ) {
        self.expectations = expectations
        self.faultsBegun = faultsBegun
        self.tail = HistoryTail(path: path)
        self.check = OnlineCheck(held: expectations)
    }

    /// Checks until there is a violation; nil when the task is cancelled first.
    ///
    /// After a check without a finding, `passed` gets the time of the last request whose order was checked.
    ///
    /// - Throws: What keeps the file from being read, or the supervisor from answering.
    package mutating func run(passed: (Int64) -> Void = { _ in }) async throws -> Violation? {
        var orderDue = ContinuousClock.now + Self.pace.pauseMin
        var guaranteesDue = orderDue
        while (try? await Task.sleep(until: orderDue)) != nil {
            var begin = ContinuousClock.now
            while try self.tail.readPart() {}
            var finding = self.check.checkOrder(self.tail.history)
            orderDue = Self.pace.due(afterWorkFrom: begin)
            begin = .now
            if finding == nil, begin >= guaranteesDue {
                finding = self.check.checkGuarantees(self.tail.history)
                guaranteesDue = Self.pace.due(afterWorkFrom: begin)
            }
            guard let finding else {
                let count = self.check.orderedCount
                if count > 0 { passed(self.tail.history.operations[count - 1].call) }
                continue
            }
            if try await self.hasAllEvents() { return finding }
            self.check = OnlineCheck(held: self.expectations)
        }
        return nil
    }

    /// Whether the history read so far has the event of every restore and clock fault that affects it.
    ///
    /// A response can overtake the event, and then looks like a lost write or an early lease expiry. The
    /// supervisor is asked after the file was read, so it knows of every such fault.
    private func hasAllEvents() async throws -> Bool {
        let restores = self.tail.history.events.count { $0.name == RestoreEvent.eventName }
        let clocks = self.tail.history.faults.count { $0.fault.has(.shiftsClocks) }
        let begun = try await self.faultsBegun()
        return begun.count { $0.traits.contains(.startsEpoch) } <= restores
            && begun.count { $0.traits.contains(.shiftsClocks) } <= clocks
    }
}
