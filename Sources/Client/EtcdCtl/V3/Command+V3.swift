extension Command {
    /// The root of the table for API v3.
    static let v3 = Command(
        name: API.v3.rawValue,
        summary: "A command line client for ternd and etcd",
        details: """
            Each option below is also read from a variable, such as ETCDCTL_ENDPOINTS. Without \
            endpoints, ternctl talks to the cluster of tern up if one is running. \
            The commands of API v2 (set, ls, mkdir, rm ...) work too; --api-version 2 --help lists them.
            """,
        example: "put greeting hello",
        options: Option.connection + [.writeOut, .hex, .version, API.option],
        commands: [
            .alarm, .auth, .check, .compaction, Completion.command(example: "completion bash"),
            .defrag, .del, .downgrade, .elect, .endpoint, .get, .lease, .lock, .makeMirror, .member,
            .moveLeader, .put, .role, .snapshot, .txn, .user, .util,
            .version(of: .etcdctl, example: "version"), .watch,
        ]
    )

    static func version(of tool: Program, example: String) -> Command {
        Command(name: "version", summary: "Print the version", example: example, isOffline: true) {
            Console.print(tool.version(api: "3.6", calledAs: $0.program))
        }
    }
}
