package import Faults
package import Histories
import TerminalText

/// A fault of the schedule came later than planned, for example because its target was still starting.
package struct FaultDelayEvent: RunEvent {
    package static let eventName = "faultDelay"
    /// Probes and signals may take this long, in nanoseconds, so a shorter delay gets no remark.
    private static let tolerance: Int64 = 2_000_000_000

    private let id: Int
    /// In nanoseconds.
    private let delay: Int64
    /// How long the fault was to act on the load, in nanoseconds; nil if the end of the load cannot shorten it.
    private let length: Int64?

    /// Nil for a fault that came on time; `planned` is on the clock of the record.
    package init?(of record: FaultRecord, plannedAt planned: Int64, lasting length: Int64? = nil) {
        let fault = record.fault
        let takesTime = fault.runsToCompletion || fault.crashPoint != nil || fault.has(.fillsQuota)
        self.id = record.id
        self.delay = (takesTime ? record.requestedStart : Self.start(of: record)) - planned
        self.length = takesTime || fault.isInstant ? nil : length
        guard self.delay > LabDelay.lengthMax else { return nil }
    }

    package init?(_ event: LabEvent) {
        guard let id: Int = event.number("id"), let delay: Int64 = event.number("delay") else {
            return nil
        }
        self.id = id
        self.delay = delay
        self.length = event.number("length")
        guard History.times.contains(self.length ?? 0) else { return nil }
    }

    package var fields: [LabEvent.Field] {
        .present(["id": self.id, "delay": self.delay, "length": self.length])
    }

    /// The late faults that the end of the load has cut short, with the lost time in nanoseconds.
    package static func shortenedFaults(
        in history: History,
        faults: [FaultRecord]
    ) -> [(fault: FaultRecord, lostTime: Int64)] {
        guard let loadEnd = history.events(of: LoadEndEvent.self).last?.time else { return [] }
        let records = Dictionary(faults.map { ($0.id, $0) }) { first, _ in first }
        return history.events(of: Self.self).compactMap { _, late in
            guard let length = late.length, let fault = records[late.id] else { return nil }
            if let end = fault.requestedEnd, end < loadEnd { return nil }
            let lostTime = length - max(0, loadEnd - Self.start(of: fault))
            guard lostTime > max(LabDelay.lengthMax, length / 10) else { return nil }
            let hasLoadEndedEarly = lostTime - LabDelay.lengthMax > late.delay
            return hasLoadEndedEarly ? nil : (fault, lostTime)
        }
    }

    /// A power loss may wait for its target after its request.
    private static func start(of record: FaultRecord) -> Int64 {
        record.fault.has(.cutsPower) ? record.start : record.onset
    }

    /// The longest delay of a run, and the number of the others.
    package static func remarks(on history: History, faults: [FaultRecord]) -> [String] {
        let all = history.events(of: Self.self).map(\.event).filter { $0.delay > Self.tolerance }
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
