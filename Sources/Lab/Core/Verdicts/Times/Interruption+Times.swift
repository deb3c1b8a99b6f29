import Histories
package import Results
package import Timelines

extension MeasuredPeriod {
    fileprivate init(of event: some Interruption) {
        self.init(event.time, bounds: event.bounds, wholeBounds: event.wholeBounds)
        self.withoutQuorum = event.withoutQuorum
        let counted = event.counted
        self.longestKnownPart =
            event.unknown.gaps(in: event.time).map { counted.parts(of: $0).length }.max() ?? 0
        self.step = event.fault
    }
}

extension OutageTime {
    /// Leaves out the lab's delays, which take long to add up for an outage that many rows share.
    package init(of outage: Outage) {
        let (counted, start) = (outage.counted, outage.time.lowerBound)
        self.init(
            MeasuredPeriod(of: outage),
            withQuorum: (counted.first?.lowerBound ?? start)..<(counted.last?.upperBound ?? start),
            isClosed: outage.isClosed
        )
        self.forSomeKeys = outage.length(because: .someKeys)
        self.whileClientsStarted = outage.length(because: .clientStart, .longClientStart)
        self.withoutRequest = outage.length(because: .noRequest)
        self.otherSteps = outage.otherFaults
    }

    init(of outage: Outage, in analysis: RunAnalysis) {
        self.init(of: outage)
        self.period.harnessDelay = analysis.harnessDelay(in: outage.time)
    }
}

extension ElectionTime {
    /// An election of the first service.
    init(of election: Election, in analysis: RunAnalysis) {
        self.init(of: election, in: nil, analysis)
        self.term = election.term.flatMap { analysis.timeline.terms[$0] }
        self.termOrNumber = election.term.flatMap(analysis.timeline.terms.termOrNumber)
    }

    init(of election: Election, in service: String?, _ analysis: RunAnalysis) {
        var period = MeasuredPeriod(of: election)
        period.harnessDelay = analysis.harnessDelay(in: election.time)
        self.init(period, oldLeader: election.oldLeader, newLeader: election.newLeader)
        self.service = service
        self.term = election.term
        self.termOrNumber = election.term
        self.isSameTerm = election.isSameTerm
        self.isInDoubt = election.isInDoubt
        self.isCutShort = election.isCutShort
        self.interimClaims = election.interimClaims
        self.writeOutage = analysis.writes.longestGap(during: election).map(OutageTime.init)
        self.readOutage = analysis.reads.longestGap(during: election).map(OutageTime.init)
    }
}
