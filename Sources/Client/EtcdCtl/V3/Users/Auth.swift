import EtcdAPI
import EtcdClient

extension Command {
    static let auth = Command(
        name: "auth",
        summary: "Switch logins on and off",
        example: "auth status",
        commands: [
            Command(
                name: "disable",
                summary: "Let everybody do everything",
                example: "auth disable --user root"
            ) {
                _ = try await connect($0).client.authDisable()
                Console.print("Authentication Disabled")
            },
            Command(
                name: "enable",
                summary: "Demand a login",
                details: "The user root has to be there; it is given the role root if it lacks it.",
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
                summary: "Say whether logins are demanded",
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
