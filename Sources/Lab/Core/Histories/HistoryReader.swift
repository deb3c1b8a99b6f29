import Basics

/// Reads a history file (`docs/reference/history-format.md`) in one pass over its bytes, straight into the columns.
///
/// Fields may come in any order and unknown ones are skipped. A last line that a crash cut short is
/// left out and noted in `History.isTruncated`; everything else that is not as it should be is an
/// error with its line. The first line is the header, of a version that is known here.
public struct HistoryReader: Sendable {
    /// An unknown field may nest 64 levels, below the eight that the format's own can take.
    var json = JSONReader([], depthMax: 72, readsLines: true)
    private let names = FieldTable()
    private var line = 0
    private var hasEnd = false
    /// The start of a line that has not ended; `json` gets whole lines only, and so each byte once.
    private var unended: [UInt8] = []
    /// The version of the format that the header names; nil until the header's line has ended.
    public private(set) var version: Int64?
    /// What the lines that have ended so far held.
    public internal(set) var history = History()
    /// Labels and members by the bytes of their names, which spares a string for every line.
    private var texts = SymbolTable()
    private var labelOfText: [UInt16?] = []
    private var memberOfText: [Int16?] = []

    /// Tells a file that is no history from one with a large response in it.
    private var lineBytesMax: Int { self.version == nil ? 16 << 20 : 1 << 30 }

    private var hasNestingAndLocks: Bool {
        self.version ?? 0 >= FirstVersion.nestingAndLocks
    }

    private var hasValueSteps: Bool {
        self.version ?? 0 >= FirstVersion.valueSteps
    }

    private var needsEnd: Bool { self.version ?? 0 >= FirstVersion.end }

    var hasSubject: Bool { self.version ?? 0 >= FirstVersion.subject }

    /// A fact of the header that every invocation needs.
    private var hasRevisions = true
    let verbs: [Verb]

    /// A reader that refuses any step without one of these verbs.
    public init(verbs: [Verb] = Verb.builtIn) { self.verbs = verbs }

    public static func read(
        _ bytes: [UInt8],
        verbs: [Verb] = Verb.builtIn
    ) throws(HistoryError) -> History {
        var reader = HistoryReader(verbs: verbs)
        try reader.feed(bytes)
        return try reader.finish()
    }

    /// Reads the next part of a file; a line may end in a later part.
    public mutating func feed(_ bytes: [UInt8]) throws(HistoryError) {
        let end = bytes.lastIndex(of: 0x0A).map { $0 + 1 } ?? 0
        if end > 0 {
            self.json.feed(self.unended + bytes[..<end])
            self.unended = []
            while self.json.position < self.json.limit { try self.record() }
        }
        guard self.unended.count + bytes.count - end <= self.lineBytesMax else {
            throw HistoryError(
                line: self.line + 1,
                what: "is longer than \(self.lineBytesMax) bytes"
            )
        }
        self.unended += bytes[end...]
    }

    public mutating func finish() throws(HistoryError) -> History {
        if !self.unended.isEmpty {
            self.json.feed(self.unended, isLast: true)
            self.unended = []
            do throws(HistoryError) {
                try self.record()
            } catch {
                // Whether the line was cut or wrong from the start cannot be told any more.
                self.history.isTruncated = true
            }
        }
        self.history.lacksEnd = self.needsEnd && !self.hasEnd
        return self.history
    }

    private mutating func record() throws(HistoryError) {
        self.line += 1
        let start = self.json.position
        do {
            if self.isAtLineEnd() { return }
            try self.object()
            guard self.isAtLineEnd() else {
                throw JSONError(expected: "the end of the line", offset: self.json.position)
            }
        } catch let error as JSONError {
            let what =
                "cannot be parsed: expected \(error.expected) at column \(error.offset - start + 1)"
            throw HistoryError(line: self.line, what: what)
        } catch {
            throw HistoryError(line: self.line, what: "\(error)")
        }
    }

    /// Consumes the end of a line; the end of the file is one.
    private mutating func isAtLineEnd() -> Bool {
        self.json.take("\n") || self.json.position >= self.json.limit
    }
}

/// The versions of the format that changed how a line is read.
private enum FirstVersion {
    /// Requests have users and change roles.
    static let users: Int64 = 2
    /// Nested transactions, and lock and election requests.
    static let nestingAndLocks: Int64 = 3
    /// The store may have other clients.
    static let foreignWrites: Int64 = 4
    /// No verdict depends on the text of an event.
    static let typedEvents: Int64 = 5
    /// Transactions of steps without revisions.
    static let valueSteps: Int64 = 8
    /// The header field `subject`, and the verb of each operation of a system.
    static let subject: Int64 = 10
    /// Declared exits, own workloads and a closing event.
    static let end: Int64 = 11
}

/// Why a line cannot be although it is JSON; the reader adds which line.
struct Malformed: Error, CustomStringConvertible {
    let description: String

    init(_ what: String) {
        self.description = what
    }
}

/// The fields of one line, before it is known what they belong to.
struct HistoryLine {
    var type: FieldName?
    var id: Int64 = -1
    var process: Int64 = 0
    var time: Int64?
    var member: Int16 = -1
    var label: UInt16 = 0
    var error: UInt16 = 0
    var isSerializable = false
    var compaction: Int64?
    var revision: Int64 = 0
    var term: Int64 = 0
    var succeeded = true
    var watch: Int64 = 0
    var opening = OpeningFields()
    var kind: WatchBatch.Kind?
    var isFragment = false
    var reason: UInt16 = 0
    var lease = LeaseFields()
    var user: UInt16 = 0
    var access: AccessChange?
    var compares = 0..<0
    var success = BranchFields()
    var failure = BranchFields()
    var results = 0..<0
    var events = 0..<0
    var nested: [Bool] = []
    var lock: LockFields?
    var verb: Verb?
    var valueSteps: [ValueStep]?
    var values: [[Symbol]] = []
}

/// The field `ops` or `else`.
struct BranchFields {
    /// All of its steps, including those of nested transactions.
    var steps = 0..<0
    /// Its structure; nil unless it contains a nested transaction.
    var nestedItems: [NestedCall.Tree.Item]?

    var items: [NestedCall.Tree.Item] { self.nestedItems ?? self.steps.map { .step($0) } }
}

extension HistoryReader {
    private mutating func object() throws {
        let type = try self.type()
        // A later version may mean something else by the same lines, so none is read unversioned.
        if self.version == nil, type != nil, type != .header {
            throw Malformed("is not a header; a history must start with one")
        }
        switch type {
        case .header: try self.header()
        case .event: try self.labEvent()
        case .invoke: try self.invoke(try self.fields())
        case .ok: try self.complete(try self.fields(), as: .ok)
        case .fail: try self.complete(try self.fields(), as: .fail)
        case .info: try self.complete(try self.fields(), as: .info)
        case .watching: try self.watching(try self.fields())
        case .watch: try self.watch(try self.fields())
        default: throw Malformed("has an unknown record type")
        }
    }

    private mutating func header() throws {
        let fields = try self.freeFields()
        guard let version = fields.first(where: { $0.name == "version" })?.value else {
            throw Malformed("is a header without a version")
        }
        let known = 1...HistoryWriter.formatVersion
        guard let number = Int64(version), known.contains(number) else {
            throw Malformed(
                "has format version \(version), but only versions \(known.lowerBound) to "
                    + "\(known.upperBound) are supported"
            )
        }
        self.version = number
        for field in fields where field.name != "version" {
            if field == HistoryWriter.foreignWrites,
                number >= FirstVersion.foreignWrites
            {
                self.history.hasForeignWrites = true
            } else if field.name == HeaderKey.subject.rawValue {
                // In earlier versions, this name is anybody's.
                guard self.hasSubject else { continue }
                guard Subject(field: field.value) != nil else {
                    throw Malformed("has an unknown word in its subject")
                }
                self.history.header.append(field)
            } else {
                self.history.header.append(Self.unprefixed(field))
            }
        }
        self.hasRevisions = self.history.subject.hasRevisions
    }

    /// The line's type, found wherever it stands; the reader is back at the line's start afterwards.
    private mutating func type() throws -> FieldName? {
        let start = self.json.position
        var hasMember = try self.json.beginObject()
        while hasMember {
            if try self.fieldName() == .type {
                defer { self.json.resume(at: start) }
                return try self.word()
            }
            try self.json.skip()
            hasMember = try self.json.hasMember()
        }
        throw Malformed("has no type")
    }

    private mutating func fields() throws -> HistoryLine {
        var line = HistoryLine()
        // In version 1 these names are anybody's.
        let hasUsers = self.version ?? 0 >= FirstVersion.users
        try self.eachField { reader, name in
            switch name {
            case .id: line.id = try reader.json.int64()
            case .process: line.process = try reader.json.int64()
            case .time: line.time = try reader.json.int64()
            case .member: line.member = try reader.member()
            case .f: line.label = try reader.label()
            case .error: line.error = try reader.label()
            case .serializable: line.isSerializable = try reader.json.bool()
            case .compact: line.compaction = try reader.json.int64()
            case .revision: line.revision = try reader.json.int64()
            case .term: line.term = try reader.json.int64()
            case .succeeded: line.succeeded = try reader.json.bool()
            case .watch: line.watch = try reader.json.int64()
            case .if: line.compares = try reader.comparisons()
            case .ops: line.success = try reader.steps()
            case .else: line.failure = try reader.steps()
            case .results: line.results = try reader.results()
            case .events: line.events = try reader.watchEvents()
            case .lease: line.lease = try reader.lease()
            case .user where hasUsers: line.user = try reader.label()
            case .access where hasUsers: line.access = try reader.access()
            case .lock where reader.hasNestingAndLocks: line.lock = try reader.lock()
            case .nested where reader.hasNestingAndLocks:
                try reader.eachElement { line.nested.append(try $0.json.bool()) }
            case .verb where reader.hasSubject:
                line.verb = try reader.verb(encodedAs: .etcdRequest)
                if line.verb == nil { throw Malformed("has an unknown verb") }
            case .steps where reader.hasValueSteps: line.valueSteps = try reader.valueSteps()
            case .values where reader.hasValueSteps: line.values = try reader.returnedValues()
            case .some(let name): try reader.watchField(name, of: &line)
            case nil: try reader.json.skip()
            }
        }
        return line
    }

    private mutating func invoke(_ line: HistoryLine) throws {
        if line.id != Int64(self.history.operations.count) {
            throw Malformed(
                "has id \(line.id) instead of the next id, \(self.history.operations.count)"
            )
        }
        guard let process = Int32(exactly: line.process) else {
            throw Malformed("has process \(line.process), which does not fit in 32 bits")
        }
        if line.valueSteps != nil || !self.hasRevisions {
            let steps = try line.valueSteps ?? [self.version7Step(line)]
            _ = self.history.invoke(
                process: process,
                member: line.member,
                label: line.label,
                steps: steps,
                at: try Self.time(line)
            )
            return
        }
        if let action = line.lease.action {
            _ = self.history.invoke(
                process: process,
                member: line.member,
                label: line.label,
                lease: line.lease.request(action),
                at: try Self.time(line)
            )
            return
        }
        if let change = line.access {
            _ = self.history.invoke(
                process: process,
                member: line.member,
                label: line.label,
                access: change,
                at: try Self.time(line)
            )
            return
        }
        if let lock = line.lock {
            _ = self.history.invoke(
                process: process,
                member: line.member,
                label: line.label,
                lock: try lock.call(),
                at: try Self.time(line)
            )
            return
        }
        try self.invokeOnKeys(line, process: process)
    }

    /// Appends a transaction or a compaction.
    private mutating func invokeOnKeys(_ line: HistoryLine, process: Int32) throws {
        var operation = Operation(
            process: process,
            member: line.member,
            kind: line.compaction == nil ? .transaction : .compaction,
            label: line.label,
            isSerializable: line.isSerializable,
            call: try Self.time(line),
            argument: line.compaction ?? 0
        )
        operation.user = line.user
        operation.compares = line.compares
        operation.success = line.success.steps
        operation.failure = line.failure.steps
        if line.compaction == nil,
            line.success.nestedItems != nil || line.failure.nestedItems != nil
        {
            self.history.attach(
                success: line.success.items,
                failure: line.failure.items,
                to: &operation
            )
        }
        self.history.operations.append(operation)
    }

    private mutating func complete(_ line: HistoryLine, as outcome: Outcome) throws {
        let id = Int(line.id)
        let time = try Self.time(line)
        guard self.history.operations.indices.contains(id) else {
            throw Malformed("completes operation \(line.id), which was not invoked")
        }
        let operation = self.history.operations[id]
        if !operation.isOpen { throw Malformed("completes operation \(id) a second time") }
        if outcome != .info, time < operation.call {
            throw Malformed(
                "completes operation \(id) at \(time), before its call at \(operation.call)"
            )
        }
        if outcome == .ok, operation.kind == .transaction {
            try self.resolveBranch(of: id, line)
        }
        if outcome == .ok, operation.kind == .values {
            let answer = try self.valueAnswer(line, to: operation)
            self.history.complete(id, with: answer, at: time)
            return
        }
        if outcome == .ok, operation.kind == .lock {
            let answer = LockAnswer(
                revision: line.revision,
                term: line.term,
                key: line.lock?.key,
                createRevision: line.lock?.createRevision ?? 0
            )
            self.history.complete(id, with: answer, at: time)
            return
        }
        if outcome == .ok, operation.kind == .lease {
            let answer = line.lease.answer(revision: line.revision, term: line.term)
            self.history.complete(id, with: answer, at: time)
            return
        }
        self.history.complete(id, outcome: outcome, error: line.error, at: time)
        self.history.operations[id].revision = line.revision
        self.history.operations[id].term = line.term
        self.history.operations[id].succeeded = line.succeeded
        if operation.kind != .values { self.history.operations[id].results = line.results }
    }

    /// Determines the steps that ran and checks that each has a result.
    private mutating func resolveBranch(of id: OperationID, _ line: HistoryLine) throws {
        guard self.history.resolve(id, succeeded: line.succeeded, nested: line.nested) else {
            throw Malformed("has nested outcomes that do not match operation \(id)")
        }
        let operation = self.history.operations[id]
        let branch = line.succeeded ? operation.success : operation.failure
        if branch.count != line.results.count {
            throw Malformed(
                "has \(line.results.count) results for a branch of \(branch.count) steps"
            )
        }
    }

    private mutating func labEvent() throws {
        var event = LabEvent(time: 0, name: "")
        var time: Int64?
        for field in try self.freeFields() {
            switch field.name {
            case "time": time = Int64(field.value)
            case "event": event.name = field.value
            default: event.fields.append(Self.unprefixed(field))
            }
        }
        guard let time else { throw Malformed("has no integer time in nanoseconds") }
        event.time = try Self.possible(time)
        if self.version ?? 0 < FirstVersion.typedEvents {
            event.migrateFromVersion4()
        }
        if self.version ?? 0 <= FirstVersion.typedEvents {
            event.migrateFromVersion5()
        }
        if !self.needsEnd { event.migrateFromVersion10() }
        // The closing event is a mark of the file, and says nothing about the run.
        if self.needsEnd, event.name == HistoryWriter.endEventName {
            self.hasEnd = true
        } else {
            self.history.events.append(event)
        }
    }

    static func time(_ line: HistoryLine) throws -> Int64 {
        guard let time = line.time else { throw Malformed("has no time") }
        return try Self.possible(time)
    }

    private static func possible(_ time: Int64) throws -> Int64 {
        guard History.times.contains(time) else {
            throw Malformed("has time \(time), more than 73 years from the run's start")
        }
        return time
    }

    private static func unprefixed(_ field: LabEvent.Field) -> LabEvent.Field {
        field.name.hasPrefix(HistoryWriter.reservedPrefix)
            ? LabEvent.Field(
                String(field.name.dropFirst(HistoryWriter.reservedPrefix.count)),
                field.value
            ) : field
    }

    /// The fields of a header or event: any names, values as text, whatever is nested as it stands.
    private mutating func freeFields() throws -> [LabEvent.Field] {
        var fields: [LabEvent.Field] = []
        try self.json.object { (json: inout JSONReader, name) throws(JSONError) in
            let isText = try json.kind() == .string
            let start = json.position
            var value = isText ? try json.string() : ""
            if !isText {
                try json.skip()
                value = String(decoding: json.bytes[start..<json.position], as: UTF8.self)
            }
            if name != "type" { fields.append(LabEvent.Field(name, value)) }
        }
        return fields
    }
}

extension HistoryReader {
    private mutating func comparisons() throws -> Range<Int> {
        let start = self.history.comparisons.count
        try self.eachElement { reader in
            let comparison = try reader.comparison()
            reader.history.comparisons.append(comparison)
        }
        return start..<self.history.comparisons.count
    }

    private mutating func comparison() throws -> Comparison {
        var comparison = Comparison(key: Symbol(index: .max), target: .version)
        try self.eachField { reader, name in
            switch name {
            case .key: comparison.key = try reader.symbol()
            case .end: comparison.rangeEnd = try reader.symbol()
            case .target: comparison.target = try reader.target()
            case .is: comparison.relation = try reader.relation()
            case .number: comparison.number = try reader.json.int64()
            case .value: comparison.value = try reader.symbol()
            default: try reader.json.skip()
            }
        }
        if comparison.key.index == .max { throw Malformed("has a comparison without a key") }
        if comparison.target == .value, comparison.value == nil {
            throw Malformed("has a value comparison without a value")
        }
        return comparison
    }

    private mutating func target() throws -> Comparison.Target {
        switch try self.word() {
        case .version: return .version
        case .create: return .createRevision
        case .mod: return .modRevision
        case .value: return .value
        case .lease: return .lease
        default: throw Malformed("has a comparison with an unknown target")
        }
    }

    private mutating func relation() throws -> Comparison.Relation {
        switch try self.json.string() {
        case "=": return .equal
        case ">": return .greater
        case "<": return .less
        case "!=": return .notEqual
        default: throw Malformed("has a comparison with an unknown relation")
        }
    }

    private mutating func steps() throws -> BranchFields {
        let start = self.history.steps.count
        var items: [NestedCall.Tree.Item]?
        try self.eachElement { reader in
            let position = reader.history.steps.count
            let item = try reader.branchItem()
            if items == nil, case .transaction = item {
                items = (start..<position).map { .step($0) }
            }
            items?.append(item)
        }
        return BranchFields(steps: start..<self.history.steps.count, nestedItems: items)
    }

    /// Reads a step or a nested transaction, and appends its steps to the history.
    private mutating func branchItem() throws -> NestedCall.Tree.Item {
        var tree = NestedCall.Tree(compares: 0..<0, success: [])
        let step = try self.step { reader, name in
            switch name {
            case .if where reader.hasNestingAndLocks: tree.compares = try reader.comparisons()
            case .ops where reader.hasNestingAndLocks: tree.success = try reader.steps().items
            case .else where reader.hasNestingAndLocks: tree.failure = try reader.steps().items
            default: try reader.json.skip()
            }
        }
        guard let step else { return .transaction(tree) }
        guard tree.success.isEmpty, tree.failure.isEmpty else {
            throw Malformed("has branches in a step whose op is not txn")
        }
        self.history.steps.append(step)
        return .step(self.history.steps.count - 1)
    }

    /// Reads a step and passes its other fields to `other`; nil if it is a nested transaction.
    private mutating func step(other: (inout Self, FieldName?) throws -> Void) throws -> Step? {
        var kind: FieldName?
        var range = RangeStep(key: Symbol(index: .max))
        var value: Symbol?
        var lease: Int64 = 0
        var wantsPrevious = false
        try self.eachField { reader, name in
            switch name {
            case .op: kind = try reader.word()
            case .key: range.key = try reader.symbol()
            case .end: range.rangeEnd = try reader.symbol()
            case .limit: range.limit = try reader.json.int64()
            case .revision: range.revision = try reader.json.int64()
            case .keysOnly: range.keysOnly = try reader.json.bool()
            case .countOnly: range.countOnly = try reader.json.bool()
            case .value: value = try reader.symbol()
            case .lease: lease = try reader.json.int64()
            case .prev: wantsPrevious = try reader.json.bool()
            default: try other(&reader, name)
            }
        }
        if kind == .txn, self.hasNestingAndLocks { return nil }
        if range.key.index == .max { throw Malformed("has a step without a key") }
        switch kind {
        case .range: return .range(range)
        case .delete:
            return .delete(key: range.key, rangeEnd: range.rangeEnd, wantsPrevious: wantsPrevious)
        case .put:
            guard let value else { throw Malformed("has a put without a value") }
            return .put(key: range.key, value: value, lease: lease, wantsPrevious: wantsPrevious)
        default: throw Malformed("has a step with an unknown op")
        }
    }

    private mutating func results() throws -> Range<Int> {
        let start = self.history.results.count
        try self.eachElement { reader in
            let result = try reader.result()
            reader.history.results.append(result)
        }
        return start..<self.history.results.count
    }

    private mutating func result() throws -> StepResult {
        let start = self.history.keyValues.count
        var result = StepResult(keyValues: start..<start)
        try self.eachField { reader, name in
            switch name {
            case .kvs:
                try reader.eachElement { reader in
                    let keyValue = try reader.watchEvent().keyValue
                    reader.history.keyValues.append(keyValue)
                }
            case .count: result.count = try reader.json.int64()
            case .more: result.more = try reader.json.bool()
            default: try reader.json.skip()
            }
        }
        result.keyValues = start..<self.history.keyValues.count
        return result
    }
}

extension HistoryReader {
    @inline(__always)
    mutating func eachField(_ body: (inout Self, FieldName?) throws -> Void) throws {
        guard try self.json.beginObject() else { return }
        repeat {
            let name = try self.fieldName()
            try body(&self, name)
        } while try self.json.hasMember()
    }

    @inline(__always)
    mutating func eachElement(_ body: (inout Self) throws -> Void) throws {
        guard try self.json.beginArray() else { return }
        repeat { try body(&self) } while try self.json.hasElement()
    }

    private mutating func fieldName() throws -> FieldName? {
        // None of the format's names has an escape in it.
        guard case .input(let range) = try self.json.name() else { return nil }
        return self.names.name(self.json.bytes, range)
    }

    /// Reads a string that may be one of the format's names; nil when it is another.
    mutating func word() throws -> FieldName? {
        guard case .input(let range) = try self.json.stringPlace() else { return nil }
        return self.names.name(self.json.bytes, range)
    }

    /// A key or value: a string, or an object with its base 64.
    mutating func symbol() throws -> Symbol {
        if self.json.peek() == UInt8(ascii: "{") { return try self.base64Symbol() }
        switch try self.json.stringPlace() {
        case .input(let range): return self.history.symbols.intern(self.json.bytes, range)
        case .unescaped: return self.history.symbols.intern(self.json.unescaped)
        }
    }

    private mutating func base64Symbol() throws -> Symbol {
        var bytes: [UInt8]?
        try self.eachField { reader, name in
            if name == .base64 {
                bytes = Base64.decode(try reader.json.stringBytes(), .strict)
            } else {
                try reader.json.skip()
            }
        }
        guard let bytes else { throw Malformed("has a key or value with invalid base64") }
        return self.history.symbols.intern(bytes)
    }

    mutating func label() throws -> UInt16 {
        let text = try self.textPosition()
        if let known = self.labelOfText[text] { return known }
        let name = self.texts.text(of: Symbol(index: UInt32(text)))
        let label = name.isEmpty ? self.history.label(name) : self.history.addLabel(name)
        self.labelOfText[text] = label
        return label
    }

    private mutating func member() throws -> Int16 {
        let text = try self.textPosition()
        if let known = self.memberOfText[text] { return known }
        if self.history.members.count >= 4_096 { throw Malformed("names more than 4096 members") }
        let member = self.history.member(self.texts.text(of: Symbol(index: UInt32(text))))
        self.memberOfText[text] = member
        return member
    }

    private mutating func textPosition() throws -> Int {
        let symbol: Symbol
        switch try self.json.stringPlace() {
        case .input(let range): symbol = self.texts.intern(self.json.bytes, range)
        case .unescaped: symbol = self.texts.intern(self.json.unescaped)
        }
        let position = Int(symbol.index)
        if position == self.labelOfText.count {
            self.labelOfText.append(nil)
            self.memberOfText.append(nil)
        }
        return position
    }
}
