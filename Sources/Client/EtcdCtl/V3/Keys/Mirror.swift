import EtcdAPI
import EtcdClient
import Synchronization

extension Command {
    static let makeMirror = Command(
        name: "make-mirror",
        operands: "DESTINATION",
        summary: "Mirror keys continuously to another cluster",
        details:
            "DESTINATION is a comma-separated list of endpoints of one cluster. Prints the number "
            + "of copied changes every 30 seconds. Leases are not copied.",
        example: "make-mirror --prefix config/ backup.example.com:2379",
        options: Mirror.options
    ) { invocation in
        let list = try invocation.one("make-mirror takes one destination argument")
        let endpoints = Invocation.fields(of: list)
        guard !endpoints.isEmpty else { throw Failure("the destination is empty", .badConnection) }
        try await Mirror(invocation, to: endpoints).run()
    }
}

private final class Mirror: Sendable {
    private static let prefix = Option(
        "prefix",
        .text("PREFIX"),
        "Prefix of the keys to mirror."
    )
    private static let other = Option(
        "dest-prefix",
        .text("PREFIX"),
        "Replacement prefix at the destination."
    )
    private static let none = Option(
        "no-dest-prefix",
        .boolean,
        "Remove the prefix at the destination."
    )
    private static let revision = Option(
        "rev",
        .integer,
        "Copy only the changes from this revision on."
    )
    private static let stepsMax = Option(
        "max-txn-ops",
        .integer,
        "Maximum number of operations in a transaction.",
        standard: "128"
    )
    private static let identity = Connection.Identity(
        cacert: own(.cacert),
        cert: own(.cert),
        key: own(.key),
        user: own(.user),
        password: own(.password),
        insecureTransport: own(.insecureTransport),
        prompt: "Destination Password: "
    )
    static let options = [
        prefix, other, none, revision, stepsMax, identity.cacert, identity.cert, identity.key,
        identity.user, identity.password, identity.insecureTransport,
    ]

    private static func own(_ option: Option) -> Option {
        let summary = "Like --\(option.name), for the destination."
        return Option("dest-\(option.name)", option.kind, summary, standard: option.standard)
    }

    private let invocation: Invocation
    private let source: EtcdClient
    private let destination: EtcdClient
    private let prefix: [UInt8]
    private let replacement: [UInt8]
    private let copied = Atomic(0)

    init(_ invocation: Invocation, to endpoints: [String]) async throws {
        let (prefix, other) = (invocation.bytes(Self.prefix), invocation.bytes(Self.other))
        guard other.isEmpty || !invocation.isOn(Self.none) else {
            throw Failure.usage(
                "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one"
            )
        }
        self.invocation = invocation
        self.prefix = prefix
        self.replacement = other.isEmpty && !invocation.isOn(Self.none) ? prefix : other
        self.destination = try await Connection(invocation, to: endpoints, as: Self.identity)
            .client()
        var source = try Connection(invocation)
        source.options.requireLeader = true
        self.source = try await source.client()
    }

    func run() async throws {
        let telling = Task {
            while (try? await Task.sleep(for: .seconds(30))) != nil {
                Console.print("\(self.copied.load(ordering: .relaxed))")
            }
        }
        defer { telling.cancel() }
        var first = self.invocation.integer(Self.revision)
        if first <= 1 {
            for try await page in self.source.pages(prefix: self.prefix, size: 1_000) {
                first = page.revision + 1
                // One by one: large values would not fit a transaction together.
                for entry in page.entries {
                    try await self.copy([self.put(entry.keyBytes, entry.bytes)])
                }
            }
        }
        let keys = KeySpan(prefix: self.prefix)
        let request = WatchCreateRequest(key: keys.key, rangeEnd: keys.end, startRevision: first)
        let stream = try await self.source.watch(request)
        while let response = try await stream.next() {
            if response.compactRevision != 0 { throw EtcdError.compacted }
            try await self.copy(response.events)
        }
        throw Failure("watch is canceled by the server")
    }

    /// What one revision changed is changed together, if it is not too much.
    private func copy(_ events: [Event]) async throws {
        var rest = events[...]
        while let first = rest.first {
            let together = rest.prefix(Int(max(1, self.invocation.integer(Self.stepsMax))))
                .prefix { $0.kv?.modRevision == first.kv?.modRevision }
            rest = rest.dropFirst(together.count)
            try await self.copy(
                together.map { event in
                    let pair = event.kv ?? KeyValue()
                    guard event.type == .delete else { return self.put(pair.key, pair.value) }
                    return .requestDeleteRange(DeleteRangeRequest(key: self.moved(pair.key)))
                }
            )
        }
    }

    private func copy(_ steps: [RequestOp.Request]) async throws {
        _ = try await self.destination.txn(
            TxnRequest(success: steps.map { RequestOp(request: $0) })
        )
        self.copied.add(steps.count, ordering: .relaxed)
    }

    private func put(_ key: [UInt8], _ value: [UInt8]) -> RequestOp.Request {
        .requestPut(PutRequest(key: self.moved(key), value: value))
    }

    private func moved(_ key: [UInt8]) -> [UInt8] {
        self.replacement + key.dropFirst(self.prefix.count)
    }
}
