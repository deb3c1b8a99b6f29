import Faults
import Histories

extension Expectations {
    /// The results of the limits on elections, outages and failed requests.
    func limitResults(of course: RunCourse) -> [ExpectationResult] {
        let samples = TimeSamples(of: course)
        var timed: [ExpectationResult] = []
        if let limit = self.newLeaderWithin { timed.append(Self.newLeader(limit, course, samples)) }
        if let limit = self.writeOutage { timed.append(Self.outage(limit, course, samples)) }
        timed += self.percentiles.map { $0.result(of: samples) }
        // Through endpoints, the time without a quorum is unknown and cannot be subtracted.
        for index in timed.indices
        where course.availability != nil && timed[index].status == .violated {
            timed[index].status = .inconclusive
            timed[index].sentence =
                timed[index].statement + " The lab cannot tell whether the cluster had a quorum."
        }
        if let limit = self.failedRequests { timed.append(limit.result(of: course.failedRequests)) }
        // Through endpoints, an unreachable member is a finding and not a failure of the lab.
        let hasLostHost =
            course.availability == nil
            && course.timeline.members.contains {
                $0.spans.contains { $0.state == .unreachable }
            }
        let hasUnknownEnd = course.faults.contains { $0.earlyEnd != nil }
        if course.delay?.complaint != nil || hasLostHost || hasUnknownEnd {
            // The store cannot be held to times that were not its own.
            for index in timed.indices where timed[index].status == .violated {
                timed[index].status = .inconclusive
            }
        }
        return timed
    }

    /// An election that a restore or the end of the run cut short counts only if it was too long already.
    private static func newLeader(
        _ limit: Int64,
        _ course: RunCourse,
        _ samples: TimeSamples
    ) -> ExpectationResult {
        var result = samples.result(named: "newLeaderWithin", .newLeaderWithin, limit: limit)
        guard !course.elections.isEmpty else { return result }
        let waits = course.elections.filter {
            $0.length > limit || $0.newLeader != nil && !$0.isCutShort
        }
        .map {
            Wait(
                length: $0.length,
                times: $0.counted,
                whole: $0.time,
                fault: $0.fault,
                isOver: $0.newLeader != nil
            )
        }
        result.evidence = Figures.quantity(waits.count, "election")
        result.isApplicable = !waits.isEmpty
        guard let (worst, excuse) = Self.worst(of: waits, limit, course.lateness) else {
            result.observed = "no election could be timed"
            return result
        }
        result.observed = worst.isOver ? Self.rounded(worst.length) : "never"
        guard worst.length > limit else { return result }
        result.status = .violated
        result.sentence =
            worst.isOver
            ? "An election exceeded its time limit."
            : "No new leader was observed after the leader was lost."
        result.detail = Self.detail(of: worst, "election", limit, course)
        return result.excused(by: excuse)
    }

    private static func outage(
        _ limit: Int64,
        _ course: RunCourse,
        _ samples: TimeSamples
    ) -> ExpectationResult {
        var result = samples.result(named: "writeOutage", .writeOutage, limit: limit)
        let waits = course.writes.outages.map {
            Wait(length: $0.length, times: $0.counted, whole: $0.time, fault: $0.fault)
        }
        guard result.status == .holds,
            let (worst, excuse) = Self.worst(of: waits, limit, course.lateness)
        else { return result }
        result.observed = Self.rounded(worst.length)
        guard worst.length > limit else {
            if let widest = course.writes.outages.max(by: { $0.gap < $1.gap }),
                widest.withoutQuorum > 0
            {
                result.sentence =
                    "Clients saw a gap of \(Figures.duration(widest.gap)), including \(Figures.duration(widest.withoutQuorum)) without a quorum."
            }
            return result
        }
        result.status = .violated
        result.sentence = "A write outage exceeded its time limit."
        result.detail = Self.detail(of: worst, "outage", limit, course)
        return result.excused(by: excuse)
    }

    private static func detail(
        of wait: Wait,
        _ noun: String,
        _ limit: Int64,
        _ course: RunCourse
    ) -> String {
        let whole = Int64(wait.whole.count)
        let excluded =
            whole == wait.length
            ? "" : ", of which \(Self.rounded(whole - wait.length)) without a quorum does not count"
        let cause = wait.fault.map { "The fault was \(course.faults[$0].title)." }
        return
            "The \(noun) at \(Figures.moment(wait.whole.lowerBound)) lasted \(wait.isOver ? "" : "over ")"
            + "\(Self.rounded(whole))\(excluded). The limit is \(SpanText.print(limit)). \(cause ?? "No fault explains it.")"
    }

    /// An election or an outage.
    private struct Wait {
        var length: Int64
        /// The parts of `whole` with a quorum.
        var times: [Range<Int64>]
        var whole: Range<Int64>
        var fault: Int?
        var isOver = true
    }

    /// The worst wait that exceeds the limit without harness delays, or else the worst of all.
    ///
    /// `excuse` is the harness delay that took it over the limit.
    private static func worst(
        of waits: [Wait],
        _ limit: Int64,
        _ lateness: LabLateness
    ) -> (Wait, excuse: LabLateness.Share?)? {
        func isWorse(_ one: Wait, than other: Wait?) -> Bool {
            guard let other else { return true }
            return one.isOver == other.isOver ? one.length > other.length : !one.isOver
        }
        var worst: Wait?
        var excused: (wait: Wait, share: LabLateness.Share)?
        for wait in waits {
            if wait.length > limit, let share = lateness.share(of: wait.times),
                wait.length - share.length <= limit
            {
                if isWorse(wait, than: excused?.wait) { excused = (wait, share) }
            } else if isWorse(wait, than: worst) {
                worst = wait
            }
        }
        if let excused, worst.map({ $0.length <= limit }) ?? true {
            return (excused.wait, excused.share)
        }
        return worst.map { ($0, nil) }
    }

    private static func rounded(_ nanoseconds: Int64) -> String {
        SpanText.print((nanoseconds + 500_000) / 1_000_000 * 1_000_000)
    }

}

extension ExpectationResult {
    /// The result as inconclusive if harness delays may have caused the violation.
    fileprivate func excused(by share: LabLateness.Share?) -> ExpectationResult {
        guard let share else { return self }
        var result = self
        result.status = .inconclusive
        // A delay that makes the whole run doubtful is reported separately.
        if share.longest.complaint == nil { result.sentence = share.longest.sentence }
        result.detail += " Harness delays account for \(Figures.duration(share.length)) of it."
        return result
    }
}
