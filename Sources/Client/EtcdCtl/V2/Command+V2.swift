extension Command {
    /// The root of the table for API v2.
    static let v2 = Command(
        name: API.v2.rawValue,
        summary: "A command line client for API v2 of ternd and etcd",
        details:
            "Each option can also be set by an environment variable, such as ETCDCTL_ENDPOINTS.",
        example: "set /greeting hello",
        options: Option.connection + [
            V2Printer.form, V2Client.noSync, .version, API.option,
        ],
        commands: (V2Keys.commands + V2Watching.commands + V2Accounts.commands + [
            V2Members.command, V2Members.health, V2Import.command, V2Backup.command(),
            Completion.command(example: "completion bash"),
        ]).sorted { $0.name < $1.name }
    )

    static var v2Only: [Command] {
        Self.v2.commands.filter { own in !Self.v3.commands.contains { $0.name == own.name } }
    }
}

extension Failure {
    /// etcdctl's statuses for API v2.
    enum V2Status: Int32 {
        case usage = 1
        case badConnection = 2
        case refused = 4
        case unhealthy = 5
    }

    /// As the commands for keys fail.
    init(v2 sentence: String, _ status: V2Status) {
        self.init(sentence)
        (self.status, self.label) = (status.rawValue, "Error:  ")
    }

    /// As those for members and users do.
    init(bare sentence: String) {
        self.init(sentence)
        self.label = ""
    }
}
