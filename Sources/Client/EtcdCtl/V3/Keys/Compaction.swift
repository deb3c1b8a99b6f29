import EtcdAPI
import EtcdClient

extension Command {
    private static let physical = Option(
        "physical",
        .boolean,
        "Wait until the old revisions are physically removed."
    )

    static let compaction = Command(
        name: "compaction",
        operands: "REVISION",
        summary: "Discard the key history before a revision",
        example: "compaction 1000",
        options: [physical]
    ) { invocation in
        let word = try invocation.one("compaction command needs 1 argument")
        let revision: Int64 = try Spelling.number(word) { Failure($0) }
        let request = CompactionRequest(revision: revision, physical: invocation.isOn(physical))
        _ = try await invocation.connect().client.compact(request)
        Console.print("compacted revision \(revision)")
    }
}
