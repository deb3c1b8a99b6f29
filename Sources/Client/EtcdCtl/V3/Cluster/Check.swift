import HTTP

extension Command {
    static let check = Command(
        name: "check",
        summary: "Check the cluster's performance under load",
        example: "check perf",
        commands: [Check.dataScale, Check.performance]
    )
}

private enum Check {
    static let load = Option(
        "load",
        .text("SIZE"),
        "Workload size.",
        standard: "s",
        choices: ["s", "m", "l", "xl"]
    )
    static let compacts = Option("auto-compact", .boolean, "Compact afterwards.")
    static let defragments = Option("auto-defrag", .boolean, "Defragment afterwards.")
    /// By the size of the load.
    static let clients = [50, 200, 500, 1_000]

    static let performance = command(
        "perf",
        "Check write throughput and latency for one minute",
        details: "The loads are 150, 1,000, 8,000 and 15,000 puts a second, of 1 KiB each."
    ) { load, size in
        let rate = [150, 1_000, 8_000, 15_000][size]
        let tally = try await load.run(
            puts: rate * 60,
            keyBytes: 256,
            valueBytes: 1_024,
            rate: rate
        )
        try await load.cleanUp()
        let achieved = Double(tally.count) / tally.seconds
        let (slowest, spread) = (
            Spelling.decimal(tally.slowest, digits: 6), Spelling.decimal(tally.deviation, digits: 6)
        )
        let lines =
            tally.complaints + [
                achieved > 0.9 * Double(rate)
                    ? "PASS: Throughput is \(Int(achieved) + 1) writes/s"
                    : "FAIL: Throughput too low: \(Int(achieved) + 1) writes/s",
                tally.slowest <= 0.5
                    ? "PASS: Slowest request took \(slowest)s"
                    : "Slowest request took too long: \(slowest)s",
                tally.deviation <= 0.1
                    ? "PASS: Stddev is \(spread)s" : "Stddev too high: \(spread)s",
            ]
        let holds = lines.allSatisfy { $0.hasPrefix("PASS") }
        for line in lines + [holds ? "PASS" : "FAIL"] { Console.print(line) }
        guard holds else { throw Failure("") }
    }

    static let dataScale = command(
        "datascale",
        "Measure the memory usage of keys at the first endpoint",
        details: "The loads are 10,000, 100,000, a million and three million keys, of 1 KiB each."
    ) { load, size in
        let count = [10_000, 100_000, 1_000_000, 3_000_000][size]
        let before = try await memory(at: load.connection, "before")
        Console.print(
            "Start data scale check for work load [\(count) key-value pairs, 1024 bytes per key-value,"
                + " \(clients[size]) concurrent clients]."
        )
        let tally = try await load.run(puts: count, keyBytes: 512, valueBytes: 512, rate: nil)
        let after = try? await memory(at: load.connection, "after")
        try await load.cleanUp()
        for line in tally.complaints { Console.print(line) }
        guard let after, tally.complaints.isEmpty else { throw Failure("") }
        let used = Spelling.decimal((after - before) / 1_048_576, digits: 2)
        Console.print("PASS: Approximate system memory used : \(used) MB.")
    }

    private static func command(
        _ name: String,
        _ summary: String,
        details: String,
        _ body: @escaping @Sendable (CheckLoad, _ size: Int) async throws -> Void
    ) -> Command {
        let prefix = Option(
            "prefix",
            .text("PREFIX"),
            "Prefix for the test keys, which are deleted afterwards.",
            standard: "/etcdctl-check-\(name)/"
        )
        return Command(
            name: name,
            summary: summary,
            details: details,
            example: "check \(name) --load m",
            options: [load, prefix, compacts, defragments]
        ) { invocation in
            let word = invocation.text(load)
            let long = ["small", "medium", "large", "xLarge"]
            guard let size = load.choices.firstIndex(of: word) ?? long.firstIndex(of: word) else {
                throw Failure("unknown load option \(word)", .badFeature)
            }
            var load = try await CheckLoad(
                Connection(invocation),
                prefix: invocation.bytes(prefix),
                clients: clients[size]
            )
            (load.compacts, load.defragments) = (
                invocation.isOn(compacts), invocation.isOn(defragments)
            )
            try await body(load, size)
        }
    }

    private static func memory(at connection: Connection, _ when: String) async throws -> Double {
        let name = "process_resident_memory_bytes"
        let page = try? await connection.send("GET", to: connection.endpoints[0], path: "/metrics")
        let line = page?.body.text.split(separator: "\n").first { $0.hasPrefix(name + " ") }
        if let bytes = line.flatMap({ Double($0.dropFirst(name.count + 1)) }),
            (0..<1e18).contains(bytes)
        {
            return bytes
        }
        Console.print("FAIL: Could not read \(name) \(when) the put operations.")
        throw Failure("")
    }
}
