/// A request to etcd's Lock or Election service, with its response once there is one.
public struct LockCall: Hashable, Sendable {
    public enum Action: String, Hashable, Sendable, CaseIterable {
        case lock
        case unlock
        case campaign
        case proclaim
        case resign
        case leader

        /// Whether the request waits for a lock or for leadership.
        public var acquires: Bool { self == .lock || self == .campaign }
        /// Whether the request names the key of an earlier acquisition.
        public var needsKey: Bool { self == .unlock || self == .proclaim || self == .resign }
    }

    public var action: Action
    /// The name of the lock or election.
    public var name: Symbol
    /// The holder's lease; 0 for `leader`.
    public var lease: Int64
    /// The holder's key, for `unlock`, `proclaim` and `resign`.
    public var key: Symbol?
    /// The create revision of that key, for `proclaim` and `resign`.
    public var createRevision: Int64
    /// The leader's value, for `campaign` and `proclaim`.
    public var value: Symbol?
    public var answer: LockAnswer?

    public init(
        _ action: Action,
        name: Symbol,
        lease: Int64 = 0,
        key: Symbol? = nil,
        createRevision: Int64 = 0,
        value: Symbol? = nil
    ) {
        self.action = action
        self.name = name
        self.lease = lease
        self.key = key
        self.createRevision = createRevision
        self.value = value
    }

    /// The request in words; `text` formats a key or value.
    package func words(_ text: (Symbol) -> String) -> String {
        let name = text(self.name)
        return switch self.action {
        case .lock: "lock \(name) with lease \(self.lease)"
        case .unlock: "unlock \(name) with lease \(self.lease)"
        case .campaign: "campaign in \(name) with lease \(self.lease)"
        case .proclaim: "proclaim \(self.value.map(text) ?? "") in \(name) with lease \(self.lease)"
        case .resign: "resign from \(name) with lease \(self.lease)"
        case .leader: "read the leader of \(name)"
        }
    }
}

/// A response of the Lock or Election service.
public struct LockAnswer: Hashable, Sendable {
    /// The header revision; for `proclaim`, the revision of its write.
    public var revision: Int64
    public var term: Int64
    /// The holder's key, in response to `lock`, `campaign` and `leader`.
    public var key: Symbol?
    /// The create revision of that key; 0 for `lock`, whose response lacks it.
    public var createRevision: Int64

    public init(revision: Int64, term: Int64, key: Symbol? = nil, createRevision: Int64 = 0) {
        self.revision = revision
        self.term = term
        self.key = key
        self.createRevision = createRevision
    }
}

extension History {
    /// The lock or election request of an operation; nil for other operations.
    public func lockCall(of operation: Operation) -> LockCall? {
        operation.kind == .lock ? self.lockCalls[Int(operation.argument)] : nil
    }

    /// Appends a lock or election request that is about to be sent.
    public mutating func invoke(
        process: Int32,
        member: Int16,
        label: UInt16,
        lock call: LockCall,
        at time: Int64
    ) -> OperationID {
        self.lockCalls.append(call)
        return self.invoke(.lock, Int64(self.lockCalls.count - 1), process, member, label, at: time)
    }

    public mutating func complete(_ id: OperationID, with answer: LockAnswer, at time: Int64) {
        precondition(self.operations[id].kind == .lock, "operation \(id) is not a lock request")
        self.lockCalls[Int(self.operations[id].argument)].answer = answer
        self.acknowledge(id, revision: answer.revision, term: answer.term, at: time)
    }
}
