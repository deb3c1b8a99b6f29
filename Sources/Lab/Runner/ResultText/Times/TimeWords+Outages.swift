package import Histories
package import Results

extension TimeWords {
    package static let withAnotherFault = "with another fault"
    private static let inAnotherRow = "counts in another row"

    /// The gap that clients saw, and then its part without a quorum or the outage after a restore.
    package func gap(in kind: OperationClass, of step: StepRow) -> [String] {
        if step.areOutagesCutShort { return [Self.notMeasurable] }
        let outages = step[kind]
        let parts = self.parts(of: outages.shown, kind)
        if let downtime = outages.downtime {
            let length =
                downtime.isEmpty ? "below the resolution" : self.parts(of: downtime, kind)[0]
            return [length, "\(parts[0]) after it"] + self.overlapNotes(of: kind, in: step)
        }
        if outages.shown?.isEmpty ?? false, outages.overlapsAny { return [Self.otherRow] }
        return parts + self.overlapNotes(of: kind, in: step)
    }

    /// The gap, and then its parts that may not count.
    package func parts(of outage: OutageTime?, _ kind: OperationClass) -> [String] {
        guard let outage else { return ["not measured"] }
        guard !outage.isEmpty else { return ["none"] }
        let resolution = self.times[kind].resolution
        let excluded = outage.period.withoutQuorum
        return [self.length(of: outage, kind) + (outage.isClosed ? "" : Self.openMark)]
            + (excluded > 0 ? ["\(resolution.text(of: excluded)) without a quorum"] : [])
            + [Self.unknownPart(of: outage, resolution)].compactMap(\.self)
    }

    /// The unknown part of an outage with its cause; nil if there is none.
    package static func unknownPart(of outage: OutageTime, _ resolution: TimeResolution) -> String?
    {
        let parts = [
            (outage.forSomeKeys, "for some keys only"),
            (outage.whileClientsStarted, "while clients started"),
            (outage.withoutRequest, "while a member got no request"),
        ]
        .filter { length, _ in length > 0 }
        .map { length, cause in "\(resolution.text(of: length)) \(cause)" }
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }

    /// The gap that clients saw.
    func length(of outage: OutageTime?, _ kind: OperationClass) -> String {
        guard let outage else { return "-" }
        guard !outage.isEmpty else { return "none" }
        return self.times[kind].resolution.text(of: outage.period.wholeBounds)
    }

    /// Nil unless the step's outage counts in another row, or overlaps another step.
    static func overlapMark(of kind: OperationClass, in step: StepRow) -> String? {
        guard let outage = step[kind].downtime ?? step[kind].shown, !outage.isEmpty else {
            return nil
        }
        guard outage.period.step == step.position else { return Self.inAnotherRow }
        return outage.otherSteps.isEmpty ? nil : Self.withAnotherFault
    }

    private func overlapNotes(of kind: OperationClass, in step: StepRow) -> [String] {
        let longer = step[kind].longer.map { outage in
            let excluded = self.times[kind].resolution.text(of: outage.period.withoutQuorum)
            let reason =
                outage.period.step == step.position
                ? "with \(excluded) without a quorum" : Self.inAnotherRow
            return "also \(self.length(of: outage, kind)) \(reason)"
        }
        return [Self.overlapMark(of: kind, in: step), longer].compactMap(\.self)
    }
}
