package import Histories

/// The service of one class of operation during the load.
package struct Acknowledgements: Sendable {
    /// The times of the acknowledgements, ascending.
    package let moments: [Int64]
    /// From the first request of this class to the end of the load; empty without a request.
    package let load: Range<Int64>
    package let timeline: AvailabilityTimeline
    /// The time for which a member must be tried in vain before a gap is an outage.
    let floor: Int64
    /// The gaps above the floor, ascending; lists and percentiles have only these.
    package internal(set) var outages: [Outage] = []
    /// The other gaps that have a lower bound above zero, ascending.
    package internal(set) var ordinaryGaps: [Outage] = []
    /// The upper bound of the gaps that are no outage; nil without a request.
    package private(set) var resolution: Int64?
    /// The times in which any request was open.
    private let tried: [Range<Int64>]
    private let excluded: [Range<Int64>]

    init(
        of wanted: OperationClass,
        in requests: LoadRequests,
        _ circumstances: Circumstances,
        leaderless: [Range<Int64>] = []
    ) {
        let search = OutageSearch(for: wanted, in: requests, majority: circumstances.majority)
        self.init(search, of: wanted, in: requests, circumstances, leaderless: leaderless)
    }

    /// `leaderless` are the times without a known leader, in which the failures at any member count.
    init(
        _ search: OutageSearch,
        of wanted: OperationClass,
        in requests: LoadRequests,
        _ circumstances: Circumstances,
        leaderless: [Range<Int64>]
    ) {
        let gaps = PartialOutages(of: wanted, in: requests, beside: search).added(
            to: search.gaps,
            during: search.load
        )
        // A partial outage can end after the acknowledgement with which the next gap begins.
        let times = zip(gaps, [Int64.min] + gaps.map(\.time.upperBound)).map { gap, previousEnd in
            max(gap.start, previousEnd)..<gap.time.upperBound
        }
        self.moments = search.moments
        self.load = search.load
        self.floor = search.floor
        self.tried = search.tried
        self.excluded = circumstances.majority.gaps
        self.timeline = circumstances.timeline(
            notServed: times,
            unknown: gaps.flatMap(\.unknown),
            needsQuorum: wanted != .serializableRead
        )
        var resolution = search.shortGapMax
        for (gap, time) in zip(gaps, times) {
            var outage = Outage(time: gap.time, timeline: self.timeline.part(during: time))
            guard gap.isOutage || leaderless.parts(of: gap.time).length > search.floor else {
                resolution = max(resolution, outage.bounds.most ?? 0)
                if outage.bounds.least > 0 { self.ordinaryGaps.append(outage) }
                continue
            }
            outage.isClosed = gap.isClosed
            // A gap that was still ordinary at the final heal did not need it.
            let heal = circumstances.finalHeal.flatMap {
                $0 > gap.time.lowerBound + search.floor ? $0 : nil
            }
            outage.isOver = outage.endsByItself(finalHeal: heal)
            self.outages.append(outage)
        }
        self.resolution = search.load.isEmpty ? nil : resolution
    }

    /// The bounds of a time allow for the canary's interval, however close the requests were.
    package var timeResolution: TimeResolution {
        TimeResolution(max(self.resolution ?? 0, History.canaryInterval))
    }

    /// The longest outage that overlaps a period; empty if there is none, and nil without load.
    package func longestOutage(during time: Range<Int64>) -> Outage? {
        self.outages.overlapping(time).longest ?? self.noOutage(during: time)
    }

    /// The longest outage that overlaps an election, or else the longest gap below the floor.
    ///
    /// A fast store has no outage above the floor, and its failover still has a figure.
    package func longestGap(during election: Election) -> Outage? {
        if let outage = self.outages.overlapping(election.time).longest { return outage }
        guard self.moments.last ?? .min >= election.time.upperBound else {
            return self.noOutage(during: election.time)
        }
        let first = max(1, self.moments.countInFront { $0 <= election.time.lowerBound })
        let ends = self.moments.indices.dropFirst(first).prefix {
            self.moments[$0 - 1] <= election.time.upperBound
        }
        let waits = ends.compactMap { index -> Range<Int64>? in
            let gap = self.moments[index - 1]..<self.moments[index]
            return self.tried.parts(of: gap).first.map { $0.lowerBound..<gap.upperBound }
        }
        guard let time = waits.max(by: { $0.count < $1.count }) else {
            return self.noOutage(during: election.time)
        }
        let timeline = AvailabilityTimeline(
            time,
            notServed: [time],
            excluded: self.excluded,
            unknown: [UnknownTime(time, .resolution)]
        )
        return Outage(time: time, timeline: timeline, fault: election.fault)
    }

    /// An empty outage, or nil if the period lies outside the load.
    func noOutage(during time: Range<Int64>) -> Outage? {
        let isLoaded =
            !self.moments.isEmpty && time.lowerBound < self.load.upperBound
            && time.upperBound >= self.load.lowerBound
        return isLoaded ? .empty(at: time.lowerBound) : nil
    }
}

extension History {
    /// Whether an operation shows that its class is served.
    ///
    /// A failed compare or an empty delete does not: a store may answer them and refuse every write.
    package func acknowledges(_ operation: Operation, as wanted: OperationClass) -> Bool {
        guard operation.outcome == .ok else { return false }
        return self.operationClass(operation) == wanted
            && (wanted != .write || self.wrote(operation) && !self.isDeletionInFullStore(operation))
    }

    /// A store that has reached its quota still deletes.
    private func isDeletionInFullStore(_ operation: Operation) -> Bool {
        operation.kind == .transaction
            && !self.steps[operation.succeeded ? operation.success : operation.failure].contains {
                if case .put = $0 { true } else { false }
            }
            && self.errorKinds.contains(.noSpace)
    }
}
