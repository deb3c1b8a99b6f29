import Histories

/// The times in which some keys were not served while others were, as after the loss of a shard.
///
/// The lab cannot tell whether an application needs those keys, so they are unknown time of an outage.
///
/// With many keys, none is asked twice. So such a time is a series of failures, on any keys, that is too dense
/// for the run's sporadic errors and spares the keys that are known to be served.
struct PartialOutages {
    private typealias Failure = KeyRequests.Failure

    /// The shortest such time.
    private static let margin = KeyRequests.margin
    /// Fewer requests may only have had bad connections.
    private static let failuresMin = 3
    /// A series may have begun or gone on unseen for so many of its median pauses, with a chance of 1 in 256.
    private static let pausesUnseen: Int64 = 8
    /// The accepted chance that sporadic errors make such a series somewhere in the run.
    private static let chanceMax = 0.01
    /// Errors of a greater share of the whole load are not sporadic.
    private static let sporadicShareMax = 0.25

    private var times: [Range<Int64>] = []
    /// The starts of the failures, ascending.
    private var failures: [Int64] = []
    /// From then on, only the canary asks, for its one key.
    private var workloadEnd = Int64.max
    /// Whether the workload was still served when the canary no longer was.
    private var hasLostCanary = false

    /// etcd has no shards.
    init(of wanted: OperationClass, in requests: LoadRequests, beside search: OutageSearch) {
        guard !requests.history.subject.hasRevisions,
            let keys = KeyRequests(of: wanted, in: requests, beside: search)
        else { return }
        self.times = Self.times(in: keys.failures[...], of: keys, beside: search.gaps).merged
        self.failures = keys.failures.map(\.time.lowerBound)
        self.workloadEnd = requests.sent.last { !$0.isCanary }?.call ?? .max
        let served = requests.sent.filter { requests.history.acknowledges($0, as: wanted) }
        if let canary = served.last(where: \.isCanary),
            let other = served.last(where: { !$0.isCanary })
        {
            self.hasLostCanary = canary.call + Self.margin < other.call
        }
    }

    /// Divides failures at their longest pauses until each part is one series, or too short.
    private static func times(
        in failures: ArraySlice<Failure>,
        of keys: KeyRequests,
        beside gaps: [OutageSearch.Gap]
    ) -> [Range<Int64>] {
        guard failures.count >= self.failuresMin, let first = failures.first else { return [] }
        var end = first.time.upperBound
        let pauses = failures.dropFirst().map { failure in
            defer { end = max(end, failure.time.upperBound) }
            return max(0, failure.time.lowerBound - end)
        }
        let time = first.time.lowerBound..<end
        // Clients also fail for a moment at the edges of an ordinary outage.
        let longestGap = gaps.overlapping(time).map { $0.time.clamped(to: time).count }.max() ?? 0
        guard time.count - longestGap > self.margin else { return [] }
        let unseen = max(self.margin, self.pausesUnseen * pauses.sorted().percentile(50))
        let longest = pauses.max() ?? 0
        let isOneSeries = longest <= 2 * unseen
        let followsStep =
            keys.steps.count(in: time.lowerBound - unseen..<time.lowerBound + self.margin) > 0
        if isOneSeries,
            self.isDense(failures.count, during: time, of: keys, followsStep: followsStep)
        {
            // Errors that also hit the served keys have another cause, such as packet loss.
            let share = Double(failures.count) / Double(keys.doubtful.count(in: time))
            guard share > 2 * keys.failedShareOfServedKeys(in: time) else { return [] }
            return [keys.unserved(around: time, of: failures, atMost: unseen)]
        }
        guard longest > 0 else { return [] }
        let pauseMax = isOneSeries ? longest / 2 : max(longest / 2, 2 * unseen)
        let starts = zip(failures.indices.dropFirst(), pauses).filter { $1 > pauseMax }.map(\.0)
        return zip([failures.startIndex] + starts, starts + [failures.endIndex]).flatMap {
            self.times(in: failures[$0..<$1], of: keys, beside: gaps)
        }
    }

    /// Whether errors at one rate throughout the run would hardly gather so, by the ratio of the likelihoods.
    private static func isDense(
        _ count: Int,
        during time: Range<Int64>,
        of keys: KeyRequests,
        followsStep: Bool
    ) -> Bool {
        let all = (requests: Double(keys.total.requests), failed: Double(keys.total.failed))
        let inside = (requests: Double(keys.doubtful.count(in: time)), failed: Double(count))
        let outside = (requests: all.requests - inside.requests, failed: all.failed - inside.failed)
        let rate = all.failed / all.requests
        guard rate <= self.sporadicShareMax else { return true }
        guard inside.failed > rate * inside.requests else { return false }
        let evidence = [inside, outside].filter { $0.failed > 0 }.map {
            $0.failed * self.logarithm(of: $0.failed / (rate * $0.requests))
        }
        // Without a step to explain it, any failure could have begun a series, and of any length.
        let candidates = followsStep ? 1 : all.failed * all.requests / inside.requests
        return evidence.reduce(0, +) > self.logarithm(of: candidates / self.chanceMax)
    }

    /// The natural logarithm, for which a core has no library.
    private static func logarithm(of value: Double) -> Double {
        let ratio = (value.significand - 1) / (value.significand + 1)
        let series = stride(from: 19.0, through: 1, by: -2).reduce(0.0) {
            $0 * ratio * ratio + 1 / $1
        }
        let logarithmOfTwo = 0.693_147_180_559_945
        return Double(value.exponent) * logarithmOfTwo + 2 * ratio * series
    }

    /// Adds these times to the gaps of all keys, and joins those that they overlap.
    func added(to gaps: [OutageSearch.Gap], during load: Range<Int64>) -> [OutageSearch.Gap] {
        guard !self.times.isEmpty || self.hasLostCanary else { return gaps }
        let end = min(load.upperBound, self.workloadEnd)
        var gaps = gaps.map { gap in
            // The canary's key may be among the lost ones.
            var gap = gap
            gap.unknown += [gap.time].parts(of: end..<Int64.max).unknown(because: .someKeys)
            return gap
        }
        for partial in self.times.parts(of: load.clamped(to: Int64.min..<end + 1)) {
            let others = gaps.overlapping(partial)
            // Another key was served at the end of each, even if the next began at once.
            let served = others.dropLast().map { $0.time.upperBound..<$0.time.upperBound + 1 }
            let time = (others.map(\.time) + [partial]).merged[0]
            let unknown = others.map(\.time).gaps(in: partial) + served
            // It may have begun earlier, but the step that it belongs to is that of its first failure.
            let firstFailure = self.failures[self.failures.countInFront { $0 < time.lowerBound }...]
                .first
            let onset = min(firstFailure ?? .max, others.first?.time.lowerBound ?? .max)
            let endsWithLoad = partial.upperBound > end - Self.margin
            let joined = OutageSearch.Gap(
                time: time.contains(onset) ? onset..<time.upperBound : time,
                start: min(time.lowerBound, others.first?.start ?? .max),
                isClosed: !endsWithLoad && others.allSatisfy(\.isClosed),
                isOutage: true,
                unknown: others.flatMap(\.unknown) + unknown.unknown(because: .someKeys)
            )
            gaps.replaceSubrange(others.indices, with: [joined])
        }
        return gaps
    }
}
