package import Histories
import Timelines

/// An election or an outage as a sample for percentiles.
package struct TimeSample: Sendable {
    /// Bounds the work for a damaged file.
    private static let hiddenElectionsMax = 10_000

    package let bounds: Bounds
    /// The part of it in which the lab itself was late, in nanoseconds.
    let harnessDelay: Int64
    /// True for an election that a restore overlaps.
    let isCutShort: Bool
    /// The number of further elections that it may contain; see `Election.interimClaims`.
    let hiddenElections: Int
    /// Whether it is a time without a leader that no election ended.
    private(set) var lacksElection = false
    /// Nil unless it comes from a file.
    var stored: StoredFields?

    init(
        bounds: Bounds,
        harnessDelay: Int64 = 0,
        isCutShort: Bool = false,
        interimClaims: Int = 0
    ) {
        self.bounds = bounds
        self.harnessDelay = harnessDelay
        self.isCutShort = isCutShort
        self.hiddenElections = min(max(0, interimClaims), Self.hiddenElectionsMax)
    }

    init(of outage: Outage, in analysis: RunAnalysis) {
        self.init(bounds: outage.bounds, harnessDelay: analysis.harnessDelay(in: outage.time))
    }

    init(of election: Election, in analysis: RunAnalysis) {
        self.init(
            bounds: election.bounds,
            harnessDelay: analysis.harnessDelay(in: election.time),
            isCutShort: election.isCutShort,
            interimClaims: election.interimClaims
        )
        self.lacksElection = election.isSameTerm || !election.isClosed
    }

    /// Whether it is an outage, or an election that was timed to its end.
    package var isWhole: Bool { !self.lacksElection && !self.isCutShort }
    /// Whether it lacks an election, and no part of it is certain to count.
    package var isInDoubt: Bool {
        self.lacksElection && self.bounds.least == 0 && self.bounds.most != 0
    }

    package var withoutElection: TimeSample {
        var sample = self
        sample.lacksElection = true
        return sample
    }
}
