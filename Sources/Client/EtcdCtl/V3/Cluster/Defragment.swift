import EtcdAPI
import EtcdClient

extension Command {
    static let defrag = Command(
        name: "defrag",
        summary: "Defragment members to reclaim disk space after compaction",
        details: "Members are defragmented one at a time, because each blocks requests meanwhile.",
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
