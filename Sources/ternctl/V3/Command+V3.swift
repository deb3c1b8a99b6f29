import Basics

extension Command {
    /// The root of the table for API v3.
    static let v3 = Command(
        name: "ternctl",
        summary: "A command line client for ternd and etcd",
        details: """
            Each option below is also read from a variable, such as ETCDCTL_ENDPOINTS. Without \
            endpoints, ternctl talks to the cluster of tern up if one is running.
            """,
        example: "put greeting hello",
        options: Option.connection + [.writeOut, .hex],
        commands: [
            .alarm, .auth, .check, .compaction, Completion.command(example: "completion bash"),
            .defrag, .del, .downgrade, .elect, .endpoint, .get, .lease, .lock, .makeMirror, .member,
            .moveLeader, .put, .role, .snapshot, .txn, .user, .util,
            .version(of: .etcdctl, example: "version"), .watch,
        ]
    )

    /// Scripts look for the version of etcd's tool, so that stands in its words, and Tern's after it.
    static func version(of tool: Program, api: String = "3.6", example: String) -> Command {
        Command(name: "version", summary: "Print the version", example: example, isOffline: true) {
            Console.print("\(tool) version: 3.6.14\nAPI version: \(api)")
            if $0.program == .ternctl { Console.print("Tern version: \(Release.number)") }
        }
    }
}
