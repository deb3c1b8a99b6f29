package import Histories
import Timelines

/// Beside the bounds, `set.json` keeps the lengths of `verdict.json` for the programs that read them.
extension TimeSample: Codable {
    struct StoredFields: Sendable, Codable {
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

    /// A sample from the fields of a file; without bounds, they follow from its length.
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
        let most = isOver || isCutShort ? max(0, length) : nil
        let reason: UnknownReason = harnessDelay > 0 ? .lateLab : .resolution
        let former = Bounds(
            least: max(0, length &- harnessDelay &- (uncertainty ?? 0)),
            most: most,
            reasons: [(most == nil ? .endNotSeen : reason).clause]
        )
        self.init(
            bounds: bounds ?? former,
            harnessDelay: harnessDelay,
            isCutShort: isCutShort,
            interimClaims: interimClaims
        )
        self.stored = StoredFields(
            length: length,
            isOver: isOver,
            harnessDelay: harnessDelay,
            uncertainty: uncertainty,
            lowerEnd: lowerEnd
        )
    }

    package init(from decoder: any Decoder) throws {
        let fields = try StoredFields(from: decoder)
        let sample = TimeSample(
            fields.length,
            isOver: fields.isOver,
            isCutShort: fields.isCutShort ?? false,
            harnessDelay: fields.harnessDelay,
            uncertainty: fields.uncertainty,
            lowerEnd: fields.lowerEnd,
            interimClaims: fields.interimClaims ?? 0,
            bounds: fields.bounds
        )
        self = fields.isSameTerm ?? false ? sample.withoutElection : sample
    }

    package func encode(to encoder: any Encoder) throws {
        var fields =
            self.stored
            ?? StoredFields(
                length: self.bounds.most ?? self.bounds.least,
                isOver: self.bounds.most != nil && !self.isCutShort,
                harnessDelay: self.harnessDelay
            )
        fields.bounds = self.bounds
        fields.interimClaims = self.hiddenElections > 0 ? self.hiddenElections : nil
        fields.isSameTerm = self.lacksElection ? true : nil
        fields.isCutShort = self.isCutShort ? true : nil
        try fields.encode(to: encoder)
    }
}
