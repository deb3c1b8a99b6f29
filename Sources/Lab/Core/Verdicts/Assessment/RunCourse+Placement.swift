import Histories

/// The voters at the start of the load, and the failures that their number and their zones tolerate.
extension RunCourse {
    var initialVoters: [String] { self.timeline.voters(at: self.timeline.start(of: .load) ?? 0) }

    var zoneVoters: [(name: String, voters: Int)] {
        self.setup.zones.map { ($0.name, self.initialVoters.count(where: $0.members.contains)) }
    }

    /// The zones without which there is no quorum.
    var criticalZones: [(name: String, voters: Int)] {
        self.zoneVoters.filter { $0.voters > 0 && $0.voters * 2 >= self.initialVoters.count }
    }

    /// A sentence for a cluster of fewer than three voters.
    var lackOfTolerance: String? {
        let count = self.initialVoters.count
        return count < 3
            ? "With \(Figures.quantity(count, "member")), any failure loses the quorum." : nil
    }
}
