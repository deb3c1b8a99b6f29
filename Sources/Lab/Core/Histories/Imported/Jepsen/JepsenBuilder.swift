/// Matches each completion with the open invocation of its process, and passes both to the model.
struct JepsenBuilder {
    private let limits: ImportLimits
    private var models: JepsenModelChoice
    private var unknownFields = UnknownFields()
    private var times = RecordTimes()
    private var hasTransactions = false
    private let positionNoun: String
    private var open: [Int32: JepsenCall] = [:]
    private var lastIndex: Int64 = -1
    private var values = 0
    private(set) var operations = 0
    /// Set if the history starts with a completion, which is an error once an invocation follows.
    private var missingInvocation: ImportError?

    init(limits: ImportLimits, positionNoun: String, hasVersions: Bool) {
        self.models = JepsenModelChoice(hasVersions: hasVersions)
        self.limits = limits
        self.positionNoun = positionNoun
    }

    mutating func take(_ record: JepsenRecord) throws(ImportError) {
        try self.take(record, at: self.index(of: record))
    }

    mutating func take(_ record: JepsenRecord, at index: Int64) throws(ImportError) {
        self.lastIndex = index
        if record.tree.name(record.process) == .nemesis { return }
        let process = try Self.process(of: record)
        if record.tree.name(record.type) == .invoke {
            if let error = self.missingInvocation { throw error }
            let call = try self.invoke(record, process: process)
            guard self.open.updateValue(call, forKey: process) == nil else {
                throw record.error("process \(process) already has an open call")
            }
        } else {
            try self.complete(record, process: process)
        }
        self.unknownFields.take(record, usesKey: !self.hasTransactions)
        self.values += record.tree.end(record.value) - record.value
        try self.limits.check(operations: self.operations, values: self.values, line: record.line)
    }

    mutating func finish() throws(ImportError) -> History {
        var history = try self.models.finish()
        history.imported?.positionNoun = self.positionNoun
        history.imported?.ignoredFields = self.unknownFields.dividing
        if self.missingInvocation != nil {
            for id in history.operations.indices where history.operations[id].outcome != .info {
                history.operations[id].ret = self.lastIndex + 1
            }
            history.imported?.hasRealTime = false
        } else if self.times.contradictions > 0 {
            history.imported?.contradictingTimes = self.times
        }
        return history
    }

    private mutating func invoke(
        _ record: JepsenRecord,
        process: Int32
    ) throws(ImportError) -> JepsenCall {
        guard let function = Self.function(of: record, default: .txn) else {
            let known = JepsenCall.Function.allCases.map(\.rawValue).joined(separator: ", ")
            throw record.unsupported(
                "the operation \(record.tree.quoted(record.function)) is not supported, only \(known)"
            )
        }
        let call = JepsenCall(
            id: self.operations,
            process: process,
            function: function,
            line: record.line,
            index: self.lastIndex
        )
        self.operations += 1
        self.times.invoke(record, at: call.index)
        self.hasTransactions = function == .txn
        try self.models.choose(by: function)
        try self.models.apply { model throws(ImportError) in try model.invoke(call, record) }
        return call
    }

    private mutating func complete(_ record: JepsenRecord, process: Int32) throws(ImportError) {
        guard let outcome = record.outcome else {
            let type = record.tree.quoted(record.type)
            throw ImportError(line: record.line, problem: "unknown type \(type)")
        }
        let call = try self.call(completedBy: record, process: process)
        guard Self.function(of: record, default: call.function) == call.function else {
            throw record.error(
                "process \(process) completes \(record.tree.quoted(record.function)), but has invoked \"\(call.function.rawValue)\""
            )
        }
        self.times.complete(call.id, record)
        let index = self.lastIndex
        try self.models.apply { model throws(ImportError) in
            try model.complete(call, record, outcome: outcome, at: index)
        }
    }

    /// Like Elle, it accepts a history of transactions without any invocation.
    private mutating func call(
        completedBy record: JepsenRecord,
        process: Int32
    ) throws(ImportError) -> JepsenCall {
        if let call = self.open.removeValue(forKey: process) { return call }
        if self.missingInvocation == nil {
            let error = record.error("process \(process) has no open call")
            // A log may start with a map such as {"type": "info"}, which is no record at all.
            let fields = [record.process, record.function, record.value]
            if self.operations == 0, fields.allSatisfy({ record.tree.kind($0) == .null }) {
                throw ImportError(line: error.line, problem: error.problem)
            }
            guard self.operations == 0, Self.function(of: record, default: .txn) == .txn,
                record.tree.kind(record.value) == .list
            else { throw error }
            self.missingInvocation = error
        }
        return try self.invoke(record, process: process)
    }

    private static func function(
        of record: JepsenRecord,
        default implied: JepsenCall.Function
    ) -> JepsenCall.Function? {
        if record.tree.kind(record.function) == .null { return implied }
        return JepsenCall.Function(record.tree.name(record.function))
    }

    private static func process(of record: JepsenRecord) throws(ImportError) -> Int32 {
        // Elle's own examples leave out the process and the function.
        if record.tree.kind(record.process) == .null { return 0 }
        guard let number = record.tree.integer(record.process),
            let process = Int32(exactly: number), process < History.firstFinalReadProcess
        else {
            throw record.error(
                "a process must be a number below a billion or the nemesis, not \(record.tree.quoted(record.process))"
            )
        }
        return process
    }

    private func index(of record: JepsenRecord) throws(ImportError) -> Int64 {
        var number = record.tree.integer(record.index)
        // Jepsen gives -1 to a record without an index.
        if number == -1 || record.tree.kind(record.index) == .null { number = self.lastIndex + 1 }
        guard let index = number, index > self.lastIndex, History.times.contains(index) else {
            throw record.error(
                "the indexes must be rising integers, but \(record.tree.quoted(record.index)) follows \(self.lastIndex)"
            )
        }
        return index
    }
}
