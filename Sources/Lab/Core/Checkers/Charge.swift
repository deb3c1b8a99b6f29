public import Histories

/// Who broke a promise, and how, as somebody would say it who has not seen the history.
///
/// A charge names no operation, key, value, revision or time: the witness does.
public struct Charge: Hashable, Sendable {
    /// Who broke it: a member, a watch, or what did not happen as promised.
    public var accused: String
    /// The operation whose answer broke it, when it is one that a member gave.
    public var answer: OperationID?
    public var deed: String
    /// What is known about the accused at that time, such as `while partitioned`; empty when it is nothing.
    public var circumstance = ""

    public var sentence: String {
        self.circumstance.isEmpty
            ? "\(self.accused) \(self.deed)."
            : "\(self.accused), \(self.circumstance), \(self.deed)."
    }
}

extension Violation {
    package init(
        _ kind: Kind,
        _ detail: String,
        witness: [OperationID] = [],
        messages: [Int] = [],
        in history: History
    ) {
        self.kind = kind
        self.charge = Accuser(history: history, witness: witness, messages: messages).charge(kind)
        self.detail = detail.prefix(1).uppercased() + detail.dropFirst()
        self.witness = witness
        self.messages = messages
    }
}

/// Finds the plain words for a violation.
private struct Accuser {
    let history: History
    let witness: [OperationID]
    let messages: [Int]

    func charge(_ kind: Violation.Kind) -> Charge {
        switch kind {
        case .staleRead: self.member("answered \(self.request) with data older than \(self.known)")
        case .lostWrite:
            self.member("answered \(self.request) with data that lacks an acknowledged write")
        case .wrongAnswer:
            self.member(
                "answered \(self.request) with a result that contradicts the preceding writes"
            )
        case .neverWritten:
            self.member("answered \(self.request) with a value never written at that revision")
        case .writeInThePast:
            self.member("ordered \(self.request) before an operation that had already returned")
        case .unexplainedRevision: self.member("returned a revision that no request created")
        case .duplicateRevision: Charge("Two acknowledged writes", "have the same revision")
        case .failedTookEffect: Charge("A request that definitely failed", "took effect")
        case .duplicateExecution: Charge("One request", "took effect twice")
        case .watchDiffers: self.watch("delivered an event that contradicts the reads and writes")
        case .watchFilter: self.watch("delivered an event that its filter excludes")
        case .watchOrdered: self.watch("delivered events out of order")
        case .watchUnique: self.watch("delivered the same event twice")
        case .watchAtomic: self.watch("delivered only part of a revision in one message")
        case .watchReliable: self.watch("skipped an event")
        case .watchResumable: self.watch("did not start at the requested revision")
        case .watchBookmarkable: self.watch("sent a progress notification ahead of its events")
        case .watchPrevious: self.watch("delivered a wrong previous key-value")
        case .watchRevision: self.watch("reported a wrong revision")
        case .wrongError: self.member("rejected \(self.request) with an error that did not apply")
        case .leaseDiffers: self.member("returned wrong information about a lease")
        case .lockDiffers: self.member("returned a wrong state of a lock or election")
        case .leaseEarly: Charge("A lease", "expired before its TTL had elapsed")
        case .leaseOutlived: Charge("A key", "outlived its lease")
        case .leaseSplit: Charge("The keys of a lease", "were not deleted atomically")
        case .leaseRevived: Charge("A lease", "was renewed after it had ended")
        case .lockOverlap: self.member("granted a lock that another client still held")
        case .lockFencing: self.member("let a fencing revision fall")
        case .answeredWithoutRight:
            self.member(
                "served \(self.request) although its user "
                    + (self.witness.count > 1 ? "had lost the permission" : "never had permission")
            )
        case .refusedDespiteRight:
            self.member("denied \(self.request) although its user had permission")
        }
    }

    /// The operation whose answer shows the violation: the later one of two.
    private var answer: Operation? { self.witness.last.map { self.history.operations[$0] } }

    private func member(_ deed: String) -> Charge {
        guard let answer = self.answer, answer.member >= 0 else { return Charge("The store", deed) }
        var charge = Charge(self.history.members[Int(answer.member)], deed)
        charge.answer = self.witness.last
        return charge
    }

    private func watch(_ deed: String) -> Charge {
        let member = self.messages.last.map { self.history.watchBatches[$0].member } ?? -1
        let place = member >= 0 ? " through \(self.history.members[Int(member)])" : ""
        return Charge("A watch\(place)", deed)
    }

    /// What was asked for, in a word, and whether an old answer had been good enough for it.
    private var request: String {
        guard let answer = self.answer else { return "a request" }
        return answer.isSerializable
            ? "a serializable \(self.noun(answer))" : "a \(self.noun(answer))"
    }

    private func noun(_ operation: Operation) -> String {
        if operation.kind == .compaction { return "compaction" }
        if operation.kind == .lease { return "lease request" }
        let steps = self.history.steps[operation.success]
        guard operation.compares.isEmpty, let first = steps.first else { return "transaction" }
        let isRead = steps.allSatisfy { if case .range = $0 { true } else { false } }
        if isRead { return "read" }
        guard steps.count == 1 else { return "transaction" }
        if case .delete = first { return "deletion" }
        return "write"
    }

    /// What the answer should have known.
    private var known: String {
        guard let first = self.witness.first.map({ self.history.operations[$0] }),
            Classification.wrote(first, of: self.history)
        else { return "an earlier response" }
        return "an acknowledged write"
    }
}

extension Charge {
    fileprivate init(_ accused: String, _ deed: String) {
        self.init(accused: accused, deed: deed)
    }
}
