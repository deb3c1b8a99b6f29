import EtcdAPI
import EtcdClient
import Platform

extension Command {
    private static let ttl = Option(
        "ttl",
        .integer,
        "Session TTL in seconds: how long others wait after the holder dies.",
        standard: "10"
    )
    private static let listens = Option(
        "listen",
        .boolean,
        "Observe the election and print each leader.",
        others: ["l"]
    )

    static let lock = Command(
        name: "lock",
        operands: "NAME [-- COMMAND...]",
        summary: "Acquire a named lock",
        details: """
            The lock is held until COMMAND exits, whose exit status is returned, or until \
            interrupted. COMMAND runs with ETCD_LOCK_KEY and ETCD_LOCK_REV set, and receives \
            SIGTERM if the lock is lost. A paused holder can lose the lock, so use the \
            revision as a fencing token: the protected resource should reject a revision \
            lower than one it has seen.
            """,
        example: "lock nightly -- ./backup.sh",
        options: [ttl]
    ) { invocation in
        let complaint = "lock takes a lock name argument and an optional command to execute"
        let command = Array(try invocation.expect(1...Int.max, complaint).dropFirst())
        let seconds = invocation.integer(ttl) > 0 ? invocation.integer(ttl) : 60
        let (client, printer) = try await invocation.connect()
        try await Hold.take(invocation.operands[0], as: [], for: seconds, at: client) { held in
            guard !command.isEmpty else { return try await Hold.keep(held, printer) }
            let variables = [
                "ETCD_LOCK_KEY": held.kvs[0].key.text,
                "ETCD_LOCK_REV": "\(held.header?.revision ?? 0)",
            ]
            let exit = try await Subprocess.run(
                command,
                adding: variables,
                isEnded: invocation.program == .ternctl
            )
            guard exit != .exited(0) else { return }
            var failure = Failure("\(exit)")
            failure.status = if case .exited(let status) = exit { status } else { 255 }
            throw failure
        }
    }

    static let elect = Command(
        name: "elect",
        operands: "NAME [PROPOSAL]",
        summary: "Campaign in an election, or observe it",
        details: "Once elected, prints its key and PROPOSAL, and remains leader until interrupted.",
        example: "elect scheduler host-a",
        options: [listens]
    ) { invocation in
        try invocation.expect(
            1...2,
            "elect takes one election name argument and an optional proposal argument"
        )
        let (name, proposal) = (invocation.operands[0], invocation.operands.dropFirst().first)
        guard invocation.isOn(listens) == (proposal == nil) else {
            throw Failure.usage(
                proposal == nil
                    ? "no proposal argument but -l not set" : "proposal given but -l is set"
            )
        }
        let (client, printer) = try await invocation.connect()
        guard let proposal else { return try await Hold.observe(name, at: client, printer) }
        try await Hold.take(name, as: proposal, for: 60, at: client) {
            try await Hold.keep($0, printer)
        }
    }
}

/// A lock, or the lead of an election.
private enum Hold {
    /// Waits for it, and holds it while `body` runs, which is shown its key; a signal gives it up.
    static func take(
        _ name: [UInt8],
        as value: [UInt8],
        for seconds: Int64,
        at client: EtcdClient,
        _ body: @escaping @Sendable (RangeResponse) async throws -> Void
    ) async throws {
        do {
            try await Interruption.cancelling {
                try await client.withLeadership(of: name, as: value, ttl: .seconds(seconds)) {
                    hold in
                    let held = try await client.range(RangeRequest(key: hold.key))
                    guard !held.kvs.isEmpty else { throw Failure("lock lost on init") }
                    try await body(held)
                }
            }
        } catch let lost as EtcdLeaseLost {
            throw Failure("session expired: \(lost)")
        }
    }

    static func keep(_ held: RangeResponse, _ printer: Printer) async throws {
        try printer.show(Get.answer(held))
        await Interruption.wait()
    }

    static func observe(_ name: [UInt8], at client: EtcdClient, _ printer: Printer) async throws {
        Interruption.endWell()
        for try await leader in try await client.observe(LeaderRequest(name: name)) {
            guard let pair = leader.kv else { continue }
            try printer.show(Get.answer(RangeResponse(header: leader.header, kvs: [pair])))
        }
    }
}
