import Faults
import Simulator
import Timelines

/// The times in which a member's true state decides the result of a new request.
///
/// They come from the processes, disks and links, and from no request. At other times any result is possible.
struct TrueService {
    let served: Periods
    let refused: Periods
    let timedOut: Periods

    /// `lag` is the time that clients may need to notice a change, because they send only now and then.
    init(of member: String, in comparison: TruthComparison, lag: Int64) {
        let options = comparison.result.options
        let roundTrip = 2 * (options.latency + options.jitter)
        func periods(_ service: Truth.Service) -> Periods {
            Periods(comparison.truth.periods(in: 0..<Int64.max) { $0.services[member] == service })
        }
        self.served = comparison.servingTimes(of: member)
            .trimmed(start: lag, end: comparison.serviceTime)
        self.refused = periods(.refusing).trimmed(start: lag, end: roundTrip)
        self.timedOut = periods(.blocked).trimmed(start: lag, end: options.clientTimeout)
    }
}

extension TruthComparison {
    /// The times in which a member had no fault, and had applied the commits from before its return.
    func servingTimes(of member: String) -> Periods {
        let all = self.truth.applies.values.joined()
        let own = self.truth.applies[member] ?? []
        let faultless = self.truth.periods(in: 0..<Int64.max) { $0.services[member] == .serving }
        let current = faultless.map { time in
            let earlier = all.filter { $0.time <= time.lowerBound }
            guard let revision = earlier.map(\.revision).max() else { return time }
            let caughtUp = own.first { $0.revision >= revision }?.time ?? .max
            return time.clamped(to: caughtUp..<Int64.max)
        }
        return Periods(current).without(self.possibleStalls)
    }

    /// The times in which members without a fault may not serve.
    ///
    /// A member repeats a write to a full disk only at intervals. A leader takes no writes during a transfer,
    /// which it abandons after an election timeout.
    private var possibleStalls: Periods {
        let retryInterval: Int64 = 500_000_000
        let ends = self.analysis.faults.filter { $0.fault.kind == .fullDisk }.compactMap(
            \.effectiveEnd
        )
        let options = self.result.options
        let timeout = 1_000_000_000 * Int64(options.electionTicks) / Int64(options.ticksPerSecond)
        let transfers = self.truth.transfers.map { $0..<($0 + timeout + self.serviceTime) }
        return Periods(ends.map { $0..<($0 + retryInterval) } + transfers)
    }
}

extension [TrueService] {
    /// The bounds of the failed time of a client that sends to all members in turn.
    func failedTime(in time: Range<Int64>, skipsRefusals: Bool) -> ClosedRange<Int64> {
        let periods = self.flatMap { $0.served.all + $0.refused.all + $0.timedOut.all }
        let changes = periods.flatMap { [$0.lowerBound, $0.upperBound] }.filter(time.contains)
        let times = [time.lowerBound] + changes.sorted() + [time.upperBound]
        var least: Int64 = 0
        var most: Int64 = 0
        for (start, end) in zip(times, times.dropFirst()) {
            let used = skipsRefusals ? self.filter { !$0.refused.contains(start) } : self
            let failed = used.count { $0.timedOut.contains(start) || $0.refused.contains(start) }
            let served = used.count { $0.served.contains(start) }
            // Without any connection a request waits, and may succeed or fail.
            let count = Swift.max(1, used.count)
            least += (end - start) * Int64(failed) / Int64(count)
            most += (end - start) * Int64(count - served) / Int64(count)
        }
        return least...most
    }
}
