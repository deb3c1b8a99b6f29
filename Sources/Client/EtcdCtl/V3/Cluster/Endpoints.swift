import EtcdAPI
import EtcdClient

extension Command {
    static let endpoint = Command(
        name: "endpoint",
        summary: "Query the health, status or hash of endpoints",
        example: "endpoint status --cluster --write-out table",
        options: [Connection.cluster],
        commands: [Endpoints.hash, Endpoints.health, Endpoints.status]
    )
}

private enum Endpoints {
    static let revision = Option("rev", .integer, "Hash up to this revision.")

    static let health = Command(
        name: "health",
        summary: "Check that each endpoint serves reads and has no alarm",
        example: "endpoint health --cluster"
    ) { invocation in
        let (printer, connection) = (try Printer(invocation), try Connection(invocation))
        let asked = await connection.askEach(try await connection.targets(of: invocation), examine)
        let all = asked.map { one in
            var error = ""
            if case .failure(let failure) = one.result { error = failure.description }
            return (endpoint: one.endpoint, took: Spelling.duration(one.took), error: error)
        }
        var answer = Answer { lines in
            for one in all where one.error.isEmpty {
                lines.add(
                    "\(one.endpoint) is healthy: successfully committed proposal: took = \(one.took)"
                )
            }
        } fields: { lines in
            for one in all {
                lines.field("Endpoint", quoting: one.endpoint.utf8)
                lines.field("Health", one.error.isEmpty)
                lines.field("Took", one.took)
                lines.field("Error", one.error)
                lines.add()
            }
        } json: {
            $0.array(of: all) { list, one in
                list.object {
                    $0.member("endpoint", one.endpoint)
                    $0.member("health", one.error.isEmpty)
                    $0.member("took", one.took)
                    if !one.error.isEmpty { $0.member("error", one.error) }
                }
            }
        }
        answer.table = Table(
            headings: ["endpoint", "health", "took", "error"],
            rows: all.map { [$0.endpoint, "\($0.error.isEmpty)", $0.took, $0.error] }
        )
        try printer.show(answer)
        for one in all where !one.error.isEmpty && printer.form == .simple {
            Console.note("\(one.endpoint) is unhealthy: failed to commit proposal: \(one.error)")
        }
        guard all.allSatisfy(\.error.isEmpty) else { throw Failure("unhealthy cluster") }
    }

    static let status = Command(
        name: "status",
        summary: "Print each endpoint's version, size, role and Raft index",
        details: """
            ternctl's table adds two columns: the leader that each member sees, and its lag. \
            The lag is the number of entries between its applied index and the highest \
            commit index of all endpoints.
            """,
        example: "endpoint status --cluster --write-out table"
    ) { invocation in
        let (printer, connection) = (try Printer(invocation), try Connection(invocation))
        let isNamed = printer.form == .table && invocation.program == .ternctl
        let asked = await connection.askEach(try await connection.targets(of: invocation)) {
            (try await $0.status(), isNamed ? (try? await $0.memberList().members) ?? [] : [])
        }
        let all = answered(asked, "status")
        var answer = StatusAnswer(all.map { ($0.endpoint, $0.value.0) })
        if isNamed { answer.members = all.flatMap(\.value.1) }
        try printer.show(answer.answer)
        guard all.count == asked.count else { throw Failure("") }
    }

    static let hash = Command(
        name: "hashkv",
        summary: "Print each endpoint's key-value history hash",
        example: "endpoint hashkv --cluster",
        options: [revision]
    ) { invocation in
        let (printer, connection) = (try Printer(invocation), try Connection(invocation))
        let request = HashKVRequest(revision: invocation.integer(revision))
        let asked = await connection.askEach(try await connection.targets(of: invocation)) {
            try await $0.hashKV(request)
        }
        let all = answered(asked, "hash")
        let table = Table(
            headings: ["endpoint", "hash", "hash revision"],
            rows: all.map { [$0.endpoint, "\($0.value.hash)", "\($0.value.hashRevision)"] }
        )
        var answer = Answer(simple: table.list, table: table)
        answer.fields = { lines in
            for (endpoint, response) in all {
                lines.fields(response.header)
                lines.field("Endpoint", quoting: endpoint.utf8)
                lines.field("Hash", response.hash)
                lines.field("HashRevision", response.hashRevision)
                lines.add()
            }
        }
        answer.json = { $0.responses(all, .hashKVResponse, as: "HashKV") }
        try printer.show(answer)
        for one in asked.reversed() { _ = try one.result.get() }
    }

    @Sendable private static func examine(_ client: EtcdClient) async throws {
        do {
            _ = try await client.range(RangeRequest(key: Array("health".utf8)))
        } catch {
            // It went through the quorum before it was refused.
            guard error.etcdError == .permissionDenied else { throw error }
        }
        guard let alarms = try? await client.alarm(AlarmRequest(action: .get)).alarms else {
            throw Failure("Unable to fetch the alarm list")
        }
        guard alarms.isEmpty else {
            throw Failure("Active Alarm(s): " + alarms.map { $0.alarm.word + " " }.joined())
        }
    }

    /// Those that answered; of the others it says why not.
    private static func answered<Value>(
        _ asked: [Asked<Value>],
        _ what: String
    ) -> [(endpoint: String, value: Value)] {
        asked.compactMap { one in
            do {
                return (one.endpoint, try one.result.get())
            } catch {
                Console.note("Failed to get the \(what) of endpoint \(one.endpoint) (\(error))")
                return nil
            }
        }
    }
}
