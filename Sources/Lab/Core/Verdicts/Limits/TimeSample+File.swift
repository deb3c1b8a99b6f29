import Histories
import Timelines

/// `set.json` has the bounds, and for its older readers the figures that follow from them.
extension TimeSample: Codable {
    private struct Fields: Codable {
        /// Nil in the files of 0.5.0 and earlier.
        var bounds: Bounds?
        var length: Int64
        var isOver: Bool
        var harnessDelay: Int64
        var uncertainty: Int64?
        var lowerEnd: Int64?
        var interimClaims: Int?
        var isSameTerm: Bool?
        var isCutShort: Bool?
    }

    /// Converts a sample of 0.5.0 or earlier, which has a length in place of bounds.
    package init(
        _ length: Int64,
        isOver: Bool = true,
        isCutShort: Bool = false,
        harnessDelay: Int64 = 0,
        uncertainty: Int64? = nil,
        interimClaims: Int = 0
    ) {
        let most = isOver || isCutShort ? max(0, length) : nil
        let reason: UnknownReason = harnessDelay > 0 ? .lateLab : .resolution
        self.init(
            bounds: Bounds(
                least: max(0, length &- harnessDelay &- (uncertainty ?? 0)),
                most: most,
                reasons: [(most == nil ? .endNotSeen : reason).clause]
            ),
            harnessDelay: harnessDelay,
            isCutShort: isCutShort,
            interimClaims: interimClaims
        )
    }

    package init(from decoder: any Decoder) throws {
        let fields = try Fields(from: decoder)
        let isCutShort = fields.isCutShort ?? false
        let former = TimeSample(
            fields.length,
            isOver: fields.isOver,
            isCutShort: isCutShort,
            harnessDelay: fields.harnessDelay,
            uncertainty: fields.uncertainty
        )
        let sample = TimeSample(
            bounds: fields.bounds ?? former.bounds,
            harnessDelay: fields.harnessDelay,
            isCutShort: isCutShort,
            interimClaims: fields.interimClaims ?? 0
        )
        self = fields.isSameTerm ?? false ? sample.withoutElection : sample
    }

    package func encode(to encoder: any Encoder) throws {
        let least = self.bounds.least
        let length = self.bounds.most ?? least &+ self.harnessDelay
        try Fields(
            bounds: self.bounds,
            length: length,
            isOver: self.bounds.most != nil && !self.isCutShort,
            harnessDelay: self.harnessDelay,
            uncertainty: max(0, length &- self.harnessDelay &- least),
            lowerEnd: least < length ? least : nil,
            interimClaims: self.hiddenElections > 0 ? self.hiddenElections : nil,
            isSameTerm: self.lacksElection ? true : nil,
            isCutShort: self.isCutShort ? true : nil
        ).encode(to: encoder)
    }
}
