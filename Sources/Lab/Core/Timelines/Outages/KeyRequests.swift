import Faults
import Histories
import LabEvents

/// The requests of one class that show which keys were served, while their members served at all.
///
/// The requests of a user-defined workload have no keys that the lab knows.
struct KeyRequests {
    /// A request that failed, or one second of a request that hung.
    struct Failure {
        var time: Range<Int64>
        var keys: [Symbol]
    }

    /// An answer shows that its key or its member was served for so long before and after it.
    static let margin: Int64 = 500_000_000
    /// A request that hangs counts as often as it would have failed with this timeout.
    private static let defaultTimeout: Int64 = 1_000_000_000

    /// The failures on keys that were not served around them, in order of their starts.
    private(set) var failures: [Failure] = []
    /// The starts of all requests on such keys, ascending.
    private(set) var doubtful: [Int64] = []
    /// The requests of the whole load that sporadic errors would hit as they hit the workload's.
    private(set) var total = (requests: 0, failed: 0)

    /// The starts of the steps, ascending.
    let steps: [Int64]

    /// The starts of the requests on the other keys, and of the failures among them; ascending.
    private var onServedKeys: (all: [Int64], failed: [Int64]) = ([], [])
    /// The times at which each key was served, ascending.
    private var answers: [Symbol: [Int64]] = [:]

    /// Nil if no request failed or hung.
    init?(of wanted: OperationClass, in requests: LoadRequests, beside search: OutageSearch) {
        let history = requests.history
        let isOwn = history.hasOwnWorkload
        func keys(of operation: Operation) -> [Symbol] {
            isOwn && !operation.isCanary ? [] : history.valueSteps(of: operation).map(\.key)
        }
        let served = requests.sent.filter {
            $0.outcome == .ok && history.operationClass($0) == wanted
        }
        let steps = history.faults.map(\.start).sorted()
        self.steps = steps
        let unserved = Self.unserved(
            of: wanted,
            in: requests,
            amid: served,
            beside: search,
            steps: steps
        )
        guard !unserved.isEmpty else { return nil }
        for operation in served {
            for key in keys(of: operation) { self.answers[key, default: []].append(operation.ret) }
        }
        self.answers = self.answers.mapValues { $0.sorted() }

        // Transactions wait for each other's keys, and a user-defined workload has errors of its own.
        let isCanaryAlike = !isOwn && !history.hasValueTransactions
        let quick = served.filter { requests.wait(of: $0).count <= Self.margin }
        for (operations, hasFailed) in [(quick, false), (unserved, true)] {
            for operation in operations {
                for time in Self.seconds(of: requests.wait(of: operation)) {
                    self.add(
                        time,
                        on: keys(of: operation),
                        hasFailed: hasFailed,
                        isLikeWorkload: isCanaryAlike || !operation.isCanary
                    )
                }
            }
        }
        self.failures.sort { $0.time.lowerBound < $1.time.lowerBound }
        self.doubtful.sort()
        self.onServedKeys = (self.onServedKeys.all.sorted(), self.onServedKeys.failed.sorted())
    }

    func failedShareOfServedKeys(in time: Range<Int64>) -> Double {
        Double(self.onServedKeys.failed.count(in: time))
            / Double(max(1, self.onServedKeys.all.count(in: time)))
    }

    /// Widens the time of some failures on both sides, but not beyond an answer for a key that they lost.
    func unserved(
        around time: Range<Int64>,
        of failures: ArraySlice<Failure>,
        atMost reach: Int64
    ) -> Range<Int64> {
        var (start, end) = (time.lowerBound - reach, time.upperBound + reach)
        for failure in failures where failure.keys.count == 1 {
            let answers = self.answers[failure.keys[0]] ?? []
            guard answers.count(in: time) == 0 else { continue }
            let next = answers.countInFront { $0 < time.lowerBound }
            start = max(start, answers[..<next].last ?? .min)
            end = min(end, answers[next...].first ?? .max)
        }
        return start..<end
    }

    private mutating func add(
        _ time: Range<Int64>,
        on keys: [Symbol],
        hasFailed: Bool,
        isLikeWorkload: Bool
    ) {
        if isLikeWorkload {
            self.total.requests += 1
            if hasFailed { self.total.failed += 1 }
        }
        if !keys.isEmpty, keys.allSatisfy({ self.isServed($0, around: time) }) {
            self.onServedKeys.all.append(time.lowerBound)
            if hasFailed { self.onServedKeys.failed.append(time.lowerBound) }
        } else if isLikeWorkload {
            self.doubtful.append(time.lowerBound)
            if hasFailed { self.failures.append(Failure(time: time, keys: keys)) }
        }
    }

    private func isServed(_ key: Symbol, around time: Range<Int64>) -> Bool {
        let answers = self.answers[key] ?? []
        guard time.count <= Self.margin || answers.count(in: time) > 0 else { return false }
        return answers.count(in: time.lowerBound - Self.margin..<time.lowerBound) > 0
            && answers.count(in: time.upperBound + 1..<time.upperBound + Self.margin) > 0
    }

    /// Divides a wait into timeouts, of which the last takes the rest; none is empty.
    private static func seconds(of wait: Range<Int64>) -> [Range<Int64>] {
        let count = max(1, Int64(wait.count) / self.defaultTimeout)
        let starts = (0..<count).map { wait.lowerBound + $0 * self.defaultTimeout }
        return zip(starts, starts.dropFirst() + [wait.upperBound]).map { $0..<max($0 + 1, $1) }
    }

    /// The requests that failed or hung although their members served others.
    private static func unserved(
        of wanted: OperationClass,
        in requests: LoadRequests,
        amid served: [Operation],
        beside search: OutageSearch,
        steps: [Int64]
    ) -> [Operation] {
        let mayHaveLocks = requests.history.hasOwnWorkload || requests.history.hasValueTransactions
        let failovers = requests.possibleFailovers
        let unserved = requests.sent.filter { operation in
            guard operation.kind == .values else { return false }
            let wait = requests.wait(of: operation).count
            // Such requests also wait for each other in a healthy system, and in groups.
            if mayHaveLocks, wait > self.margin,
                failovers.parts(of: requests.wait(of: operation)).isEmpty
            {
                return false
            }
            let kind = requests.history.operationClass(operation)
            if kind == wanted { return wait > self.margin || requests.hasFailed(operation) }
            // A client that hangs in a read of a lost key sends no write that would show the loss.
            let patience = requests.hasFailed(operation) ? self.margin : self.defaultTimeout
            return wanted == .write && kind == .read && wait > patience
        }
        let served = Dictionary(grouping: served, by: \.member)
        let outages = search.gaps.filter(\.isOutage).map {
            $0.start - search.floor..<$0.time.upperBound
        }.merged
        let byMember = Dictionary(grouping: unserved, by: \.member).sorted { $0.key < $1.key }
        return byMember.flatMap { member, own in
            let served = served[member] ?? []
            let hangs = own.filter { !$0.isCanary }.map(requests.wait).filter {
                $0.count > self.margin
            }
            let repeated = self.calls(ofRepeated: hangs, amid: served, steps: steps)
            return own.filter { operation in
                // A request that a short failover has lost hangs on until its timeout.
                let isLost =
                    requests.wait(of: operation).count > self.margin
                    && outages.contains(time: operation.call)
                return repeated.contains(operation.call)
                    || !isLost && self.hasAnswers(around: operation.call, in: served)
            }
        }
    }

    /// The calls of the requests that hang one after the other, with an answer but no new step between them.
    ///
    /// A client whose request hangs asks for other keys only after its timeout.
    private static func calls(
        ofRepeated hangs: [Range<Int64>],
        amid served: [Operation],
        steps: [Int64]
    ) -> Set<Int64> {
        var calls: Set<Int64> = []
        for (wait, next) in zip(hangs, hangs.dropFirst())
        where next.lowerBound < wait.upperBound + 2 * self.margin {
            let answer = served[served.countInFront { $0.call <= wait.lowerBound }...].first
            let between = wait.lowerBound + self.margin..<next.lowerBound + self.margin
            if let answer, answer.ret <= next.lowerBound, steps.count(in: between) == 0 {
                calls.formUnion([wait.lowerBound, next.lowerBound])
            }
        }
        return calls
    }

    /// Whether a member served a request just before a moment, and another just after it.
    private static func hasAnswers(around moment: Int64, in served: [Operation]) -> Bool {
        let next = served.countInFront { $0.call <= moment }
        guard let before = served[..<next].last, let after = served[next...].first else {
            return false
        }
        return before.call > moment - self.margin && after.ret < moment + self.margin
    }
}
