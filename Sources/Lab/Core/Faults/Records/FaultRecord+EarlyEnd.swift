extension FaultRecord {
    private static let earlyEndName = "recheck"

    /// The failed probe of a fault that took effect, but was no longer in force just before its heal.
    public var earlyEnd: ProbeResult? { self.probes.first { $0.name == Self.earlyEndName } }

    /// Adds that probe, unless there is no evidence or the fault has failed already.
    public mutating func noteEarlyEnd(_ evidence: [String]) {
        guard !evidence.isEmpty, self.outcome == .effective else { return }
        let detail = evidence.joined(separator: "; ")
        self.probes.append(
            ProbeResult(phase: .during, name: Self.earlyEndName, passed: false, detail: detail)
        )
        self.outcome = Self.outcome(of: self.probes)
    }
}
