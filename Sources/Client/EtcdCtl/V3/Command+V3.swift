extension Command {
    /// The root of the table for API v3.
    static let v3 = Command(
        name: API.v3.rawValue,
        summary: "A command line client for ternd and etcd",
        details: """
            Each option can also be set by an environment variable, such as \
            ETCDCTL_ENDPOINTS. Without endpoints, ternctl connects to the cluster started by \
            tern up, if one is running. API v2 commands (set, ls, mkdir, rm ...) also work; \
            --api-version 2 --help lists them.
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
