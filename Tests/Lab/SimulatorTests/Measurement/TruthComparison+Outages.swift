import Histories
import Simulator
import Timelines

extension TruthComparison {
    /// The longest time that a store which can commit needs to acknowledge one of the canary's requests.
    ///
    /// That is the canary's interval, a heartbeat for a follower that has just returned, and three round trips.
    var serviceTime: Int64 {
        let options = self.result.options
        let heartbeat =
            1_000_000_000 * Int64(options.heartbeatTicks) / Int64(options.ticksPerSecond)
        return History.canaryInterval + heartbeat + 6 * (options.latency + options.jitter)
    }

    mutating func compareOutages(of wanted: OperationClass, _ tally: inout Tally) {
        let found = self.analysis.acknowledgements(of: wanted)
        let attempts = wanted == .write ? self.truth.writes : self.truth.reads
        let gaps = Self.gaps(in: attempts)
        let resolution = found.resolution ?? 0
        if wanted == .write { tally.resolutions.append(resolution) }
        let outages = found.outages.filter { $0.time.lowerBound >= self.window.lowerBound }
        tally.outages += outages.count
        for outage in outages {
            let name = "\(wanted) outage \(outage.time.text)"
            let real = gaps.filter(outage.time.overlaps)
            guard real.count == 1 else {
                self.differences.append("invented \(name): the gaps are \(real.map(\.text))")
                continue
            }
            let error = outage.counted.length - self.quorum.within(real[0]).length
            tally.outageErrors.append(error)
            let (length, bounds) = (outage.counted.length - error, outage.timeline.bounds)
            if length < bounds.least || outage.isClosed && length > bounds.most ?? .max {
                self.differences.append("inexact \(name): really \(real[0].text)")
            }
            self.checkCause(of: outage, name)
        }
        let latencies = attempts.filter(\.isAcknowledged).map(\.time.length).sorted()
        let floor =
            History.canaryInterval + 2 * (latencies.isEmpty ? 0 : latencies[latencies.count / 2])
        // After the last call, only lost requests are still open.
        let load = Int64.min..<(attempts.map(\.time.lowerBound).max() ?? 0)
        for gap in gaps.map({ $0.clamped(to: load) })
        where gap.lowerBound >= self.window.lowerBound && found.outages.overlapping(gap).isEmpty {
            // The lab derives its resolution from what it left out, so that cannot be the only bound.
            guard gap.length > min(resolution, self.serviceTime) else { continue }
            let tried = Periods(attempts.map(\.time).filter(gap.overlaps)).within(gap)
            if self.quorum.within(gap).length > resolution
                || self.leaderless.without(self.doubt).within(tried).length
                    > max(floor, self.serviceTime)
            {
                self.differences.append(
                    "missed \(wanted) outage \(gap.text): no leader in \(self.leaderless.within(gap))"
                )
            }
        }
        if self.hasCanary, wanted == .write { self.compareCommits(with: found, &tally) }
    }

    /// The times from the first open request after an acknowledgement to the next acknowledgement.
    static func gaps(in attempts: [Truth.Attempt]) -> [Range<Int64>] {
        var gaps: [Range<Int64>] = []
        var end = attempts.last?.time.upperBound ?? 0
        var earliestCall = Int64.max
        for attempt in attempts.reversed() {
            if attempt.isAcknowledged {
                let start = max(earliestCall, attempt.time.upperBound)
                if start < end { gaps.append(start..<end) }
                end = attempt.time.upperBound
            }
            earliestCall = min(earliestCall, attempt.time.lowerBound)
        }
        return (gaps + (earliestCall < end ? [earliestCall..<end] : [])).reversed()
    }

    /// A healthy cluster has no outage, and with the canary neither has one that commits.
    private mutating func checkCause(of outage: Outage, _ name: String) {
        let before = (outage.time.lowerBound - self.serviceTime)..<outage.time.upperBound
        if self.truth.periods(in: before, where: { !$0.isHealthy }).isEmpty {
            self.differences.append("invented \(name): the cluster was healthy")
        }
        let able = Periods(self.truth.periods(in: outage.time, where: \.canCommit))
        let isServing = able.all.contains { time in
            self.truth.commits.contains {
                time.contains($0) && time.contains($0 + self.serviceTime)
            }
        }
        if self.hasCanary, isServing {
            self.differences.append("overlong \(name): the store committed in \(able)")
        }
    }

    /// The canary always tries to write, so outages cover each long time without a commit.
    private mutating func compareCommits(with found: Acknowledgements, _ tally: inout Tally) {
        let commits = self.truth.commits.filter(self.window.contains)
        let tolerance = (found.resolution ?? 0) + self.serviceTime
        for (start, end) in zip(commits, commits.dropFirst()) where end - start > tolerance {
            let outages = found.outages.overlapping(start..<end)
            let real = self.quorum.within(start..<end)
            if outages.count > 1,
                real.length - (outages.map(\.counted.length).max() ?? 0) > tolerance
            {
                tally.dividedOutages += 1
            }
            if real.without(Periods(outages.map(\.time))).longest > tolerance {
                self.differences.append(
                    "no commit in \((start..<end).text), but outages in \(outages.map(\.time.text))"
                )
            }
        }
    }
}
