import Histories
import LabEvents

/// The requests of the workload and of the canary, without those of the final phase.
struct LoadRequests: Sendable {
    /// The request timeout of etcd is this plus two election timeouts.
    private static let serverTimeoutMin: Int64 = 5_000_000_000
    /// A pause between a member's requests up to this length hides no more than the canary's interval does.
    static let ordinaryPauseMax = History.canaryInterval * 3 / 2

    let history: History
    /// In order of their calls.
    let operations: [Operation]
    /// The same, without their waits for the start of a client; see `History.operationsAsSent`.
    let sent: [Operation]
    /// The clients' request timeout.
    let timeout: Int64
    /// Whether a client has time left after etcd's own timeout.
    let outlastsServerTimeout: Bool
    /// See `RecordedSetup.isBalanced`.
    let isBalanced: Bool
    /// See `Subject.hasEtcdRetries`.
    let hasEtcdRetries: Bool
    /// The start of the final phase, or the end of the run.
    let end: Int64
    /// The end of the workload, after which only the canary sends; nil if the history does not record it.
    let workloadEnd: Int64?
    private let expectedErrors: ExpectedErrors
    let timeline: ClusterTimeline

    init(of history: History, _ timeline: ClusterTimeline, until duration: Int64) {
        // Another tool's history has no times, and therefore no outages.
        let limit = history.imported == nil ? timeline.loadEnd : 0
        self.history = history
        self.timeline = timeline
        let setup = RecordedSetup(of: history)
        self.timeout = setup.clientTimeout
        self.isBalanced = setup.isBalanced
        self.hasEtcdRetries = history.subject.hasEtcdRetries
        let serverTimeout = Self.serverTimeoutMin + 2 * (setup.electionTimeout ?? 1_000_000_000)
        self.outlastsServerTimeout = setup.clientTimeout > serverTimeout
        self.end = min(limit, duration)
        self.workloadEnd = history.events(of: LoadEndEvent.self).last?.time
        func ofLoad(_ all: [Operation]) -> [Operation] {
            all.prefix { $0.call < limit }.filter {
                !history.wasWithheld($0) && !history.isBesideLoad($0)
            }
        }
        self.operations = ofLoad(history.operations)
        self.sent =
            history.clientStarts.isEmpty ? self.operations : ofLoad(history.operationsAsSent)
        self.expectedErrors = ExpectedErrors(in: history)
    }

    /// For each member, the times in which it ran and the lab held back a request to it, ascending.
    var labWaits: [Int16: [Range<Int64>]] {
        var waits: [Int16: [Range<Int64>]] = [:]
        for (id, time) in self.history.clientStarts
        where !self.history.isBesideLoad(self.history.operations[id]) {
            waits[self.history.operations[id].member, default: []].append(time)
        }
        for operation in self.history.operations
        where self.history.wasWithheld(operation) && !self.history.isBesideLoad(operation) {
            waits[operation.member, default: []].append(self.wait(of: operation))
        }
        for (member, times) in waits {
            waits[member] = times.merged.flatMap(self.runningTimes(of: member).parts)
        }
        return waits
    }

    /// Empty for the position of a request without a member.
    func name(of member: Int16) -> String { member < 0 ? "" : self.history.members[Int(member)] }

    func runningTimes(of member: Int16) -> [Range<Int64>] {
        self.runningTimes(ofMember: self.name(of: member))
    }

    /// The times in which a member belonged to the cluster, had an endpoint, and was not known to be down or paused.
    func runningTimes(ofMember name: String) -> [Range<Int64>] {
        let spans = self.timeline.spans(of: name)
        guard !spans.isEmpty else { return [0..<Int64.max] }
        return spans.filter { ![.down, .paused, .unobserved].contains($0.state) }.map(\.time).merged
    }

    /// Whether the workload sent a request to one of these.
    func goes(toAnyOf names: [String]) -> Bool {
        let routes = names.compactMap(self.history.members.firstIndex).map { Int16($0) }
        return !routes.isEmpty && self.sent.contains { !$0.isCanary && routes.contains($0.member) }
    }

    /// Whether a request timed out, or got an error other than an answer.
    func hasFailed(_ operation: Operation) -> Bool {
        operation.outcome != .ok && !self.expectedErrors.answers(operation)
            && !self.history.isDenied(operation)
    }

    /// The time for which a request is known to have been open.
    func wait(of operation: Operation) -> Range<Int64> {
        var end = operation.ret
        if end == .max { end = min(self.end(ofUnknown: operation), self.end) }
        return operation.call..<max(operation.call, end)
    }

    private func end(ofUnknown operation: Operation) -> Int64 {
        // Any time beyond the client's timeout is the lab's.
        let deadline = operation.call + self.timeout
        guard !operation.isOpen, operation.completion > operation.call else { return deadline }
        return min(operation.completion, deadline)
    }

    /// The lab's own part of the time between the end of a request and the next call.
    private func pause(
        after operation: Operation,
        until next: Int64,
        in labWaits: [Int16: [Range<Int64>]]
    ) -> Int64 {
        guard let waits = labWaits[operation.member] else { return 0 }
        let idle = min(self.wait(of: operation).upperBound, next)..<next
        return waits.parts(of: idle).filter { $0.count > Self.ordinaryPauseMax }.length
    }

    /// Each member's requests, with the time until its next request as their weight.
    ///
    /// A waiting client sends nothing, so a plain count would hide a member that hangs (coordinated omission).
    /// A pause that the lab caused has no weight. The requests must come from `sent`.
    func weighted(_ operations: [Operation]) -> [Int16: [(operation: Operation, weight: Int64)]] {
        // A member that gets no request for longer has no waiting client.
        let weightMax = 2 * self.timeout
        let labWaits = self.labWaits
        return Dictionary(grouping: operations, by: \.member).mapValues { own in
            var weight: Int64 = 1
            return own.indices.compactMap { index in
                let operation = own[index]
                if index + 1 < own.count {
                    let next = own[index + 1].call
                    let pause = self.pause(after: operation, until: next, in: labWaits)
                    weight = max(1, min(weightMax, next - operation.call - pause))
                } else if let end = self.workloadEnd {
                    // The last request has the weight of the one before, or of its wait if that is longer.
                    let wait = self.wait(of: operation).clamped(to: Int64.min..<end)
                    weight = max(weight, min(weightMax, Int64(wait.count)))
                }
                // A healthy apiserver may delay such a read, and one without etcd may serve it.
                if self.history.isReadAtResourceVersion(operation) { return nil }
                // A request for a lock waits for other clients, and may time out in a healthy cluster.
                let mayBlock = self.history.lockCall(of: operation)?.action.acquires ?? false
                let isPending = operation.isOpen && operation.call > self.end - weightMax
                return isPending || mayBlock && operation.outcome == .info
                    ? nil : (operation, weight)
            }
        }
    }
}
