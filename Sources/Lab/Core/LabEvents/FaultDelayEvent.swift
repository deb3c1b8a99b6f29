package import Faults
package import Histories
import TerminalText

/// A fault of the schedule came later than planned, for example because its target was still starting.
package struct FaultDelayEvent: RunEvent {
    package static let eventName = "faultDelay"
    /// Probes and signals may take this long, in nanoseconds.
    private static let tolerance: Int64 = 2_000_000_000

    private let id: Int
    /// In nanoseconds.
    private let delay: Int64

    /// Nil for a fault that came on time; `planned` is on the clock of the record.
    package init?(of record: FaultRecord, plannedAt planned: Int64) {
        let fault = record.fault
        let takesTime = fault.runsToCompletion || fault.crashPoint != nil || fault.has(.fillsQuota)
        self.id = record.id
        self.delay = (takesTime ? record.requestedStart : record.onset) - planned
        guard self.delay > Self.tolerance else { return nil }
    }

    package init?(_ event: LabEvent) {
        guard let id: Int = event.number("id"), let delay: Int64 = event.number("delay") else {
            return nil
        }
        self.id = id
        self.delay = delay
    }

    package var fields: [LabEvent.Field] { .present(["id": self.id, "delay": self.delay]) }

    /// The longest delay of a run, and the number of the others.
    package static func remarks(on history: History, faults: [FaultRecord]) -> [String] {
        let all = history.events(of: Self.self).map(\.event)
        guard let longest = all.max(by: { $0.delay < $1.delay }),
            let fault = faults.first(where: { $0.id == longest.id })
        else { return [] }
        let others =
            all.count > 1
            ? " \(Figures.quantity(all.count - 1, "other fault")) also came late." : ""
        return [
            "The fault \(fault.title) came \(SpanText.rounded(longest.delay)) later than scheduled.\(others)"
        ]
    }
}
