import EtcdAPI
import EtcdClient

extension Command {
    static let auth = Command(
        name: "auth",
        summary: "Enable or disable authentication",
        example: "auth status",
        commands: [
            Command(
                name: "disable",
                summary: "Disable authentication",
                example: "auth disable --user root"
            ) {
                _ = try await connect($0).client.authDisable()
                Console.print("Authentication Disabled")
            },
            Command(
                name: "enable",
                summary: "Enable authentication",
                details: "The user root must exist. It is granted the role root if necessary.",
                example: "auth enable"
            ) {
                let client = try await connect($0).client
                do throws(EtcdClientError) {
                    _ = try await client.authEnable()
                } catch {
                    guard error.etcdError == .rootRoleNotExist else { throw error }
                    // It may be there already, and only not granted.
                    _ = try? await client.roleAdd(AuthRoleAddRequest(name: "root"))
                    _ = try await client.userGrantRole(
                        AuthUserGrantRoleRequest(user: "root", role: "root")
                    )
                    _ = try await client.authEnable()
                }
                Console.print("Authentication Enabled")
            },
            Command(
                name: "status",
                summary: "Print whether authentication is enabled",
                example: "auth status"
            ) {
                let (client, printer) = try await connect($0)
                let response = try await client.authStatus()
                let said =
                    "Authentication Status: \(response.enabled)\nAuthRevision: \(response.authRevision)"
                try printer.show(Answer(response, .authStatusResponse, saying: said))
            },
        ]
    )

    private static func connect(
        _ invocation: Invocation
    ) async throws -> (client: EtcdClient, printer: Printer) {
        try invocation.expect(0...0, "\(invocation.name) command does not accept any arguments")
        return try await invocation.connect()
    }
}
