import Histories
import LabEvents
import TerminalText
import Timelines

/// The voters at the start of the load, and the failures that their number and their zones tolerate.
extension RunAnalysis {
    var initialVoters: [String] { self.timeline.voters(at: self.timeline.start(of: .load) ?? 0) }

    /// Empty if the quorum is unknown, because nothing then follows from a count.
    var zoneVoters: [(name: String, voters: Int)] {
        guard self.timeline.hasQuorums else { return [] }
        return self.setup.zones.map {
            ($0.name, self.initialVoters.count(where: $0.members.contains))
        }
    }

    /// The zones without which there is no quorum.
    var criticalZones: [(name: String, voters: Int)] {
        self.zoneVoters.filter { $0.voters > 0 && $0.voters * 2 >= self.initialVoters.count }
    }

    /// A sentence for a cluster that is known to tolerate no failure.
    var lackOfTolerance: String? {
        let count = self.initialVoters.count
        guard self.timeline.hasQuorums else {
            return count == 1 ? "With 1 member, any failure stops the service." : nil
        }
        return count < 3
            ? "With \(Figures.quantity(count, "member")), any failure loses the quorum." : nil
    }
}
