import Histories
import Simulator
import Timelines
import Verdicts

/// The comparisons for a cluster that the lab sees as a system.
extension TruthComparison {
    /// Around the true times, which mostly lie between 1 s and 5 s.
    private static let limits: [Int64] = [1, 2, 3, 5].map { $0 * 1_000_000_000 }

    private var surelyLeaderless: Periods { self.leaderless.without(self.doubt) }

    /// With the times in doubt, and with the leaders that lasted for less than the resolution.
    private var possiblyLeaderless: Periods {
        let times = Periods(self.leaderless.all + self.doubt.all)
        let brief = Periods([self.window]).without(times).all.filter {
            $0.length < self.analysis.electionResolution
        }
        return Periods(times.all + brief)
    }

    /// Outside unknown time, the timeline names the real leader, and every election has a real winner.
    mutating func compareClaims(_ tally: inout Tally) {
        let unknown = Periods(self.analysis.possibleVacancies.flatMap(\.unknown) + self.doubt.all)
        for span in self.analysis.timeline.leaders {
            let member = span.member.isEmpty ? nil : span.member
            let wrong = Periods(self.truth.periods(in: span.time) { $0.leader?.member != member })
                .without(unknown)
            if wrong.longest > self.analysis.electionResolution {
                self.differences.append("the leader was not \(member ?? "missing") in \(wrong)")
            }
        }
        let winners = self.analysis.elections.compactMap(\.newLeader)
        tally.elections += winners.count
        var real = self.truth.winners.sorted { $0.term < $1.term }.map(\.member).dropFirst()
        for winner in winners {
            guard let index = real.firstIndex(of: winner) else {
                return self.differences.append("invented election of \(winner) among \(winners)")
            }
            real = real[(index + 1)...]
        }
    }

    /// The real length of every vacancy lies within the lab's bounds.
    mutating func compareBounds(_ tally: inout Tally) {
        let resolution = self.analysis.electionResolution
        let vacancies = self.analysis.possibleVacancies
        tally.vacancies += vacancies.count
        tally.leaderless += self.surelyLeaderless.length
        tally.doubt += self.doubt.length
        for vacancy in vacancies {
            let real = Periods(self.possiblyLeaderless.all.filter(vacancy.time.overlaps))
            let least = vacancy.bounds.least
            let isExact = vacancy.unknown.length <= vacancy.error
            if isExact, real.without(self.surelyLeaderless).all.isEmpty {
                tally.vacancyErrors.append(vacancy.counted.length - real.longest)
            }
            if least > real.longest {
                self.differences.append(
                    "vacancy \(vacancy.time.text) of at least \(least.milliseconds), really \(real)"
                )
            }
        }
        for real in self.surelyLeaderless.all {
            let found = vacancies.overlapping(real)
            let most = found.map(\.counted.length).max() ?? 0
            if real.length > most + resolution {
                self.differences.append("vacancy \(real.text), but found \(found.map(\.time.text))")
            }
        }
    }

    /// No limit is Violated that was kept, and none holds that was exceeded by more than the resolution.
    mutating func compareLimits(_ tally: inout Tally) {
        let gaps = Self.gaps(in: self.truth.writes)
        let load = Int64.min..<(self.truth.writes.map(\.time.lowerBound).max() ?? 0)
        let outageMin = gaps.map { $0.clamped(to: load).length }.max() ?? 0
        let outageMax = gaps.map(\.length).max() ?? 0
        let vacancyMin = self.surelyLeaderless.longest - self.analysis.electionResolution
        let truths: [(PercentileLimit.Subject, ClosedRange<Int64>)] = [
            (.newLeaderWithin, vacancyMin...self.possiblyLeaderless.longest),
            (.writeOutage, (outageMin - (self.analysis.writes.resolution ?? 0))...outageMax),
        ]
        for (subject, real) in truths {
            for limit in Self.limits {
                let name = "\(subject) \(limit.milliseconds)"
                tally.limits += 1
                let status = TimeLimit(subject: subject, limit: limit).check(self.analysis).status
                if status == .inconclusive { tally.inconclusive[name, default: 0] += 1 }
                self.compare(status, of: name, limit: limit, with: real)
                // Of fewer than 100 samples, this percentile is the longest.
                guard let percentile = PercentileLimit(name: "\(subject).p99", limit: limit) else {
                    preconditionFailure("\(subject) has no percentiles")
                }
                let result = percentile.result(of: TimeSamples(of: self.analysis))
                self.compare(result.status, of: "p99 of \(name)", limit: limit, with: real)
            }
        }
    }

    private mutating func compare(
        _ status: RunStatus,
        of name: String,
        limit: Int64,
        with real: ClosedRange<Int64>
    ) {
        if status == .holds, real.lowerBound > limit {
            self.differences.append("\(name) holds at \(real.lowerBound.milliseconds)")
        }
        if status == .violated, real.upperBound <= limit {
            self.differences.append("\(name) violated at \(real.upperBound.milliseconds)")
        }
    }
}
