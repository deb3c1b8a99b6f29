import Histories
import LabEvents
import TerminalText

/// The availability of a cluster that the lab neither runs nor injects faults into.
package struct ObservedAvailability: Sendable, Hashable {
    /// Nil if no leader was ever observed.
    package var elections: [Election]?
    /// The longest outages of the whole run, with or without an election.
    package var writeOutage: Outage?
    package var readOutage: Outage?
    var resolution: TimeResolution

    /// The number of elections and the longest write outage, in sentences.
    package var summary: String {
        let leader =
            switch self.elections?.count {
            case nil: "No leader was observed."
            case 0?: "The leader did not change."
            case 1?: "The leader was lost once."
            case let count?: "The leader was lost \(Figures.count(count)) times."
            }
        guard let outage = self.writeOutage else { return leader }
        if outage.isEmpty { return "\(leader) There was no write outage." }
        let length = self.resolution.text(of: outage.wholeBounds)
        return "\(leader) The longest time without an acknowledged write was \(length)."
    }
}

extension RunAnalysis {
    /// Nil for a cluster that the lab ran, or injected faults into.
    package var availability: ObservedAvailability? {
        guard self.history.isOfExistingCluster, self.faults.isEmpty else { return nil }
        return ObservedAvailability(
            elections: self.hasObservedLeader ? self.elections : nil,
            writeOutage: self.writes.longestOutage(during: 0..<self.duration),
            readOutage: self.reads.longestOutage(during: 0..<self.duration),
            resolution: self.writes.timeResolution
        )
    }

    package var hasObservedLeader: Bool { self.firstService.isObserved }
}
