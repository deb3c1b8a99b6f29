import Faults
import Histories
import LabEvents
import TerminalText

/// A number of requests, and how many of them failed or timed out.
package struct RequestCount: Sendable, Hashable, Codable {
    package var requests = 0
    package var failed = 0
    /// The sum of the requests' weights, in nanoseconds; see `LoadRequests.weighted`.
    package var time: Int64?
    package var failedTime: Int64?
    /// The longest delay of the lab, if that may have caused the failures, in nanoseconds.
    package var harnessDelay: Int64?
    /// For an estimate, the least and the most that `failedTime` can be, whatever the application's retries.
    package var failedTimeMin: Int64?
    package var failedTimeMax: Int64?

    /// Whether `share` says nothing about the cluster.
    package var isUnknown: Bool { self.harnessDelay != nil }

    /// The weighted share of the failed requests, from 0 to 1.
    package var share: Double {
        guard let time = self.time, time > 0 else {
            return Double(self.failed) / Double(max(1, self.requests))
        }
        return Double(self.failedTime ?? 0) / Double(time)
    }

    /// The share if no request in a part of them had failed.
    package func share(excusing part: RequestCount) -> Double {
        var rest = self
        rest.failed -= part.failed
        rest.failedTime? -= part.failedTime ?? 0
        return rest.share
    }

    /// The share as `33.3%`, or a dash without requests.
    package var text: String {
        if self.requests == 0 { return "-" }
        if self.failed == 0 { return "0%" }
        if self.isUnknown { return "an unknown share" }
        return Self.text(ofShare: max(self.share, .leastNonzeroMagnitude))
    }

    /// The bounds of an estimate, as `3.1% to 31.5%`; nil for a count, and if they round alike.
    package var rangeText: String? {
        guard let least = self.failedTimeMin, let most = self.failedTimeMax, let time = self.time,
            time > 0, !self.isUnknown
        else { return nil }
        let texts = [least, most].map { Self.text(ofShare: Double($0) / Double(time)) }
        return texts[0] == texts[1] ? nil : texts.joined(separator: " to ")
    }

    package static func text(ofShare share: Double) -> String {
        if share == 0 { return "0%" }
        return share < 0.001 ? "under 0.1%" : "\(Figures.fixed(share * 100, 1))%"
    }
}

extension Sequence<RequestCount> {
    package var sum: RequestCount {
        self.reduce(into: RequestCount()) { sum, count in
            sum.requests &+= count.requests
            sum.failed &+= count.failed
            sum.time = (sum.time ?? 0) &+ (count.time ?? 0)
            sum.failedTime = (sum.failedTime ?? 0) &+ (count.failedTime ?? 0)
            if let delay = count.harnessDelay {
                sum.harnessDelay = Swift.max(delay, sum.harnessDelay ?? 0)
            }
        }
    }
}

/// The failed requests of a period.
package struct FailedRequests: Sendable, Hashable {
    /// The workload's, by the member that got them; "" if the history does not name it.
    package var members: [String: RequestCount]
    /// The counts for an application with all endpoints; see `ApplicationView`.
    package var application: RequestCount

    package var total: RequestCount { self.members.values.sum }
}

/// Counts the failed requests of any period of the load.
struct RequestIndex {
    /// The times of some calls, ascending, and the running sums of their weights.
    private struct Calls {
        var times: [Int64] = []
        var sums: [Int64] = [0]

        mutating func add(_ time: Int64, weight: Int64) {
            self.sums.append(self.sums[self.times.count] + weight)
            self.times.append(time)
        }

        func weight(in time: Range<Int64>) -> Int64 {
            self.sums[self.times.countInFront { $0 < time.upperBound }]
                - self.sums[self.times.countInFront { $0 < time.lowerBound }]
        }
    }

    private var calls: [String: (all: Calls, failed: Calls)] = [:]
    private let application: ApplicationView
    private let end: Int64
    private let timeout: Int64
    /// The delays of the lab that can make a request through a load balancer time out.
    private let delays: [LabDelay]

    init(_ requests: LoadRequests) {
        self.timeout = requests.timeout
        // A request on a new connection waits for the lab about five times.
        self.delays = requests.history.events(of: LabDelay.self).map(\.event).filter {
            requests.isBalanced && ($0.isLong || $0.length > requests.timeout / 5)
        }
        self.end = requests.workloadEnd ?? .max
        self.application = ApplicationView(requests)
        for (member, own) in requests.weighted(requests.sent.filter { !$0.isCanary }) {
            var (all, failed) = (Calls(), Calls())
            for (operation, weight) in own {
                all.add(operation.call, weight: weight)
                if requests.hasFailed(operation) { failed.add(operation.call, weight: weight) }
            }
            self.calls[member < 0 ? "" : requests.history.members[Int(member)]] = (all, failed)
        }
    }

    func failures(calledIn time: Range<Int64>) -> FailedRequests {
        let delays = self.delays.filter {
            $0.time > time.lowerBound && $0.start &- self.timeout < min(time.upperBound, self.end)
        }
        func marked(_ count: RequestCount) -> RequestCount {
            var count = count
            if count.failed > 0 { count.harnessDelay = delays.map(\.length).max() }
            return count
        }
        return FailedRequests(
            members: self.counts(calledIn: time).mapValues(marked),
            application: marked(self.application.count(in: time.clamped(to: Int64.min..<self.end)))
        )
    }

    /// The workload's requests of a period.
    func total(calledIn time: Range<Int64>) -> RequestCount {
        self.counts(calledIn: time).values.sum
    }

    private func counts(calledIn time: Range<Int64>) -> [String: RequestCount] {
        self.calls.mapValues {
            RequestCount(
                requests: $0.all.times.count(in: time),
                failed: $0.failed.times.count(in: time),
                time: $0.all.weight(in: time),
                failedTime: $0.failed.weight(in: time)
            )
        }
    }
}

extension [Int64] {
    /// The number of times of an ascending list that lie in a period.
    func count(in time: Range<Int64>) -> Int {
        self.countInFront { $0 < time.upperBound } - self.countInFront { $0 < time.lowerBound }
    }
}
