/// The timeline of a service's leader.
package struct LeaderTimeline: Sendable {
    package let timeline: AvailabilityTimeline
    /// The times in which there may have been no leader during the load, ascending.
    package internal(set) var vacancies: [Election] = []

    /// Leaves out the changes of leader at the cluster's start, at its shutdown and in a restore.
    ///
    /// `unserved` are the write outages that did not end, after which nothing shows whether a claimant led.
    /// `ownQuorum` is nil for the first service.
    init(
        _ all: [Vacancy],
        _ circumstances: Circumstances,
        load: Range<Int64>,
        unserved: [Outage],
        ownQuorum: ServiceQuorum? = nil,
        until end: Int64
    ) {
        let times = all.map { $0.start..<$0.election.time.upperBound }
        let unknown = zip(all, times).flatMap { vacancy, time in
            // The evidence of a leader comes up to two polls late.
            let lags = (vacancy.sightings + [time.upperBound]).map {
                ($0 - Leaderships.resolution..<$0).clamped(to: time)
            }
            let polls = [vacancy.start..<vacancy.election.time.lowerBound] + lags
            return polls.unknown(because: .resolution)
                + vacancy.claimed.unknown(because: .possibleLeader)
        }
        self.timeline = circumstances.timeline(
            notServed: times,
            unknown: unknown + (ownQuorum?.unknown ?? []),
            needsQuorum: ownQuorum == nil,
            excluded: ownQuorum?.excluded ?? []
        )
        for (vacancy, time) in zip(all, times) {
            var election = vacancy.election
            let loss = election.time.lowerBound
            let isInLoad = election.time.upperBound > load.lowerBound && loss < load.upperBound
            guard isInLoad, !circumstances.majority.touchesRestore(loss..<loss) else { continue }
            election.timeline = self.timeline.part(during: time)
            election.isCutShort = circumstances.majority.touchesRestore(election.time)
            let lastClaim = vacancy.claimed.last.flatMap {
                $0.upperBound == time.upperBound ? $0 : nil
            }
            let endsInDoubt = lastClaim.map {
                $0.upperBound == end || !unserved.overlapping($0).isEmpty
            }
            election.isOver =
                election.endsByItself(finalHeal: circumstances.finalHeal) && !(endsInDoubt ?? false)
            self.vacancies.append(election)
        }
    }
}
