import Histories
import LabEvents

/// Finds the outages of one class of operation in the gaps between its acknowledgements.
///
/// A gap is an outage if it belongs to the loss of a leader, or if the member that ended it had been tried
/// in vain for longer than its latency and its scattered failures explain. While that member did not run,
/// the one that served last stands for it.
struct OutageSearch {
    /// A request that was acknowledged or failed.
    ///
    /// Other answers, such as a failed compare, show nothing.
    private struct Attempt {
        /// From its call to its response, or to its timeout.
        var time: Range<Int64>
        /// Later than the end of `time` if the history does not date the failure.
        var endMax: Int64
        var member: Int16
        var isAcknowledged: Bool
    }

    /// The number of acknowledgements after a gap whose median is the latency of that time.
    private static let latencySamples = 9
    /// The number of a member's attempts on each side of a gap that give its rate of failure.
    private static let failureSamples = 50
    /// The probability below which a series of failures is not put down to chance.
    private static let chanceMax = 1e-5

    /// Conflicts do not explain so many aborts, over so long a time, without one commit.
    private static let steadyAbortsMin = (count: 20, length: 1_000_000_000)

    /// All of these are in order of their calls.
    private let attempts: [Attempt]
    private let byMember: [Int16: [Attempt]]
    private let acknowledged: [Attempt]
    /// The times in which any attempt was open.
    private let tried: [Range<Int64>]
    private let triedByMember: [Int16: [Range<Int64>]]
    /// The times in which one may have been open.
    private let possiblyTried: [Range<Int64>]
    /// The times in which the lab kept all attempts from a member.
    private let unknown: [Range<Int64>]
    private let requests: LoadRequests
    /// The time until which every member had a request to answer.
    private let end: Int64
    /// A gap above the run's limit is ordinary only if the cluster's usual latency explains it.
    private let ordinaryMax: Int64
    /// Nil for serializable reads, which need no quorum.
    private let majority: MajorityTime?
    /// Whether an endpoint can be a load balancer, which fails some requests all the time.
    private let mayBeBalanced: Bool

    init(for wanted: OperationClass, in requests: LoadRequests, majority: MajorityTime) {
        let history = requests.history
        let refusals = Self.steadyAborts(of: wanted, in: requests)
        self.attempts = requests.sent.compactMap { operation in
            let isAcknowledged = history.acknowledges(operation, as: wanted)
            // The canary's keys are its own, so no other transaction explains its abort.
            let mayConflict =
                !operation.isCanary
                && refusals.parts(of: operation.call..<operation.call + 1).isEmpty
            let isRefused = !mayConflict && history.errorKind(of: operation) == .aborted
            guard history.operationClass(operation) == wanted,
                isAcknowledged || isRefused || requests.hasFailed(operation)
            else { return nil }
            let time = requests.wait(of: operation)
            let isUndated = operation.ret == .max && operation.completion <= operation.call
            return Attempt(
                time: time,
                endMax: isUndated ? operation.call + max(0, requests.timeout) : time.upperBound,
                member: operation.member,
                isAcknowledged: isAcknowledged
            )
        }
        let byMember = Dictionary(grouping: self.attempts, by: \.member)
        self.byMember = byMember
        self.unknown =
            requests.labWaits.flatMap { member, waits in
                waits.flatMap(byMember[member, default: []].map(\.time).merged.gaps)
            }.filter { $0.count > LoadRequests.ordinaryPauseMax }.merged
        self.requests = requests
        self.acknowledged = self.attempts.filter(\.isAcknowledged)
        self.tried = self.attempts.map(\.time).merged
        self.triedByMember = byMember.mapValues { $0.map(\.time).merged }
        self.possiblyTried = self.attempts.map { $0.time.lowerBound..<$0.endMax }.merged
        let lastWaits = Dictionary(
            requests.sent.map { ($0.member, requests.wait(of: $0).upperBound) },
            uniquingKeysWith: max
        )
        self.end = lastWaits.values.min() ?? .min
        let limit =
            wanted == .write ? RecordedSetup(of: history).writeOutageLimit : nil
        let latencies = limit == nil ? [] : self.acknowledged.map { Int64($0.time.count) }.sorted()
        self.ordinaryMax = max(
            limit ?? .max,
            Self.ordinaryGap(atLatency: latencies.isEmpty ? 0 : latencies.percentile(25))
        )
        self.mayBeBalanced = history.isOfExistingCluster || requests.isBalanced
        self.majority = wanted == .serializableRead ? nil : majority
    }

    /// The times in which a system aborted every transaction, as on a full disk.
    private static func steadyAborts(
        of wanted: OperationClass,
        in requests: LoadRequests
    ) -> [Range<Int64>] {
        let history = requests.history
        return requests.sent.split { history.acknowledges($0, as: wanted) }.compactMap { series in
            guard series.count >= self.steadyAbortsMin.count else { return nil }
            let calls = series.filter {
                history.operationClass($0) == wanted && history.errorKind(of: $0) == .aborted
            }.map(\.call)
            guard calls.count >= self.steadyAbortsMin.count else { return nil }
            let time = calls[0]..<calls[calls.count - 1] + 1
            return time.count >= self.steadyAbortsMin.length ? time : nil
        }
    }

    /// The outages, beside the given times in which there was no leader, or may have been none.
    func acknowledgements(
        vacancies: [Range<Int64>],
        impairments: [Range<Int64>] = []
    ) -> Acknowledgements {
        guard let first = self.attempts.first, let last = self.attempts.last else {
            return Acknowledgements(moments: [], load: 0..<0, outages: [], resolution: nil)
        }
        let answers = self.acknowledged.sorted { $0.time.upperBound < $1.time.upperBound }
        let moments = answers.map(\.time.upperBound)
        // No member ends the last gap, so the one that served last stands for the cluster.
        let lastMember = answers.last?.member ?? first.member
        let loadEnd = max(last.time.lowerBound, self.end)
        let end = max(loadEnd, moments.last ?? .min)
        let gaps = zip([first.time.lowerBound] + moments, moments + [end]).map { $0..<$1 }
        let failovers = Set(vacancies.flatMap { self.gaps(of: $0, among: gaps) })
        var outages: [Outage] = []
        var resolution: Int64 = 0
        for (index, gap) in gaps.enumerated() where !gap.isEmpty {
            var unlisted = gap
            let member = answers[index...].first?.member ?? lastMember
            let isImpaired = self.mayHaveWaited(in: gap, during: impairments)
            // After the load, a late answer from one member says nothing about the others.
            let isInLoad = gap.lowerBound + History.canaryInterval < loadEnd
            var isUnusual = self.isUnusual(gap, at: member)
            if !isUnusual, index > 0, gap.count > History.canaryInterval,
                let running = self.requests.runningTimes(of: member).parts(of: gap).last
            {
                let absence = gap.lowerBound..<running.lowerBound
                isUnusual = self.isUnusual(absence, at: answers[index - 1].member)
            }
            if failovers.contains(index) || isImpaired || isInLoad && isUnusual,
                let start = self.tried.parts(of: gap).first?.lowerBound
            {
                outages.append(
                    self.outage(start..<gap.upperBound, endedBy: answers[index...].first?.member)
                )
                unlisted = gap.lowerBound..<start
            }
            if unlisted.count > resolution {
                resolution = max(resolution, self.quorum(unlisted).length)
            }
        }
        return Acknowledgements(
            moments: moments,
            load: first.time.lowerBound..<max(first.time.lowerBound + 1, end),
            outages: outages,
            resolution: resolution
        )
    }

    /// Whether the attempts of a gap may have been open for a notable part of some periods.
    private func mayHaveWaited(in gap: Range<Int64>, during periods: [Range<Int64>]) -> Bool {
        let waitMin = 2 * History.canaryInterval
        guard gap.count > waitMin, let first = self.tried.parts(of: gap).first else { return false }
        let times = periods.parts(of: first.lowerBound..<gap.upperBound)
        return times.flatMap(self.possiblyTried.parts).length > waitMin
    }

    /// The parts of an outage in which the store may have served, because the lab did not ask it.
    ///
    /// Failures at other members, such as a dead one, say nothing about the member that ended it.
    /// If none did, or while that member did not run, any running member might have served.
    private func untried(in time: Range<Int64>, endedBy member: Int16?) -> [Range<Int64>] {
        let own = member.map { self.untried(in: time, at: $0) } ?? []
        let withoutMember =
            member.map { self.requests.runningTimes(of: $0).gaps(in: time) } ?? [time]
        let others = withoutMember.flatMap { part in
            self.triedByMember.keys.sorted().flatMap { self.untried(in: part, at: $0) }
        }
        return self.tried.gaps(in: time) + own + others
    }

    private func untried(in time: Range<Int64>, at member: Int16) -> [Range<Int64>] {
        guard let own = self.triedByMember[member], let first = own.first else { return [] }
        // It may have joined during the outage.
        let unasked = own.gaps(in: time.clamped(to: first.lowerBound..<Int64.max))
        return unasked.flatMap(self.requests.runningTimes(of: member).parts)
    }

    private func outage(_ time: Range<Int64>, endedBy member: Int16?) -> Outage {
        let unknown = self.unknown.parts(of: time)
        let untried = self.untried(in: time, endedBy: member).flatMap(unknown.gaps)
        // Any request that hangs hides the store for one timeout.
        let timeout = self.requests.timeout
        let unasked = untried.filter { self.quorum($0).length > timeout }.merged
        return Outage(
            time: time,
            isClosed: member != nil,
            counted: self.quorum(time),
            untried: untried.flatMap(unasked.gaps).map { self.quorum($0).length }.max() ?? 0,
            unknown: (unknown + unasked).merged,
            breaks: (unknown.filter { $0.count > timeout } + unasked).merged,
            unasked: unasked
        )
    }

    private func quorum(_ time: Range<Int64>) -> [Range<Int64>] {
        self.majority?.pieces(of: time) ?? [time]
    }

    /// The positions of the gaps that clients saw of a vacancy; none if no client tried in that time.
    ///
    /// Clients see a vacancy one latency late, and responses that were under way divide it into several gaps.
    /// The longest that reaches its end counts, and so does every other that is clearly inside it.
    private func gaps(of vacancy: Range<Int64>, among gaps: [Range<Int64>]) -> [Int] {
        guard !self.tried.parts(of: vacancy).isEmpty else { return [] }
        let end = vacancy.upperBound + self.latency(after: vacancy.upperBound)
        let first = gaps.countInFront { $0.upperBound <= vacancy.lowerBound }
        let seen = gaps.indices[first...].prefix { gaps[$0].lowerBound < end }
            .map { (index: $0, tried: self.tried.parts(of: gaps[$0])) }
            .filter { $0.tried.first?.lowerBound ?? .max < end }
        let inside = seen.filter { $0.tried.parts(of: vacancy).length > Leaderships.resolution }
        // A poll notices the end late, so after a long gap a short one is ordinary service.
        let longest = seen.filter { gaps[$0.index].upperBound >= vacancy.upperBound }
            .filter { inside.isEmpty || $0.tried.length > Leaderships.resolution }
            .max { $0.tried.length < $1.tried.length }
        return inside.map(\.index) + (longest.map { [$0.index] } ?? [])
    }

    private static func ordinaryGap(atLatency latency: Int64) -> Int64 {
        History.canaryInterval + 2 * latency
    }

    private func isUnusual(_ gap: Range<Int64>, at member: Int16) -> Bool {
        guard gap.count > History.canaryInterval, let own = self.byMember[member] else {
            return false
        }
        let byLaterRequests = Self.ordinaryGap(atLatency: self.latency(after: gap.upperBound))
        // Slow answers come in bursts, and the requests after the last burst may be fast again.
        let byEarlierRequests =
            History.canaryInterval + Self.leastLatency(of: own, before: gap.lowerBound)
        let ordinary = min(self.ordinaryMax, max(byLaterRequests, byEarlierRequests))
        var first = own.countInFront { $0.time.lowerBound < gap.lowerBound }
        // A request that failed, and was overdue while others were served, was lost before the gap.
        while let earlier = own[..<first].last, earlier.time.upperBound > gap.lowerBound,
            earlier.isAcknowledged || earlier.time.lowerBound >= gap.lowerBound - ordinary
        {
            first -= 1
        }
        let last = own.countInFront { $0.time.lowerBound < gap.upperBound }
        guard first < last else { return false }
        let inVain = gap.upperBound - max(gap.lowerBound, own[first].time.lowerBound)
        guard self.mayBeBalanced else { return inVain > ordinary }
        let rate = max(
            Self.failureRate(of: own[..<first].suffix(Self.failureSamples)),
            Self.failureRate(of: own[last...].prefix(Self.failureSamples))
        )
        let chance = own[first..<last].reduce(1.0) { chance, _ in chance * rate }
        return inVain > ordinary && chance < Self.chanceMax
    }

    /// The shortest wait among the last attempts before a time; 0 if one of them failed.
    private static func leastLatency(of attempts: [Attempt], before time: Int64) -> Int64 {
        let earlier = attempts[..<attempts.countInFront { $0.time.lowerBound < time }]
        let ended = earlier.reversed().lazy.filter { $0.time.upperBound <= time }
        let waits = ended.prefix(Self.latencySamples).map {
            $0.isAcknowledged ? Int64($0.time.count) : 0
        }
        return waits.min() ?? 0
    }

    /// The latency of the requests that follow a gap, which did not wait for its end; 0 without any.
    ///
    /// At the end of the load, it is that of the last requests.
    private func latency(after time: Int64) -> Int64 {
        let next = self.acknowledged.countInFront { $0.time.lowerBound < time }
        let first = max(0, min(next, self.acknowledged.count - Self.latencySamples))
        let times = self.acknowledged[first...].prefix(Self.latencySamples).map {
            Int64($0.time.count)
        }
        return times.isEmpty ? 0 : times.sorted().percentile(50)
    }

    /// The share of acknowledgements that a failure follows.
    ///
    /// It is about a third behind a load balancer with one of three members down. A single series of failures
    /// is another outage, and does not count.
    private static func failureRate(of attempts: ArraySlice<Attempt>) -> Double {
        let series = zip(attempts, attempts.dropFirst()).count {
            $0.isAcknowledged && !$1.isAcknowledged
        }
        return series > 1 ? Double(series) / Double(attempts.count(where: \.isAcknowledged) + 1) : 0
    }
}
