import Faults

/// The reasons why an exceeded limit may not be the store's doing.
extension RunCourse {
    /// Through endpoints, the time without a quorum is unknown and cannot be subtracted.
    var quorumDoubt: String? {
        self.availability == nil ? nil : "The lab cannot tell whether the cluster had a quorum."
    }

    func harnessDoubt(during time: Range<Int64> = Int64.min..<Int64.max) -> String? {
        if self.delay?.complaint != nil { return "The lab itself was delayed." }
        if self.faults.contains(where: {
            $0.earlyEnd != nil && $0.window(until: self.duration).overlaps(time)
        }) {
            return "A fault ended at an unknown time."
        }
        let hasLostHost = self.timeline.members.contains {
            $0.spans.contains { $0.state == .unreachable && $0.time.upperBound >= time.lowerBound }
        }
        // Through endpoints, an unreachable member is a finding. The loss of a host is noticed late.
        return hasLostHost && self.availability == nil ? "The lab lost a host." : nil
    }

    /// The part of a period in which there was a quorum and the lab itself was late, in nanoseconds.
    package func harnessDelay(in time: Range<Int64>) -> Int64 {
        self.lateness.share(of: self.majority.pieces(of: time))?.length ?? 0
    }
}
