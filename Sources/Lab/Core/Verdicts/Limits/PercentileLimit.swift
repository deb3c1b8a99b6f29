import Faults
import Histories
import Timelines

/// A limit on a percentile of the election times or write outages of a run, or of a set of runs.
package struct PercentileLimit: Checker, Sendable, Hashable, Codable {
    package enum Subject: String, Sendable, Codable, CaseIterable {
        case newLeaderWithin, writeOutage
    }

    /// An election or an outage, in nanoseconds.
    package struct Wait: Sendable, Codable {
        /// Bounds the work for a damaged file.
        private static let interimClaimsMax = 10_000

        package var length: Int64
        /// Whether it was seen to end without the final heal; otherwise the length is a lower bound.
        package var isOver: Bool
        /// True for an election that a restore overlaps.
        var isCutShort: Bool?
        /// The part of it in which the lab itself was late.
        package var harnessDelay: Int64
        /// The part of it that the resolution, unknown time or an unknown quorum may account for.
        package var uncertainty: Int64?
        /// See `Interruption.lowerEnd`.
        var lowerEnd: Int64?
        /// See `Election.interimClaims`; nil if there are none.
        var interimClaims: Int?
        /// The stored form of `lacksElection`.
        var isSameTerm: Bool?

        /// Whether it is a time without a leader that no election ended.
        var lacksElection: Bool { self.isSameTerm == true }

        /// Whether the old leader may have led all the time.
        package var isInDoubt: Bool {
            guard self.lacksElection, let uncertainty = self.uncertainty else { return false }
            return self.length > 0 && self.length <= uncertainty
        }

        package init(
            _ length: Int64,
            isOver: Bool = true,
            isCutShort: Bool = false,
            harnessDelay: Int64 = 0,
            uncertainty: Int64? = nil,
            lowerEnd: Int64? = nil,
            interimClaims: Int = 0
        ) {
            self.length = length
            self.isOver = isOver
            self.isCutShort = isCutShort ? true : nil
            self.harnessDelay = harnessDelay
            self.uncertainty = uncertainty
            self.lowerEnd = lowerEnd
            self.interimClaims = interimClaims > 0 ? interimClaims : nil
        }

        /// The number of further elections that it may contain.
        var hiddenElections: Int { min(max(0, self.interimClaims ?? 0), Self.interimClaimsMax) }

        package var withoutElection: Wait {
            var wait = self
            wait.isSameTerm = true
            return wait
        }

        /// The part of it that can be held against the store.
        package var lengthMin: Int64 { self.length &- self.harnessDelay &- (self.uncertainty ?? 0) }

        /// An election that a restore cut short counts only if it was too long already.
        func counts(against limit: Int64) -> Bool { self.isCutShort != true || self.length > limit }
    }

    package var subject: Subject
    /// From 1 to 99.
    package var percent: Int
    /// In nanoseconds.
    package var limit: Int64

    /// Nil unless the name has the form `newLeaderWithin.p90`.
    package init?(name: String, limit: Int64) {
        let parts = name.split(separator: ".")
        guard parts.count == 2, let subject = Subject(rawValue: String(parts[0])),
            parts[1].first == "p", let percent = Int(parts[1].dropFirst()),
            (1...99).contains(percent)
        else { return nil }
        self.subject = subject
        self.percent = percent
        self.limit = limit
    }

    package var name: CheckName { CheckName(key: "\(self.subject.rawValue).p\(self.percent)") }

    var feature: StoreFeature? { self.subject == .newLeaderWithin ? .leader : nil }
    var expected: ExpectationResult.Limit { .time(self.limit) }

    /// The result for the pooled samples of a set.
    package func result(of samples: TimeSamples) -> ExpectationResult {
        self.check(samples).named(self.name, expected: self.expected)
    }

    func check(_ course: RunCourse) -> ExpectationResult {
        self.check(TimeSamples(of: course)).doubted(course.quorumDoubt ?? course.harnessDoubt())
    }

    /// The result is undecided if it depends on harness delays, or on the real lengths of unfinished waits.
    private func check(_ samples: TimeSamples) -> ExpectationResult {
        samples.check(self.subject, limit: self.limit) { all, evidence in
            // A short pause of the leader is no fast election.
            let hasElection = all.contains { !$0.lacksElection }
            let waits = all.filter {
                !hasElection || !$0.lacksElection || $0.length > self.limit || !$0.isOver
            }
            func percentile(_ length: (Wait) -> Int64) -> Int64 {
                waits.map(length).sorted().percentile(self.percent)
            }
            let least = percentile(\.length)
            let most = self.worstCase(of: waits) ?? least
            let observed = self.observed(waits, most: most)
            if most <= self.limit { return .met(evidence, observed: observed) }
            if self.bestCase(of: waits, \.lengthMin) > self.limit {
                return .violated(
                    "\(self.name): expected \(self.expected), observed \(observed).",
                    witness: "",
                    observed: observed,
                    evidence: evidence
                ).statingFigure()
            }
            let isLate = percentile { $0.length &- $0.harnessDelay } <= self.limit
            let reason =
                if least <= self.limit, waits.allSatisfy(\.isOver) {
                    "depends on a time in which it is unknown whether a member led"
                } else if least <= self.limit {
                    "depends on a time that had not ended with the load"
                } else if isLate {
                    "exceeds its limit only with harness delays"
                } else {
                    "exceeds its limit only within the resolution or with unknown time"
                }
            return .undecided(
                "\(self.name) \(reason).",
                observed: observed,
                evidence: evidence
            )
        }
    }

    /// The percentile if every hidden election took no time.
    private func bestCase(of waits: [Wait], _ length: (Wait) -> Int64) -> Int64 {
        let hidden = waits.flatMap { [Int64](repeating: 0, count: $0.hiddenElections) }
        return (hidden + waits.map(length)).sorted().percentile(self.percent)
    }

    /// The percentile with as many waits above the limit as possible; nil if all are short and in doubt.
    private func worstCase(of waits: [Wait]) -> Int64? {
        let lengths = waits.flatMap { wait -> [Int64] in
            let length = wait.isOver ? wait.length : Int64.max
            // A short wait that may not have happened must not make up for a long one.
            guard length > self.limit else { return wait.isInDoubt ? [] : [length] }
            let room = Int(length / max(1, self.limit))
            return Array(repeating: length, count: max(1, min(1 + wait.hiddenElections, room)))
        }
        return lengths.isEmpty ? nil : lengths.sorted().percentile(self.percent)
    }

    private func observed(_ waits: [Wait], most: Int64) -> ExpectationResult.Observation {
        let least = self.bestCase(of: waits) { $0.lowerEnd ?? $0.length }
        if least >= most { return .time(most) }
        let isExact = waits.allSatisfy { $0.lowerEnd == nil }
        return isExact || most == .max
            ? .time(least, isLowerBound: true) : .timeRange(from: least, to: most)
    }
}
