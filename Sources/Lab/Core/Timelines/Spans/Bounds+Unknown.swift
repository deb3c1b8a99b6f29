package import Histories

extension Bounds {
    /// The same figure without a lower bound.
    package func lowered(because reason: UnknownReason) -> Bounds {
        Bounds(least: 0, most: self.most, reasons: [reason.clause] + self.reasons)
    }

    /// The same figure without an upper bound.
    func opened(because reason: UnknownReason) -> Bounds {
        Bounds(least: self.least, most: nil, reasons: [reason.clause] + self.reasons)
    }
}
