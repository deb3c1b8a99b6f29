package import Timelines

extension RunCourse {
    package func wait(of event: some Interruption) -> PercentileLimit.Wait {
        let isCutShort = (event as? Election)?.isCutShort ?? false
        // Without a quorum at the end, nothing was due.
        let isOpen = !event.isClosed && event.counted.last?.upperBound == event.time.upperBound
        let isHealed = self.finalHeal.map(event.counted.contains(time:)) ?? false
        // The doubt about a claimant does not end just because the requests do.
        let endsInDoubt =
            event.unknown.last.map { time in
                time.upperBound == self.duration
                    || time.upperBound == event.time.upperBound
                        && self.writes.outages.overlapping(time).contains { !$0.isClosed }
            } ?? false
        let wait = PercentileLimit.Wait(
            event.length,
            isOver: !isOpen && !isHealed && !isCutShort && !endsInDoubt,
            isCutShort: isCutShort,
            harnessDelay: self.isOverload(event) ? event.length : self.harnessDelay(in: event.time),
            uncertainty: event.uncertainty + self.majority.unknownLength(within: event.time),
            lowerEnd: event.lowerEnd,
            interimClaims: (event as? Election)?.interimClaims ?? 0
        )
        guard let vacancy = event as? Election else { return wait }
        return vacancy.isSameTerm || !vacancy.isClosed ? wait.withoutElection : wait
    }
}
