import Histories
import Timelines

/// Counts the requests of the workload by kind, without the lab's own.
struct LoadTally {
    struct Requests {
        private(set) var sent = 0
        /// The requests that did their job: a put whose comparison failed is not among them.
        private(set) var served = 0
        /// The number of failures by error label.
        private var errors: [UInt16: Int] = [:]
        private var hasUnknownOutcome = false

        fileprivate mutating func add(_ operation: Operation, isServed: Bool) {
            self.sent += 1
            if isServed { self.served += 1 }
            if operation.error != 0 { self.errors[operation.error, default: 0] += 1 }
            if operation.outcome == .info { self.hasUnknownOutcome = true }
        }

        /// A sentence with the most frequent error if requests were sent and none was served.
        func failure(_ noun: String, in history: History) -> String? {
            guard self.sent > 0, self.served == 0 else { return nil }
            guard let error = self.errors.max(by: { ($0.value, $0.key) < ($1.value, $1.key) })
            else {
                return "No \(noun) succeeded."
            }
            let text = history.labels[Int(error.key)].replacing("etcdserver: ", with: "").replacing(
                "mvcc: ",
                with: ""
            )
            return
                "Every \(noun) \(self.hasUnknownOutcome ? "failed" : "was refused"): \(text.escapingControls)"
                .asSentence
        }
    }

    /// Fewer requests of one action may all have met a fault.
    private static let attemptsMin = 10

    private(set) var reads = Requests()
    private(set) var puts = Requests()
    private(set) var grants = Requests()
    /// The acknowledged requests that created a revision.
    private(set) var writes = 0
    /// The transactions on lists that committed, and those that a conflict aborted.
    private(set) var commits = 0
    private(set) var aborts = 0
    /// By the label of the workload's action.
    private var actions: [Requests]

    init(of history: History) {
        self.actions = Array(repeating: Requests(), count: history.labels.count)
        // In another tool's history, `fail` is also the ordinary result of a compare-and-set or a conflict.
        guard history.imported == nil else { return }
        let expectedErrors = ExpectedErrors(in: history)
        func hasPut(_ steps: Range<Int>) -> Bool {
            history.steps[steps].contains { if case .put = $0 { true } else { false } }
        }
        for operation in history.operations where operation.process < History.firstFinalReadProcess
        {
            guard !history.wasWithheld(operation) else { continue }
            // These have their own counts, and an apiserver need not serve them.
            guard !history.isReadAtResourceVersion(operation) else { continue }
            let isOK = operation.outcome == .ok
            let isTransaction = history.isValueTransaction(operation)
            if isTransaction, isOK { self.commits += 1 }
            if isTransaction, expectedErrors.answers(operation) || history.isDenied(operation) {
                self.aborts += 1
            }
            self.actions[Int(operation.label)].add(
                operation,
                isServed: history.serves(operation, expecting: expectedErrors)
            )
            switch history.operationClass(operation) {
            case .read, .serializableRead: self.reads.add(operation, isServed: isOK)
            case .write:
                if history.wrote(operation) { self.writes += 1 }
                if history.valueSteps(of: operation).contains(where: { !$0.verb.isWrite }) {
                    self.reads.add(operation, isServed: isOK)
                }
                if operation.kind == .values {
                    self.puts.add(operation, isServed: history.wrote(operation))
                }
                guard hasPut(operation.success) || hasPut(operation.failure) else { continue }
                self.puts.add(
                    operation,
                    isServed: isOK
                        && hasPut(operation.succeeded ? operation.success : operation.failure)
                )
            case .other:
                guard history.leaseCall(of: operation)?.request.action == .grant else { continue }
                self.grants.add(operation, isServed: isOK)
            }
        }
    }

    /// A sentence about the first action of the workload that the store never served.
    func failedAction(in history: History) -> String? {
        zip(history.labels, self.actions).lazy.filter { $1.sent >= Self.attemptsMin }
            .compactMap { $1.failure("\"\($0)\" request", in: history) }.first
    }
}

extension History {
    /// Whether a request succeeded, or got a refusal that its workload provokes.
    func serves(_ operation: Operation, expecting errors: ExpectedErrors) -> Bool {
        guard operation.outcome != .ok else { return true }
        // An aborted transaction gives the checker no evidence.
        guard !self.isValueTransaction(operation), !self.hasOwnWorkload else { return false }
        return errors.answers(operation) || self.isDenied(operation)
    }
}
