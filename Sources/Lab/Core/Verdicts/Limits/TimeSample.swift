package import Timelines

/// An election or an outage as `set.json` stores it, in nanoseconds.
package struct TimeSample: Sendable, Codable {
    /// Bounds the work for a damaged file.
    private static let interimClaimsMax = 10_000

    package var length: Int64
    /// Whether it was seen to end without the final heal or a restore; otherwise the length is a lower bound.
    package var isOver: Bool
    /// True for an election that a restore overlaps.
    private var isCutShort: Bool?
    /// The part of it in which the lab itself was late.
    package var harnessDelay: Int64
    /// The rest of the difference between its length and its lower bound.
    package var uncertainty: Int64?
    /// Its least length if it is shown as a range.
    private var lowerEnd: Int64?
    /// See `Election.interimClaims`; nil if there are none.
    private var interimClaims: Int?
    /// The stored form of `lacksElection`.
    private var isSameTerm: Bool?
    /// Nil in the files of 0.5.0 and earlier.
    private var bounds: Bounds?

    package init(
        _ length: Int64,
        isOver: Bool = true,
        isCutShort: Bool = false,
        harnessDelay: Int64 = 0,
        uncertainty: Int64? = nil,
        lowerEnd: Int64? = nil,
        interimClaims: Int = 0,
        bounds: Bounds? = nil
    ) {
        self.length = length
        self.isOver = isOver
        self.isCutShort = isCutShort ? true : nil
        self.harnessDelay = harnessDelay
        self.uncertainty = uncertainty
        self.lowerEnd = lowerEnd
        self.interimClaims = interimClaims > 0 ? interimClaims : nil
        self.bounds = bounds
    }

    package init(of event: some Interruption, in course: RunCourse) {
        let election = event as? Election
        let isCutShort = election?.isCutShort ?? false
        let (bounds, length) = (event.bounds, event.length)
        let delay = course.harnessDelay(in: event.time)
        self.init(
            length,
            isOver: event.isOver && !isCutShort,
            isCutShort: isCutShort,
            harnessDelay: delay,
            uncertainty: max(0, length - delay - bounds.least),
            lowerEnd: event.lowerEnd,
            interimClaims: election?.interimClaims ?? 0,
            bounds: bounds
        )
        if let election, election.isSameTerm || !election.isClosed { self.isSameTerm = true }
    }

    /// Whether it is a time without a leader that no election ended.
    var lacksElection: Bool { self.isSameTerm ?? false }
    var wasCutShort: Bool { self.isCutShort ?? false }
    /// Whether it is an outage, or an election that was timed to its end.
    var isWhole: Bool { !self.lacksElection && !self.wasCutShort }
    /// Whether it lacks an election, and no part of it is certain to count.
    package var isInDoubt: Bool { self.lacksElection && self.length > 0 && self.figure.least == 0 }
    /// The number of further elections that it may contain.
    var hiddenElections: Int { min(max(0, self.interimClaims ?? 0), Self.interimClaimsMax) }

    package var withoutElection: TimeSample {
        var sample = self
        sample.isSameTerm = true
        return sample
    }

    /// The bounds that limits apply to.
    package var figure: Bounds {
        if let bounds = self.bounds { return bounds }
        let least = self.length &- self.harnessDelay &- (self.uncertainty ?? 0)
        let reason: UnknownReason = self.harnessDelay > 0 ? .lateLab : .resolution
        let reasons = [self.shown.most == nil ? .endNotSeen : reason].map(\.clause)
        return Bounds(least: max(0, least), most: self.shown.most, reasons: reasons)
    }

    /// The narrower range that a report shows, without the resolution and the lab's delays.
    var shown: Bounds {
        Bounds(
            least: self.lowerEnd ?? self.length,
            most: self.isOver || self.wasCutShort ? self.length : nil
        )
    }
}
