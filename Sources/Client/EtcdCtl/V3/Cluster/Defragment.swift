import EtcdAPI
import EtcdClient

extension Command {
    static let defrag = Command(
        name: "defrag",
        summary: "Have members give back the room that compaction freed",
        details: "One member after the other, since each stands still meanwhile.",
        example: "defrag --cluster",
        options: [Connection.cluster, .dataDirectory]
    ) { invocation in
        let directory = invocation.text(.dataDirectory)
        guard directory.isEmpty else { return try Self.defragment(directory: directory) }
        let connection = try Connection(invocation)
        var hasFailed = false
        for endpoint in try await connection.targets(of: invocation) {
            let asked = await connection.ask(endpoint) { try await $0.defragment() }
            let said = "etcd member[\(endpoint)]. took \(Spelling.duration(asked.took))"
            if case .failure(let failure) = asked.result {
                Console.note("Failed to defragment \(said). (\(failure))")
                hasFailed = true
            } else {
                Console.print("Finished defragmenting \(said)")
            }
        }
        if hasFailed { throw Failure("") }
    }
}
