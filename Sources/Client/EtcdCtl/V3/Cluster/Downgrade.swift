import EtcdAPI
import EtcdClient

extension Command {
    static let downgrade = Command(
        name: "downgrade",
        summary: "Downgrade the cluster to an older version",
        example: "downgrade validate 3.5",
        commands: [
            step("cancel", .cancel, "Cancel a downgrade"),
            step("enable", .enable, "Start a downgrade, so that members of that version can join"),
            step("validate", .validate, "Check whether the cluster can be downgraded to a version"),
        ]
    )

    private static func step(
        _ name: String,
        _ action: DowngradeRequest.DowngradeAction,
        _ summary: String
    ) -> Command {
        Command(
            name: name,
            operands: action == .cancel ? "" : "VERSION",
            summary: summary,
            example: "downgrade \(name)\(action == .cancel ? "" : " 3.5")"
        ) { invocation in
            var request = DowngradeRequest(action: action)
            if action != .cancel {
                try invocation.expect(1...Int.max, "TARGET_VERSION not provided")
                request.version = try invocation.one("too many arguments")
                guard !request.version.isEmpty else {
                    throw Failure.usage("target version not provided")
                }
            }
            let (client, printer) = try await invocation.connect()
            let response = try await client.downgrade(request)
            let sentence = "Downgrade \(name) success, cluster version \(response.version)"
            try printer.show(Answer(response, .downgradeResponse, saying: sentence))
        }
    }
}
