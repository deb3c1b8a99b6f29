import Histories
import LabEvents

/// Finds the gaps between the acknowledgements of one class of operation, and the unknown time in them.
///
/// A gap is an outage if the member that ended it was tried in vain for longer than the floor. The
/// failures of other members, such as a dead one, do not show that it could not have served sooner.
struct OutageSearch {
    struct Gap: Period {
        /// From the first request that was open in it.
        var time: Range<Int64>
        /// The acknowledgement before it.
        var start: Int64
        var isClosed: Bool
        /// Whether it is above the floor.
        var isOutage: Bool
        var unknown: [UnknownTime]
    }

    /// A request that was acknowledged, failed or aborted.
    ///
    /// Other answers, such as a failed compare, show nothing.
    struct Attempt {
        /// From its call to its response, or to its timeout.
        var time: Range<Int64>
        var member: Int16
        var isAcknowledged: Bool
    }

    /// The requests to one member.
    private struct Route {
        /// In order of their calls.
        var attempts: [Attempt]
        var running: [Range<Int64>]
    }

    /// The times of the acknowledgements, ascending.
    private(set) var moments: [Int64] = []
    /// From the first request to the end of the load; empty without a request.
    private(set) var load: Range<Int64> = 0..<0
    /// The canary's interval and twice the median latency of the run.
    let floor: Int64
    /// The gaps in which requests waited for longer than the canary's interval, ascending.
    private(set) var gaps: [Gap] = []
    /// The longest counted time of any other gap.
    private(set) var shortGapMax: Int64 = 0

    private let routes: [Int16: Route]
    /// The times in which any attempt was open.
    let tried: [Range<Int64>]
    private let pauses: RequestPauses
    /// Nil for serializable reads, which need no quorum.
    private let majority: MajorityTime?

    init(for wanted: OperationClass, in requests: LoadRequests, majority: MajorityTime) {
        let attempts = Self.attempts(of: wanted, in: requests)
        let byMember = Dictionary(grouping: attempts, by: \.member)
        var routes: [Int16: Route] = [:]
        for (member, own) in byMember {
            routes[member] = Route(attempts: own, running: requests.runningTimes(of: member))
        }
        self.routes = routes
        self.tried = attempts.map(\.time).merged
        self.majority = wanted == .serializableRead ? nil : majority
        let answers = attempts.filter(\.isAcknowledged)
            .sorted { $0.time.upperBound < $1.time.upperBound }
        let latencies = answers.map { Int64($0.time.count) }.sorted()
        self.floor = History.canaryInterval + 2 * (latencies.isEmpty ? 0 : latencies.percentile(50))
        self.pauses = RequestPauses(
            between: byMember,
            in: requests,
            floor: self.floor,
            majority: self.majority
        )
        guard let first = attempts.first, let last = attempts.last else { return }
        // The load lasts for as long as every member has a request to answer.
        let lastWaits = Dictionary(
            requests.sent.map { ($0.member, requests.wait(of: $0).upperBound) },
            uniquingKeysWith: max
        )
        let loadEnd = max(last.time.lowerBound, lastWaits.values.min() ?? .min)
        self.findGaps(between: answers, during: first.time.lowerBound..<loadEnd)
    }

    private static func attempts(of wanted: OperationClass, in requests: LoadRequests) -> [Attempt]
    {
        let history = requests.history
        return requests.sent.compactMap { operation in
            guard history.operationClass(operation) == wanted else { return nil }
            let isAcknowledged = history.acknowledges(operation, as: wanted)
            let isAborted = history.errorKind(of: operation) == .aborted
            guard isAcknowledged || isAborted || requests.hasFailed(operation) else { return nil }
            return Attempt(
                time: requests.wait(of: operation),
                member: operation.member,
                isAcknowledged: isAcknowledged
            )
        }
    }

    private mutating func findGaps(between answers: [Attempt], during load: Range<Int64>) {
        self.moments = answers.map(\.time.upperBound)
        let end = max(load.upperBound, self.moments.last ?? .min)
        self.load = load.lowerBound..<max(load.lowerBound + 1, end)
        let times = zip([load.lowerBound] + self.moments, self.moments + [end]).map { $0..<$1 }
        for (index, time) in times.enumerated() {
            // After the load, a late answer from one member says nothing about the others.
            guard time.lowerBound + History.canaryInterval < load.upperBound else { break }
            let isLong = time.count > History.canaryInterval
            if isLong, let gap = self.gap(time, endedBy: answers[index...].first) {
                self.gaps.append(gap)
            } else if time.count > self.shortGapMax {
                self.shortGapMax = max(self.shortGapMax, self.counted(time))
            }
        }
    }

    /// Nil unless requests waited in it for longer than the canary's interval.
    private func gap(_ whole: Range<Int64>, endedBy answer: Attempt?) -> Gap? {
        guard let start = self.tried.parts(of: whole).first?.lowerBound,
            whole.upperBound - start > History.canaryInterval
        else { return nil }
        let time = start..<whole.upperBound
        let firstTry = answer.flatMap { self.firstTry(in: whole, before: $0) } ?? start
        let idle = whole.lowerBound..<start
        // A short pause before the first request is as ordinary as one between two others.
        let idleReason: UnknownReason =
            idle.count > LoadRequests.ordinaryPauseMax ? .noRequest : .resolution
        return Gap(
            time: time,
            start: whole.lowerBound,
            isClosed: answer != nil,
            isOutage: whole.upperBound - firstTry > self.floor,
            unknown: [UnknownTime(idle, idleReason)] + self.pauses.unknown(in: whole, from: start)
        )
    }

    /// The time from which the member that ended a gap was tried; nil if it was not there when the gap began.
    private func firstTry(in gap: Range<Int64>, before answer: Attempt) -> Int64? {
        guard let route = self.routes[answer.member], route.running.gaps(in: gap).isEmpty else {
            return nil
        }
        // An earlier request that fails was lost while others were still served.
        let recent = route.attempts.countInFront {
            $0.time.lowerBound < gap.lowerBound - self.floor
        }
        let first = route.attempts[recent...].first { $0.time.upperBound > gap.lowerBound }
        return max(gap.lowerBound, min(answer.time.lowerBound, first?.time.lowerBound ?? .max))
    }

    private func counted(_ time: Range<Int64>) -> Int64 {
        self.majority?.length(within: time) ?? Int64(time.count)
    }
}
