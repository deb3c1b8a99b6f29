/// Derives mutants from the structure of a history's messages, without knowing their meaning.
struct Mutator {
    struct Mutant {
        /// The kind of message, the path of the field if any, and the change.
        var kind: String
        var line: Int
        /// The replacement of each changed line.
        var edits: () -> [Int: [JSONValue]]
    }

    private typealias Change = (kind: String, value: () -> JSONValue)

    /// The fields that the lab writes, and that a store therefore cannot falsify.
    private static let labFields = ["type", "id", "time", "process", "member", "watch", "event"]
    private static let errors = [
        ("unavailable", "unavailable"),
        ("compacted", "etcdserver: mvcc: required revision has been compacted"),
        ("future", "etcdserver: mvcc: required revision is a future revision"),
        ("no-lease", "etcdserver: requested lease not found"),
        ("denied", "etcdserver: permission denied"),
    ]

    /// An example of each field at each path, because the format omits empty fields.
    private var examples: [String: [String: JSONValue]] = [:]

    init(_ samples: [SampleHistory]) {
        for message in samples.flatMap(\.messages) {
            self.learn(message.value, at: message.kind + " ")
        }
    }

    private mutating func learn(_ value: JSONValue, at path: String) {
        if case .list(let items) = value { for item in items { self.learn(item, at: path) } }
        for (name, field) in value.fields {
            self.examples[path, default: [:]][name] = field
            self.learn(field, at: "\(path).\(name)")
        }
    }

    func mutants(of sample: SampleHistory) -> [Mutant] {
        sample.messages.enumerated().flatMap { index, message in
            let changes =
                self.changes(of: message.value, at: message.kind + " ", except: Self.labFields)
                + Self.outcomes(of: message, in: sample)
            return Self.deliveries(of: message, before: sample.messages[(index + 1)...])
                + changes.map { change in
                    Mutant(kind: change.kind, line: message.line) {
                        [message.line: [change.value()]]
                    }
                }
        }
    }

    private func changes(of value: JSONValue, at path: String, except: [String] = []) -> [Change] {
        switch value {
        case .number(let number):
            return [("+1", 1), ("-1", -1), ("far", 7_777_777)].map {
                (name: String, step: Int64) -> Change in
                ("\(path) \(name)", { .number(number + step) })
            }
        case .text(let text):
            return [
                ("\(path) changed", { .text((text.hasPrefix("0") ? "1" : "0") + text.dropFirst()) })
            ]
        case .flag(let flag): return [("\(path) flipped", { .flag(!flag) })]
        case .list(let items): return self.changes(ofList: items, at: path)
        case .object(let fields):
            return self.examples[path, default: [:]].sorted { $0.key < $1.key }.flatMap {
                name,
                example -> [Change] in
                if except.contains(name) { return [] }
                guard let field = fields[name] else {
                    return [("\(path).\(name) added", { value.setting(name, to: example) })]
                }
                return self.changes(of: field, at: "\(path).\(name)").map { change -> Change in
                    (change.kind, { value.setting(name, to: change.value()) })
                }
            }
        }
    }

    private func changes(ofList items: [JSONValue], at path: String) -> [Change] {
        items.enumerated().flatMap { index, item -> [Change] in
            func replaced(by new: [JSONValue], count: Int = 1) -> JSONValue {
                var items = items
                items.replaceSubrange(index..<index + count, with: new)
                return .list(items)
            }
            var changes: [Change] = [
                ("\(path) dropped", { replaced(by: []) }),
                ("\(path) repeated", { replaced(by: [item, item]) }),
            ]
            if let next = items[(index + 1)...].first, next != item {
                changes.append(("\(path) reordered", { replaced(by: [next, item], count: 2) }))
            }
            return changes
                + self.changes(of: item, at: path).map { change -> Change in
                    (change.kind, { replaced(by: [change.value()]) })
                }
        }
    }

    /// Turns a success into each error, and an error into an earlier request's success.
    private static func outcomes(
        of message: SampleHistory.Message,
        in sample: SampleHistory
    ) -> [Change] {
        let value = message.value
        if message.kind.hasPrefix("ok.") {
            return Self.errors.map { name, text -> Change in
                (
                    "\(message.kind) error \(name)",
                    {
                        Self.moved(
                            .object(["type": .text("fail"), "error": .text(text)]),
                            to: value
                        )
                    }
                )
            }
        }
        let kind = "ok" + message.kind.dropFirst("fail".count)
        guard message.kind.hasPrefix("fail."),
            let other = sample.messages.last(where: { $0.kind == kind && $0.line < message.line })
        else { return [] }
        return [("\(message.kind) message accepted", { Self.moved(other.value, to: value) })]
    }

    /// Drops, repeats, reorders or silences a message.
    ///
    /// A stream is one watch, or all responses of one kind.
    private static func deliveries(
        of message: SampleHistory.Message,
        before later: ArraySlice<SampleHistory.Message>
    ) -> [Mutant] {
        let (line, value) = (message.line, message.value)
        let (process, watch) = (value["process"], value["watch"])
        let stream = later.lazy.filter {
            watch == nil
                ? $0.kind == message.kind
                : $0.value["watch"] == watch && $0.value["process"] == process
        }
        func mutant(_ change: String, _ edits: @escaping () -> [Int: [JSONValue]]) -> Mutant {
            Mutant(kind: "\(message.kind) message \(change)", line: line, edits: edits)
        }
        // Later events prove that the watch was still open.
        let isInner = message.kind == "watch.events" && stream.contains { $0.kind == message.kind }
        var mutants = [
            mutant(isInner ? "skipped" : "dropped") { [line: []] },
            mutant("repeated") { [line: [value, value]] },
        ]
        // Each missing response is an unknown outcome, and many of those make the search slow.
        if watch != nil || stream.dropFirst(4).isEmpty {
            mutants.append(
                mutant("silenced") { stream.reduce(into: [line: []]) { $0[$1.line] = [] } }
            )
        }
        guard let next = stream.first, Self.moved(next.value, to: value) != value else {
            return mutants
        }
        return mutants + [
            mutant("reordered") {
                [
                    line: [Self.moved(next.value, to: value)],
                    next.line: [Self.moved(value, to: next.value)],
                ]
            }
        ]
    }

    private static func moved(_ value: JSONValue, to place: JSONValue) -> JSONValue {
        value.setting("id", to: place["id"]).setting("time", to: place["time"])
    }
}
