extension Command {
    /// etcdutl: what is done to files while no member runs on them.
    static let util = Command(
        name: "util",
        summary: "Work on data directories and snapshots, as etcdutl",
        example: "util version",
        options: [.writeOut],
        commands: [
            Completion.command(example: "util completion bash"),
            .version(of: .etcdutl, example: "util version"),
        ],
        isOffline: true
    )
}
