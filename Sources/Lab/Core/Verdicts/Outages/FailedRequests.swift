import Checkers
import Histories

/// A number of requests, and how many of them failed or timed out.
package struct RequestCount: Sendable, Hashable, Codable {
    package var requests = 0
    package var failed = 0

    /// From 0 to 1.
    package var share: Double { Double(self.failed) / Double(max(1, self.requests)) }

    /// The share as `33.3%`, or a dash without requests.
    package var text: String {
        if self.requests == 0 { return "-" }
        if self.failed == 0 { return "0%" }
        return self.share < 0.001 ? "under 0.1%" : "\(Figures.fixed(self.share * 100, 1))%"
    }
}

extension Sequence<RequestCount> {
    package var sum: RequestCount {
        self.reduce(RequestCount()) {
            RequestCount(requests: $0.requests &+ $1.requests, failed: $0.failed &+ $1.failed)
        }
    }
}

/// The failed requests of a period.
package struct FailedRequests: Sendable, Hashable {
    /// By the member that got the requests; "" if the history does not name it.
    package var members: [String: RequestCount]

    package var total: RequestCount { self.members.values.sum }
}

/// Counts the failed requests of any period of the load.
struct RequestIndex {
    /// For each member, the times of the calls, ascending.
    private var calls: [String: (all: [Int64], failed: [Int64])] = [:]

    init(_ requests: LoadRequests, in history: History) {
        for operation in requests.operations where !operation.isOpen && !history.mayBlock(operation)
        {
            let member = operation.member < 0 ? "" : history.members[Int(operation.member)]
            self.calls[member, default: ([], [])].all.append(operation.call)
            if requests.hasFailed(operation) { self.calls[member]?.failed.append(operation.call) }
        }
    }

    func failures(calledIn time: Range<Int64>) -> FailedRequests {
        FailedRequests(
            members: self.calls.mapValues {
                RequestCount(requests: $0.all.count(in: time), failed: $0.failed.count(in: time))
            }
        )
    }
}

extension [Int64] {
    /// The number of times of an ascending list that lie in a period.
    func count(in time: Range<Int64>) -> Int {
        self.countInFront { $0 < time.upperBound } - self.countInFront { $0 < time.lowerBound }
    }
}
