import Faults
import Histories

extension Expectations {
    /// The results of the limits on elections and outages.
    func limitResults(of course: RunCourse) -> [ExpectationResult] {
        var timed: [ExpectationResult] = []
        if let limit = self.newLeaderWithin { timed.append(Self.newLeader(limit, course)) }
        if let limit = self.writeOutage { timed.append(Self.outage(limit, course)) }
        timed += self.percentiles.map { $0.result(of: course) }
        let hasLostHost = course.timeline.members.contains {
            $0.spans.contains { $0.state == .unreachable }
        }
        if course.delay?.complaint != nil || hasLostHost {
            // The store cannot be held to times that were not its own.
            for index in timed.indices where timed[index].status == .violated {
                timed[index].status = .inconclusive
            }
        }
        return timed
    }

    /// Judges the elections after faults that hit the leader.
    ///
    /// A leader that stays needs no successor. A vacancy that the end of the run cut short counts only
    /// if it was too long already.
    private static func newLeader(_ limit: Int64, _ course: RunCourse) -> ExpectationResult {
        let waits = course.outages.compactMap { outage -> Wait? in
            guard let vacancy = outage.vacancy else { return nil }
            let times = course.majority.pieces(of: vacancy)
            let fault = course.faults[outage.fault]
            switch outage.leadership {
            case .changed(let length, _, _) where length <= limit && outage.isElectionCutShort:
                return nil
            case .changed(let length, _, _): return Wait(length: length, times: times, fault: fault)
            case .lost(let length) where length > limit:
                return Wait(length: length, times: times, fault: fault, isOver: false)
            case .lost, .kept, .notHit: return nil
            }
        }
        let expected = "at most \(SpanText.print(limit))"
        guard let (worst, excuse) = Self.worst(of: waits, limit, course.lateness) else {
            let isCutShort = course.outages.contains(where: \.isElectionCutShort)
            let observed = isCutShort ? FaultOutage.notMeasurable : "no leader change"
            return Self.result("newLeaderWithin", expected, observed, .holds)
        }
        guard worst.isOver else {
            return Self.result(
                "newLeaderWithin",
                expected,
                "never",
                .violated,
                "No new leader was observed after a fault affected the leader.",
                "The fault was \(worst.fault.title)."
            ).excused(by: excuse)
        }
        let observed = Self.rounded(worst.length)
        guard worst.length > limit else {
            return Self.result("newLeaderWithin", expected, observed, .holds)
        }
        return Self.result(
            "newLeaderWithin",
            expected,
            observed,
            .violated,
            "The election after a fault exceeded its time limit.",
            "The election after \(worst.fault.title) took \(observed). The limit is"
                + " \(SpanText.print(limit))."
        ).excused(by: excuse)
    }

    /// The longest time between two acknowledged writes that touches a fault's window, however
    /// little of it lies inside.
    private static func outage(_ limit: Int64, _ course: RunCourse) -> ExpectationResult {
        let waits = course.outages.compactMap { outage in
            outage.writeOutage.map {
                Wait(length: $0.length, times: [$0.time], fault: course.faults[outage.fault])
            }
        }
        let expected = "at most \(SpanText.print(limit))"
        guard let (worst, excuse) = Self.worst(of: waits, limit, course.lateness) else {
            return Self.result("writeOutage", expected, "none", .holds)
        }
        let observed = Self.rounded(worst.length)
        guard worst.length > limit else {
            return Self.result("writeOutage", expected, observed, .holds)
        }
        return Self.result(
            "writeOutage",
            expected,
            observed,
            .violated,
            "The write outage caused by a fault exceeded its time limit.",
            "The outage caused by \(worst.fault.title) lasted \(observed). The limit is"
                + " \(SpanText.print(limit))."
        ).excused(by: excuse)
    }

    /// How long clients waited for something because of a fault.
    private struct Wait {
        var length: Int64
        /// When it was: what of it had a majority, since the rest does not count.
        var times: [Range<Int64>]
        var fault: FaultRecord
        /// Whether what was waited for came.
        var isOver = true
    }

    /// The wait that a promise is judged by: the worst one that was too long by the store's own doing,
    /// else the worst of all, with what of it was the lab's where that made it too long.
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

    private static func result(
        _ name: String,
        _ expected: String,
        _ observed: String,
        _ status: RunStatus,
        _ sentence: String = "",
        _ detail: String = ""
    ) -> ExpectationResult {
        ExpectationResult(
            name: name,
            expected: expected,
            observed: observed,
            status: status,
            sentence: sentence,
            detail: detail
        )
    }
}

extension ExpectationResult {
    /// The same result; where nobody can say whether the store or the lab was too slow, inconclusive.
    fileprivate func excused(by share: LabLateness.Share?) -> ExpectationResult {
        guard let share else { return self }
        var result = self
        result.status = .inconclusive
        // A delay that makes the whole run doubtful is told there.
        if share.longest.complaint == nil { result.sentence = share.longest.sentence }
        result.detail += " Harness delays account for \(Figures.duration(share.length)) of it."
        return result
    }
}
