import Basics
import EtcdAPI
import EtcdClient
import StoreBasics

extension Command {
    static let get = Command(
        name: "get",
        operands: "KEY [RANGE_END]",
        summary: "Read a key, or a range of keys",
        example: "get --prefix config/ --write-out table",
        options: [
            KeySpan.prefix, KeySpan.fromKey, Get.limit, Get.revision, Get.order, Get.sortBy,
            Get.keysOnly, Get.valuesOnly, Get.countOnly, Get.stream, .consistency,
        ] + Get.bounds.flatMap { [$0.min, $0.max] },
        run: Get.run
    )
}

enum Get {
    static let limit = Option("limit", .integer, "Maximum number of keys.")
    static let revision = Option("rev", .integer, "Read at this revision.")
    static let order = Option(
        "order",
        .text("ORDER"),
        "Sort order.",
        choices: ["ASCEND", "DESCEND"]
    )
    static let sortBy = Option(
        "sort-by",
        .text("TARGET"),
        "Field to sort by.",
        // In the order of their numbers on the wire.
        choices: ["KEY", "VERSION", "CREATE", "MODIFY", "VALUE"]
    )
    static let keysOnly = Option("keys-only", .boolean, "Print only the keys.")
    static let valuesOnly = Option("print-value-only", .boolean, "Print only the values.")
    static let countOnly = Option(
        "count-only",
        .boolean,
        "Print only the count; requires --write-out fields."
    )
    static let stream = Option("stream", .boolean, "Use the RangeStream RPC of ternd and etcd 3.7.")
    static let bounds = [("create", "created"), ("mod", "last modified")].map { name, deed in
        (
            min: Option(
                "min-\(name)-rev",
                .integer,
                "Only keys \(deed) at or after this revision."
            ),
            max: Option(
                "max-\(name)-rev",
                .integer,
                "Only keys \(deed) at or before this revision."
            )
        )
    }

    @Sendable static func run(_ invocation: Invocation) async throws {
        let request = try self.request(invocation)
        let (printer, connection) = (try Printer(invocation), try Connection(invocation))
        let isValuesOnly = invocation.isOn(self.valuesOnly)
        guard !request.countOnly || printer.form == .fields else {
            throw Failure.usage("--count-only is only for `--write-out=fields`")
        }
        guard !isValuesOnly || printer.form == .simple else {
            throw Failure.usage("print-value-only is only for `--write-out=simple`")
        }
        let client = try await connection.client()
        var found =
            invocation.isOn(self.stream)
            ? try await within(invocation.duration(.commandTimeout)) {
                try await self.streamed(request, from: client)
            }
            : try await client.range(request)
        if found.kvs.isEmpty, printer.form == .simple, request == RangeRequest(key: request.key),
            let value = await V2Glance(invocation, connection).value(
                of: request.key,
                notice: "API v3 has no such key; showing the API v2 key"
            )
        {
            found.kvs = [KeyValue(key: request.key, value: value)]
        }
        let response = found
        var answer = self.answer(response)
        if isValuesOnly {
            answer.simple = { for pair in response.kvs { $0.add(stored: pair.value) } }
        }
        if printer.form == .table, invocation.program == .ternctl {
            answer.table = self.table(response.kvs, isHex: printer.isHex)
        }
        try printer.show(answer)
    }

    /// Joins the chunks of a range; the last one has the header, `more` and `count`.
    private static func streamed(
        _ request: RangeRequest,
        from client: EtcdClient
    ) async throws -> RangeResponse {
        var (last, pairs) = (RangeResponse(), [KeyValue]())
        for try await chunk in try await client.rangeStream(request) {
            last = chunk.rangeResponse ?? RangeResponse()
            pairs += last.kvs
        }
        last.kvs = pairs
        return last
    }

    static func request(_ invocation: Invocation) throws(Failure) -> RangeRequest {
        try invocation.expect(
            1...Int.max,
            "get command needs one argument as key and an optional argument as range_end"
        )
        let keys = try KeySpan(invocation.operands, invocation)
        var request = RangeRequest(
            key: keys.key,
            rangeEnd: keys.end,
            limit: invocation.integer(self.limit)
        )
        request.revision = max(0, invocation.integer(self.revision))
        request.keysOnly = invocation.isOn(self.keysOnly)
        request.countOnly = invocation.isOn(self.countOnly)
        guard !request.keysOnly || !request.countOnly else {
            throw .usage(
                "`--keys-only` and `--count-only` cannot be set at the same time, choose one"
            )
        }
        request.serializable = try invocation.isSerializable
        let direction = try self.choice(self.order, "sort order", invocation)
        request.sortOrder = .init(rawValue: direction.map { $0 + 1 } ?? 0)
        request.sortTarget = .init(
            rawValue: try self.choice(self.sortBy, "sort target", invocation) ?? 0
        )
        (request.minCreateRevision, request.maxCreateRevision) = try self.bound(0, invocation)
        (request.minModRevision, request.maxModRevision) = try self.bound(1, invocation)
        return request
    }

    static func answer(_ response: RangeResponse) -> Answer {
        Answer(response, .rangeResponse) {
            for pair in response.kvs { $0.add(pair) }
        } fields: {
            $0.fields(response.header)
            for pair in response.kvs { $0.fields(pair) }
            $0.field("More", response.more)
            $0.field("Count", response.count)
        }
    }

    /// Keys and values as between Go's quotes, so that no byte moves the cursor or breaks a row.
    private static func table(_ pairs: [KeyValue], isHex: Bool) -> Table {
        func cell(_ bytes: [UInt8]) -> String {
            guard !isHex else { return Lines(isHex: true).spelled(bytes).text }
            return GoValue.quoted(bytes).dropFirst().dropLast().replacing("\\\"", with: "\"")
                .description
        }
        return Table(
            headings: ["key", "value", "version", "created", "modified", "lease"],
            rows: pairs.map {
                [
                    cell($0.key), cell($0.value), "\($0.version)", "\($0.createRevision)",
                    "\($0.modRevision)",
                ]
                    + [$0.lease == 0 ? "" : Spelling.lease($0.lease)]
            },
            isFlushLeft: true
        )
    }

    private static func choice(
        _ option: Option,
        _ what: String,
        _ invocation: Invocation
    ) throws(Failure) -> Int32? {
        let word = invocation.text(option)
        guard !word.isEmpty else { return nil }
        guard let place = option.choices.firstIndex(of: word.uppercased()) else {
            throw Failure("bad \(what) \(word)", .badFeature)
        }
        return Int32(place)
    }

    private static func bound(
        _ place: Int,
        _ invocation: Invocation
    ) throws(Failure) -> (Int64, Int64) {
        let options = self.bounds[place]
        let (low, high) = (
            max(0, invocation.integer(options.min)), max(0, invocation.integer(options.max))
        )
        guard high == 0 || low <= high else {
            throw Failure(
                "--\(options.min.name) is greater than --\(options.max.name)",
                .badFeature
            )
        }
        return (low, high)
    }
}

extension Option {
    static let consistency = Option(
        "consistency",
        .text("LETTER"),
        "Linearizable (l), or serializable (s), which may be stale.",
        standard: "l",
        choices: ["l", "s"]
    )
}

extension Invocation {
    var isSerializable: Bool {
        get throws(Failure) {
            let letter = self.text(.consistency)
            guard Option.consistency.choices.contains(letter) else {
                throw Failure("unknown consistency flag \(GoValue.quoted(letter))", .badFeature)
            }
            return letter == "s"
        }
    }
}
