import Checkers
import Histories

/// The requests of the load, without those of the final phase.
struct LoadRequests: Sendable {
    /// The shortest wait that is not ordinary latency, in nanoseconds.
    static let waitMin: Int64 = 100_000_000

    /// In order of their calls.
    let operations: [Operation]
    /// The last call, or the time until which every member had a request to answer.
    let end: Int64
    /// The clients' request timeout.
    let timeout: Int64
    private let history: History
    private let expectedErrors: ExpectedErrors

    init(of history: History, _ timeline: RunTimeline, until duration: Int64) {
        let limit = timeline.loadEnd
        self.history = history
        self.timeout = RecordedSetup(of: history).clientTimeout
        self.operations = history.operations.prefix { $0.call < limit }.filter {
            !history.wasWithheld($0)
        }
        self.expectedErrors = ExpectedErrors(in: history)
        var ends: [Int16: Int64] = [:]
        for operation in self.operations {
            ends[operation.member] = max(
                ends[operation.member] ?? .min,
                operation.wait(timeout: self.timeout).upperBound
            )
        }
        self.end = max(
            self.operations.last?.call ?? 0,
            min(ends.values.min() ?? 0, limit, duration)
        )
    }

    /// Whether a request failed only after a wait; the history has no time for the end of an unknown outcome.
    func hasTimedOut(_ operation: Operation) -> Bool {
        guard operation.outcome != .ok, !self.history.mayBlock(operation) else { return false }
        guard operation.ret == .max else { return operation.ret - operation.call >= Self.waitMin }
        let error = self.history.labels[Int(operation.error)].lowercased()
        return error.isEmpty
            || ["deadline", "timed out", "timeout"].contains { error.contains($0) }
    }

    /// Whether a request timed out, or got an error other than an answer.
    func hasFailed(_ operation: Operation) -> Bool {
        operation.outcome != .ok && !self.expectedErrors.answers(operation)
            && !self.history.isDenied(operation)
    }
}

extension Operation {
    /// The time for which its client waited; a request without a response is taken to have timed out.
    func wait(timeout: Int64) -> Range<Int64> {
        self.call..<max(self.call, self.ret == .max ? self.call + timeout : self.ret)
    }
}

extension History {
    /// Whether a request waits for another client, and so may time out in a healthy cluster.
    func mayBlock(_ operation: Operation) -> Bool {
        self.lockCall(of: operation)?.action.acquires ?? false
    }
}
