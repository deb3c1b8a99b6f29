import Basics

/// Turns records into lines of the history file (`docs/reference/history-format.md`), one JSON object each.
///
/// It only appends bytes to a buffer: whoever owns the file decides when they are written. A record
/// is complete with its newline, so that a crash can cut the last line only.
///
/// ```
/// {"type":"header","version":12,"seed":7,"store":"etcd 3.4.23"}
/// {"type":"invoke","id":0,"process":3,"time":12,"member":"n1","f":"write","ops":[
///     {"op":"put","key":"a","value":"1"}]}
/// {"type":"ok","id":0,"time":40,"revision":2,"term":2,"results":[{}]}
/// {"type":"invoke","id":1,"process":4,"time":50,"member":"n2","f":"cas",
///     "if":[{"key":"a","target":"mod","is":"=","number":2}],
///     "ops":[{"op":"put","key":"a","value":"2","prev":true}],"else":[{"op":"range","key":"a"}]}
/// {"type":"info","id":1,"time":1050,"error":"deadline exceeded"}
/// {"type":"watching","process":9,"member":"n3","watch":0,"time":55,"key":"a","end":"b","start":2}
/// {"type":"watch","process":9,"member":"n3","watch":0,"time":60,"revision":2,"events":[
///     {"key":"a","value":"1","create":2,"mod":2,"version":1}]}
/// {"type":"event","time":70,"event":"leader","member":"n2","term":3}
/// {"type":"event","time":1050,"event":"end"}
/// ```
/// (broken here for width; a record is one line.) Fields that would hold zero, false or nothing are
/// left out. A key or value is a JSON string when it is UTF-8, else `{"base64":"…"}`.
public struct HistoryWriter: Sendable {
    /// What has been written and not yet been taken away by the owner of the file.
    public var buffer: [UInt8] {
        get { self.json.bytes }
        _modify { yield &self.json.bytes }
    }
    var json = JSONWriter(escapes: .numbered)

    /// The version of every new history; see "Versions" in `docs/reference/history-format.md`.
    public static let formatVersion: Int64 = 12
    /// The header field that says that the store has other clients.
    static let foreignWrites = LabEvent.Field("foreignWrites", "yes")
    /// The name of the event that closes a history.
    static let endEventName = "end"

    public init() {}

    /// Appends the first line: facts about the run.
    public mutating func header(_ fields: [LabEvent.Field], hasForeignWrites: Bool = false) {
        self.begin("header")
        self.number("version", Self.formatVersion)
        if hasForeignWrites { self.field(Self.foreignWrites) }
        for field in fields { self.field(field) }
        self.endLine()
    }

    public mutating func invoke(_ id: OperationID, of history: History) {
        let operation = history.operations[id]
        self.begin("invoke")
        self.number("id", Int64(id))
        self.number("process", Int64(operation.process))
        self.number("time", operation.call)
        if operation.member >= 0 {
            self.text("member", history.members[Int(operation.member)])
        }
        self.text("f", history.labels[Int(operation.label)])
        if operation.user != 0 { self.text("user", history.labels[Int(operation.user)]) }
        if operation.isSerializable { self.flag("serializable") }
        switch operation.kind {
        case .transaction: self.steps(operation, of: history)
        case .values where history.encoding(of: operation) == .steps:
            self.valueSteps(operation, of: history)
        case .values: self.version7Request(operation, of: history)
        case .compaction: self.number("compact", operation.argument)
        case .lease: self.lease(history.leaseCalls[Int(operation.argument)].request)
        case .lock: self.lock(history.lockCalls[Int(operation.argument)], of: history)
        case .access: self.access(history.accessChanges[Int(operation.argument)], of: history)
        }
        self.endLine()
    }

    /// Appends an operation's completion: its answer, or why there is none and when that was known.
    ///
    /// `time` matters for an unknown outcome only, whose `ret` in the history is never known.
    public mutating func completion(_ id: OperationID, of history: History, at time: Int64? = nil) {
        let operation = history.operations[id]
        switch operation.outcome {
        case .ok: self.begin("ok")
        case .fail: self.begin("fail")
        case .info: self.begin("info")
        }
        self.number("id", Int64(id))
        let end = operation.ret == .max ? max(operation.call, operation.completion) : operation.ret
        self.number("time", time ?? end)
        if operation.outcome == .ok {
            self.answer(operation, of: history)
        } else if operation.error != 0 {
            self.text("error", history.labels[Int(operation.error)])
        }
        self.endLine()
    }

    public mutating func event(_ event: LabEvent) {
        self.begin("event")
        self.number("time", event.time)
        self.text("event", event.name)
        for field in event.fields { self.field(field) }
        self.endLine()
    }

    /// Appends the last line, by which a reader knows that nothing is missing.
    public mutating func end(at time: Int64) {
        self.event(LabEvent(time: time, name: Self.endEventName))
    }

    /// Appends a whole history: header, records in order of time, open operations without an end.
    public mutating func write(_ history: History) {
        self.header(history.header, hasForeignWrites: history.hasForeignWrites)
        for record in HistoryRecord.ordered(of: history) {
            switch record {
            case .invoke(let id): self.invoke(id, of: history)
            case .completion(let id): self.completion(id, of: history)
            case .watching(let position): self.watching(history.watches[position], of: history)
            case .watch(let position): self.watch(history.watchBatches[position], of: history)
            case .event(let position): self.event(history.events[position])
            }
        }
        if !history.lacksEnd { self.end(at: history.events.map(\.time).max() ?? 0) }
    }
}

extension HistoryWriter {
    private mutating func steps(_ operation: Operation, of history: History) {
        if let call = history.nestedCall(of: operation) { return self.tree(call.tree, of: history) }
        self.compares(operation.compares, of: history)
        self.list("ops", history.steps[operation.success]) { writer, step in
            writer.step(step, of: history)
        }
        if !operation.failure.isEmpty {
            self.list("else", history.steps[operation.failure]) { writer, step in
                writer.step(step, of: history)
            }
        }
    }

    private mutating func tree(_ tree: NestedCall.Tree, of history: History) {
        func write(_ writer: inout Self, _ item: NestedCall.Tree.Item) {
            switch item {
            case .step(let position): writer.step(history.steps[position], of: history)
            case .transaction(let inner):
                writer.open()
                writer.text("op", "txn")
                writer.tree(inner, of: history)
                writer.close()
            }
        }
        self.compares(tree.compares, of: history)
        self.list("ops", tree.success, write)
        if !tree.failure.isEmpty { self.list("else", tree.failure, write) }
    }

    private mutating func compares(_ positions: Range<Int>, of history: History) {
        if positions.isEmpty { return }
        self.list("if", history.comparisons[positions]) { writer, comparison in
            writer.comparison(comparison, of: history)
        }
    }

    mutating func comparison(_ comparison: Comparison, of history: History) {
        self.open()
        self.bytes("key", comparison.key, of: history)
        if let end = comparison.rangeEnd { self.bytes("end", end, of: history) }
        self.text("target", comparison.target.name)
        self.text("is", comparison.relation.name)
        if comparison.target == .value {
            if let value = comparison.value { self.bytes("value", value, of: history) }
        } else {
            self.number("number", comparison.number)
        }
        self.close()
    }

    mutating func step(_ step: Step, of history: History) {
        self.open()
        switch step {
        case .range(let range):
            self.text("op", "range")
            self.bytes("key", range.key, of: history)
            if let end = range.rangeEnd { self.bytes("end", end, of: history) }
            if range.limit != 0 { self.number("limit", range.limit) }
            if range.revision != 0 { self.number("revision", range.revision) }
            if range.keysOnly { self.flag("keysOnly") }
            if range.countOnly { self.flag("countOnly") }
        case .put(let key, let value, let lease, let wantsPrevious):
            self.text("op", "put")
            self.bytes("key", key, of: history)
            self.bytes("value", value, of: history)
            if lease != 0 { self.number("lease", lease) }
            if wantsPrevious { self.flag("prev") }
        case .delete(let key, let end, let wantsPrevious):
            self.text("op", "delete")
            self.bytes("key", key, of: history)
            if let end { self.bytes("end", end, of: history) }
            if wantsPrevious { self.flag("prev") }
        }
        self.close()
    }

    mutating func mismatch(_ operation: Operation) {
        guard !operation.succeeded else { return }
        self.name("succeeded")
        self.json.bool(false)
    }

    private mutating func answer(_ operation: Operation, of history: History) {
        guard operation.kind != .access else { return }
        if history.encoding(of: operation) == .steps {
            if operation.term != 0 { self.number("term", operation.term) }
            return self.returnedValues(operation, of: history)
        }
        self.number("revision", operation.revision)
        self.number("term", operation.term)
        if let answer = history.leaseCall(of: operation)?.answer {
            self.lease(answer, of: history)
            return
        }
        if let answer = history.lockCall(of: operation)?.answer {
            return self.lock(answer, of: history)
        }
        if let outcomes = history.nestedCall(of: operation)?.outcomes, !outcomes.isEmpty {
            self.list("nested", outcomes) { writer, outcome in writer.json.bool(outcome) }
        }
        self.mismatch(operation)
        if operation.kind == .values { return self.version7Results(operation, of: history) }
        self.list("results", history.results[operation.results]) { writer, result in
            writer.open()
            if !result.keyValues.isEmpty {
                writer.list("kvs", history.keyValues[result.keyValues]) { writer, keyValue in
                    writer.keyValue(keyValue, of: history)
                }
            }
            if result.count != 0 { writer.number("count", result.count) }
            if result.more { writer.flag("more") }
            writer.close()
        }
    }

    mutating func keyValue(_ keyValue: KeyValue, of history: History) {
        self.open()
        self.fields(keyValue, isDelete: false, of: history)
        self.close()
    }

    mutating func fields(_ keyValue: KeyValue, isDelete: Bool, of history: History) {
        self.bytes("key", keyValue.key, of: history)
        if isDelete {
            self.flag("deleted")
            self.number("mod", keyValue.modRevision)
        } else {
            self.bytes("value", keyValue.value, of: history)
            self.number("create", keyValue.createRevision)
            self.number("mod", keyValue.modRevision)
            self.number("version", keyValue.version)
            if keyValue.lease != 0 { self.number("lease", keyValue.lease) }
        }
    }
}

extension HistoryWriter {
    /// Names that a line of the same object already uses; a free field of that name gets a prefix.
    static let reservedNames: Set<String> = ["type", "version", "time", "event"]
    static let reservedPrefix = "field."

    private mutating func field(_ field: LabEvent.Field) {
        let isReserved =
            Self.reservedNames.contains(field.name) || field.name.hasPrefix(Self.reservedPrefix)
        self.json.name(isReserved ? Self.reservedPrefix + field.name : field.name)
        // A number stays a number for other tools, if reading it back gives the same text.
        if let number = Int64(field.value), String(number) == field.value {
            self.json.int64(number)
        } else {
            self.json.string(field.value)
        }
    }

    mutating func begin(_ type: String) {
        self.open()
        self.text("type", type)
    }

    mutating func endLine() {
        self.close()
        self.json.endLine()
    }

    mutating func open() { self.json.open("{") }
    mutating func close() { self.json.close("}") }
    mutating func name(_ name: StaticString) { self.json.name(plain: name) }

    mutating func list<Elements: Sequence>(
        _ name: StaticString,
        _ elements: Elements,
        _ write: (inout Self, Elements.Element) -> Void
    ) {
        self.name(name)
        self.json.open("[")
        for element in elements { write(&self, element) }
        self.json.close("]")
    }

    mutating func flag(_ name: StaticString) {
        self.name(name)
        self.json.bool(true)
    }

    mutating func number(_ name: StaticString, _ value: Int64) {
        self.name(name)
        self.json.int64(value)
    }

    mutating func text(_ name: StaticString, _ value: String) {
        self.name(name)
        self.json.string(value)
    }

    mutating func bytes(_ name: StaticString, _ symbol: Symbol, of history: History) {
        self.name(name)
        self.bytes(symbol, of: history)
    }

    mutating func bytes(_ symbol: Symbol, of history: History) {
        let bytes = history.symbols.bytes(of: symbol)
        if bytes.allSatisfy({ $0 < 0x80 }) || String(validating: bytes, as: UTF8.self) != nil {
            return self.json.string(utf8: bytes)
        }
        self.open()
        self.name("base64")
        self.json.base64(bytes.span)
        self.close()
    }
}

extension Comparison.Target {
    /// Its name in the history file.
    var name: String {
        switch self {
        case .version: "version"
        case .createRevision: "create"
        case .modRevision: "mod"
        case .value: "value"
        case .lease: "lease"
        }
    }
}

extension Comparison.Relation {
    /// Its name in the history file.
    var name: String {
        switch self {
        case .equal: "="
        case .greater: ">"
        case .less: "<"
        case .notEqual: "!="
        }
    }
}
