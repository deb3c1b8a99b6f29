import Histories

/// An estimate of the failed requests of an application that has all endpoints, and uses them as etcd's Go client does.
///
/// That client sends to the members in turn. It skips a member whose connection is down, but not one that
/// hangs. If all connections are down, a request waits for one until its timeout. After the server's own
/// timeout, it sends a read to the next member, and also a write that was never proposed.
/// If the lab does not know the client's retries, every failure of the workload counts, whatever its text.
struct ApplicationView {
    private enum Result { case served, failed, skipped }

    /// A member's result begins (1) or ends (-1).
    private typealias Change = (time: Int64, result: Result, step: Int)

    /// A time in which no member's result changes.
    private struct Slice {
        var time: Range<Int64>
        /// The share of the requests that fail, from 0 to 1.
        var share: Double
        /// The share for a client that never tries another member.
        var shareMax = 1.0
    }

    /// The canary's writes and its reads, which count equally, or all of the workload's requests.
    private let streams: [[Slice]]
    /// The times of the requests that it rests on, ascending.
    private let calls: [Int64]
    /// Whether `count` has a model of a client in it.
    private let isEstimate: Bool

    /// Takes the canary's requests on etcd's API, and otherwise the workload's.
    ///
    /// The canary of a system has one key, which says nothing about the shards that hold the others.
    init(_ requests: LoadRequests) {
        let workload = requests.sent.filter { !$0.isCanary }
        let usesCanary = requests.history.subject.hasRevisions || workload.isEmpty
        let canary = usesCanary ? requests.sent.filter(\.isCanary) : []
        self.isEstimate = requests.hasEtcdRetries && !requests.isBalanced
        let operations = canary.isEmpty ? workload : canary
        self.calls = operations.map(\.call)
        var changes = [[Change]](repeating: [], count: canary.isEmpty ? 1 : 2)
        let reads = canary.filter { requests.history.acknowledges($0, as: .read) }.map(\.ret)
            .sorted()
        // The repetition of a read fails too if no member serves a read in the time that is left.
        func isRepeatedInVain(_ read: Operation) -> Bool {
            let deadline = read.call + requests.timeout
            guard requests.history.errorKind(of: read) == .interrupted,
                read.ret < deadline, deadline <= requests.end
            else { return false }
            return reads.count(in: read.ret..<deadline) == 0
        }
        for own in requests.weighted(operations).values {
            var isDown = false
            // A result stands until the next request of its stream.
            var results = [Result?](repeating: nil, count: changes.count)
            for (operation, weight) in own {
                let isRead =
                    operation.isCanary && requests.history.operationClass(operation) == .read
                results[isRead ? 1 : 0] = Self.result(of: operation, in: requests, isDown: &isDown)
                if isRead, isRepeatedInVain(operation) { results[1] = .failed }
                for case (let stream, let result?) in results.enumerated() {
                    changes[stream] += [
                        (operation.call, result, 1), (operation.call + weight, result, -1),
                    ]
                }
            }
        }
        let answers = operations.filter { $0.outcome == .ok && !$0.isSerializable }.map(\.ret)
            .sorted()
        self.streams = changes.filter { !$0.isEmpty }.map {
            Self.slices(of: $0, answers: answers, timeout: requests.timeout)
        }
    }

    private static func slices(of changes: [Change], answers: [Int64], timeout: Int64) -> [Slice] {
        // Backwards, because a request without a connection shares the result of the next that has one.
        let changes = changes.sorted { $0.time > $1.time }
        var slices: [Slice] = []
        var members: [Result: Int] = [:]
        var next = Slice(time: Int64.max..<Int64.max, share: 1)
        for (later, earlier) in zip(changes, changes.dropFirst()) {
            members[later.result, default: 0] -= later.step
            let time = earlier.time..<later.time
            let (served, failed) = (members[.served] ?? 0, members[.failed] ?? 0)
            guard !time.isEmpty else { continue }
            if served + failed > 0 {
                let all = served + failed + members[.skipped, default: 0]
                next = Slice(
                    time: time,
                    share: Double(failed) / Double(served + failed),
                    shareMax: 1 - Double(served) / Double(all)
                )
                slices.append(next)
            } else if members[.skipped, default: 0] > 0 {
                // It waits for the connection, and then as long as the first request on that connection.
                let connected = next.time.lowerBound
                let answer = answers[answers.countInFront { $0 < connected }...].first
                let inTime = time.clamped(to: ((answer ?? connected) - timeout)..<Int64.max)
                let late = time.lowerBound..<min(inTime.lowerBound, time.upperBound)
                slices += [
                    Slice(time: inTime, share: next.share), Slice(time: late, share: 1),
                ]
                .filter { !$0.time.isEmpty }
            }
        }
        return slices.reversed()
    }

    /// The requests of a period.
    ///
    /// Their number is that of the lab's requests, and the failures are in proportion.
    func count(in period: Range<Int64>) -> RequestCount {
        var time: Int64 = 0
        var failed = (least: Int64(0), likely: Int64(0), most: Int64(0))
        for slices in self.streams {
            let first = slices.countInFront { $0.time.upperBound <= period.lowerBound }
            for slice in slices[first...] {
                guard slice.time.lowerBound < period.upperBound else { break }
                let length = Int64(slice.time.clamped(to: period).count / self.streams.count)
                time += length
                // The best client fails only if no member serves.
                if slice.share == 1 { failed.least += length }
                failed.likely += Int64(slice.share * Double(length))
                failed.most += Int64(max(slice.share, slice.shareMax) * Double(length))
            }
        }
        let requests = self.calls.count(in: period)
        var count = RequestCount(requests: requests, time: time, failedTime: failed.likely)
        count.failed = Int((count.share * Double(requests)).rounded(.up))
        if self.isEstimate {
            (count.failedTimeMin, count.failedTimeMax) = (failed.least, failed.most)
        }
        return count
    }

    /// `isDown` is the state of the member's connection, which the timeout of a read does not show.
    private static func result(
        of operation: Operation,
        in requests: LoadRequests,
        isDown: inout Bool
    ) -> Result {
        // The client of a load balancer has no other address to try.
        guard !requests.isBalanced, requests.hasEtcdRetries else {
            return requests.hasFailed(operation) ? .failed : .served
        }
        let error = requests.history.errorKind(of: operation)
        let isWrite = requests.history.operationClass(operation) == .write
        // Only a write that never left has a definite outcome after its timeout.
        let isUnsent =
            error == .clientTimeout && (isWrite || isDown)
            || error == .timeoutBeforeCommit && isDown
        isDown = operation.outcome == .fail && (error == .refused || isUnsent)
        if isDown || !isWrite && error == .interrupted { return .skipped }
        let isRepeated = error == .unproposed || !isWrite && error == .serverTimeout
        if isRepeated, requests.outlastsServerTimeout { return .skipped }
        return requests.hasFailed(operation) ? .failed : .served
    }
}
