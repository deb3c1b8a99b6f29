import Histories

/// The times in which one key was not served while others were, as after the loss of a shard.
///
/// The lab cannot tell whether an application needs that key, so they are unknown time of an outage.
struct PartialOutages {
    /// The shortest such time, and the time around a request in which its member must serve others.
    private static let margin: Int64 = 500_000_000
    /// The longest pause between two requests of one series.
    private static let pauseMax: Int64 = 1_000_000_000
    /// Fewer requests may only have had bad connections.
    private static let requestsMin = 3

    private var times: [Range<Int64>] = []

    /// Transactions have none, because they wait for each other's keys in a healthy system.
    init(of wanted: OperationClass, in requests: LoadRequests) {
        let history = requests.history
        guard !history.subject.hasRevisions, !history.hasValueTransactions else { return }
        let attempts = requests.sent.filter { history.operationClass($0) == wanted }
        let served = Dictionary(grouping: attempts.filter { $0.outcome == .ok }, by: \.member)
        let byKey = Dictionary(grouping: attempts) { history.valueSteps(of: $0).first?.key }
        for (key, own) in byKey where key != nil {
            let unserved = own.filter {
                requests.hasFailed($0) || requests.wait(of: $0).count > Self.margin
            }
            let calls = Dictionary(grouping: unserved, by: \.member).flatMap { member, own in
                Self.calls(of: own.map(requests.wait), amid: served[member] ?? [])
            }.sorted()
            let answers = own.filter { $0.outcome == .ok }.map { $0.ret..<$0.ret + 1 }.merged
            let series = Self.series(of: unserved.map(requests.wait)).flatMap(answers.gaps)
            self.times += series.filter {
                $0.count > Self.margin && calls.count(in: $0) >= Self.requestsMin
            }
        }
        self.times = self.times.merged
    }

    /// The calls of a member's unserved requests for one key, as far as it served others meanwhile.
    private static func calls(of waits: [Range<Int64>], amid served: [Operation]) -> [Int64] {
        var calls = Set(waits.map(\.lowerBound).filter { self.hasAnswers(around: $0, in: served) })
        // A client whose request hangs asks for other keys only after its timeout.
        for (wait, next) in zip(waits, waits.dropFirst())
        where wait.count > self.margin && next.lowerBound < wait.upperBound + self.margin {
            let answer = served[served.countInFront { $0.call <= wait.lowerBound }...].first
            if let answer, answer.ret <= next.lowerBound {
                calls.formUnion([wait.lowerBound, next.lowerBound])
            }
        }
        return Array(calls)
    }

    /// Whether a member served a request just before a moment, and another just after it.
    private static func hasAnswers(around moment: Int64, in served: [Operation]) -> Bool {
        let next = served.countInFront { $0.call <= moment }
        guard let before = served[..<next].last, let after = served[next...].first else {
            return false
        }
        return before.call > moment - self.margin && after.ret < moment + self.margin
    }

    private static func series(of waits: [Range<Int64>]) -> [Range<Int64>] {
        let joined = waits.map { $0.lowerBound..<$0.upperBound + self.pauseMax }.merged
        return joined.map { $0.lowerBound..<$0.upperBound - self.pauseMax }
    }

    /// Adds these times to the gaps of all keys, and joins those that they overlap.
    func added(to gaps: [OutageSearch.Gap], during load: Range<Int64>) -> [OutageSearch.Gap] {
        var gaps = gaps
        for partial in self.times.parts(of: load) {
            let others = gaps.overlapping(partial)
            // Clients also fail for a moment at the edges of an ordinary outage.
            let longest = others.map { $0.time.clamped(to: partial).count }.max() ?? 0
            guard partial.count - longest > Self.margin else { continue }
            // Another key was served at the end of each, even if the next began at once.
            let served = others.dropLast().map { $0.time.upperBound..<$0.time.upperBound + 1 }
            let unknown = others.map(\.time).gaps(in: partial) + served
            let time = (others.map(\.time) + [partial]).merged[0]
            let endsWithLoad = partial.upperBound > load.upperBound - Self.margin
            let joined = OutageSearch.Gap(
                time: time,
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
