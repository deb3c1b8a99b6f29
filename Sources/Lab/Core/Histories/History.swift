/// Names an operation of a history: its position, dense from 0 in order of invocation.
public typealias OperationID = Int

/// Something other than an operation that happened during a run.
public struct LabEvent: Hashable, Sendable {
    /// When: nanoseconds on the run's clock.
    public var time: Int64
    /// What: `leader`, `member`, `fault`, `message`, …; `docs/reference/history-format.md` lists each one's fields.
    public var name: String
    /// The rest, in the order it was written.
    public var fields: [Field]

    public struct Field: Hashable, Sendable {
        public var name: String
        /// Its value, numbers in decimal.
        public var value: String

        public init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    public init(time: Int64, name: String, fields: [Field] = []) {
        self.time = time
        self.name = name
        self.fields = fields
    }

    /// The value of the first field of that name.
    public subscript(_ name: String) -> String? {
        self.fields.first { $0.name == name }?.value
    }
}

/// What one run observed: every operation with its interval and answer, watches and lab events.
///
/// The operations and what they refer to lie in flat arrays (see `Operation`). The history only ever
/// grows: an invocation appends, a completion fills in the operation it belongs to.
public struct History: Sendable {
    /// Facts about the run (seed, store, workload, …), in the order they were written.
    public var header: [LabEvent.Field] = []
    /// The members' names; operations refer to them by position.
    public var members: [String] = []
    /// Short texts that operations refer to by position: operation names, users and errors.
    ///
    /// The first is the empty text.
    public private(set) var labels: [String] = [""]
    /// The meaning of each label as an error.
    package private(set) var errorKinds: [ErrorKind] = [.noError]
    /// The keys and values.
    public var symbols = SymbolTable()
    /// The operations, in order of invocation.
    public var operations: [Operation] = []
    /// The guards of the operations.
    public var comparisons: [Comparison] = []
    public var steps: [Step] = []
    public var results: [StepResult] = []
    /// The keys that results refer to.
    public var keyValues: [KeyValue] = []
    /// The requests about leases, which operations refer to, with their answers.
    public var leaseCalls: [LeaseCall] = []
    /// The changes of roles, which operations refer to.
    public var accessChanges: [AccessChange] = []
    /// The structure of the operations that have nested transactions.
    public var nestedCalls: [NestedCall] = []
    /// The lock and election requests, with their responses.
    public var lockCalls: [LockCall] = []
    var valueColumns = ValueColumns()
    /// The watches, in order of the requests for them.
    public var watches: [WatchOpening] = []
    /// The messages of the watches, in order of arrival.
    public var watchBatches: [WatchBatch] = []
    /// The events that the messages refer to.
    public var watchEvents: [WatchEvent] = []
    /// What else happened, in order of time.
    public var events: [LabEvent] = []

    /// Whether the store had other clients, which wrote other keys and compacted at any time.
    ///
    /// The history's own keys did not exist at its start, and only its requests wrote them.
    public var hasForeignWrites = false

    /// Whether the file it was read from ended in a line cut short, as after a crash of the lab.
    public var isTruncated = false
    /// Whether the file it was read from lacks the closing event that its version requires.
    public var lacksEnd = false
    /// Nil unless it was read from another tool's file.
    package var imported: ImportedSource?

    /// The most different labels; later ones share the last position.
    ///
    /// A text with a port or an address in it could otherwise make a new label for each error.
    private static let labelsMax = 65_536
    private static let labelBeyondMax = "(too many labels)"

    /// The times that a history can tell of, so that whoever reads one may add and subtract any two.
    package static let times = -(Int64.max / 4)...(Int64.max / 4)

    /// The label of the lab's reads of all data before a step.
    package static let interimLabel = "interim"
    /// The labels of the requests that the lab sends for a user-defined workload.
    ///
    /// A probe is a request of the generator, with which the lab tests whether the system serves.
    /// Its process is `firstFinalReadProcess` plus the number of the client that the lab stands in for.
    package static let firstLabel = "first"
    package static let probeLabel = "probe"
    package static let finalLabel = "final"
    /// The process number of the first final or interim read.
    package static let firstFinalReadProcess: Int32 = 1_000_000_000
    /// The process number of the canary's first request.
    package static let firstCanaryProcess: Int32 = 2_000_000_000
    /// The time between two of the canary's writes to one member, and between two reads, in nanoseconds.
    package static let canaryInterval: Int64 = 100_000_000
    /// Process numbers from this one on belong to the lab or the simulator, not to a client.
    private static let firstReservedProcess: Int32 = 1_000_000

    public init() {}

    /// The client, from 0, that a process belongs to: a process is `client + n * clients`.
    ///
    /// Nil if the header has no client count or the process is not a client's.
    package func client(ofProcess process: Int32) -> Int? {
        let clients = self[.clients].flatMap { Int($0) }
        guard let clients, clients > 0, (0..<Self.firstReservedProcess).contains(process) else {
            return nil
        }
        return Int(process) % clients
    }

    /// The label of a request of the lab itself; nil for one of the workload or the canary.
    package func labLabel(of operation: Operation) -> String? {
        guard operation.process >= Self.firstFinalReadProcess, !operation.isCanary else {
            return nil
        }
        return self.labels[Int(operation.label)]
    }

    /// Whether the lab itself sent it before the final phase; no figure counts such a request.
    package func isBesideLoad(_ operation: Operation) -> Bool {
        guard let label = self.labLabel(of: operation) else { return false }
        return [Self.interimLabel, Self.firstLabel, Self.probeLabel].contains(label)
    }

    /// The position of a label, new or known.
    public mutating func label(_ text: String) -> UInt16 {
        if let known = self.labels.firstIndex(of: text) { return UInt16(known) }
        return self.addLabel(text)
    }

    /// The position of a label that is known to be new, without a search.
    mutating func addLabel(_ text: String) -> UInt16 {
        if self.labels.count == Self.labelsMax { return UInt16(Self.labelsMax - 1) }
        let kept = self.labels.count == Self.labelsMax - 1 ? Self.labelBeyondMax : text
        self.labels.append(kept)
        self.errorKinds.append(ErrorKind(kept, isOfEtcdAPI: self.hasEtcdAPI))
        return UInt16(self.labels.count - 1)
    }

    /// The position of a member's name, new or known.
    public mutating func member(_ name: String) -> Int16 {
        if let known = self.members.firstIndex(of: name) { return Int16(known) }
        self.members.append(name)
        return Int16(self.members.count - 1)
    }
}

extension Operation {
    /// Whether the canary sent it.
    ///
    /// Such a request is checked like others, but is no part of the workload.
    package var isCanary: Bool { self.process >= History.firstCanaryProcess }
}
