import Histories

/// A loss of the leader in a cluster that the lab does not run, and its cost.
///
/// No fault is recorded there, so time without a quorum is part of every figure.
package struct Election: Sendable, Hashable {
    package var oldLeader: String
    /// Nil if no leader was observed until the end of the run.
    package var newLeader: String?
    /// The new leader's term.
    package var term: Int64?
    /// From the last request that the old leader served to the first evidence of the new one.
    package var time: Range<Int64>
    /// The longest time without an acknowledged write that overlaps `time`.
    package var writeOutage: Silence?
    package var readOutage: Silence?

    static func all(
        in history: History,
        _ timeline: RunTimeline,
        writes: Acknowledgements,
        reads: Acknowledgements,
        end: Int64
    ) -> [Election] {
        let leaders = Leaderships(history: history, timeline: timeline, faults: [], end: end).all
        return leaders.enumerated().compactMap { index, leader in
            guard let time = leader.vacancy else { return nil }
            let successor = leaders[(index + 1)...].first
            return Election(
                oldLeader: leader.member,
                newLeader: successor?.member,
                term: successor?.term.number,
                time: time,
                writeOutage: writes.longestSilence(during: time),
                readOutage: reads.longestSilence(during: time)
            )
        }
    }
}

/// The availability of a cluster that the lab does not run.
package struct ObservedAvailability: Sendable, Hashable {
    /// Nil if no leader was ever observed.
    package var elections: [Election]?
    /// The longest outages of the whole run, with or without an election.
    package var writeOutage: Silence?
    package var readOutage: Silence?

    /// Nil for a history of a cluster that the lab ran, or injected faults into.
    init?(
        of history: History,
        _ timeline: RunTimeline,
        writes: Acknowledgements,
        reads: Acknowledgements,
        end: Int64
    ) {
        guard history.isOfExistingCluster, !history.events.contains(where: { $0.name == "fault" })
        else { return nil }
        if timeline.leaders.contains(where: { !$0.member.isEmpty }) {
            self.elections = Election.all(
                in: history,
                timeline,
                writes: writes,
                reads: reads,
                end: end
            )
        }
        self.writeOutage = writes.longestSilence(during: writes.load)
        self.readOutage = reads.longestSilence(during: reads.load)
    }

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
        let length = (outage.isClosed ? "" : "over ") + Figures.duration(outage.length)
        return "\(leader) The longest time without an acknowledged write was \(length)."
    }
}
