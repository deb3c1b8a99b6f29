import Basics
import EtcdAPI
import EtcdClient

extension Command {
    static let user = Command(
        name: "user",
        abbreviation: "u",
        summary: "Manage users",
        example: "user add alice",
        commands: [
            Users.add, Users.delete, Users.get, Users.grant, Users.list, Users.changePassword,
            Users.revoke,
        ]
    )
}

private enum Users {
    static let asks = Option(
        "interactive",
        .boolean,
        "Set to false to read the password once from standard input.",
        standard: "true"
    )
    static let password = Option(
        "new-user-password",
        .text("PASSWORD"),
        "Password of the new user."
    )
    static let none = Option(
        "no-password",
        .boolean,
        "Create a user that authenticates by certificate only."
    )
    static let detail = Option(
        "detail",
        .boolean,
        "Also print the permissions of the user's roles."
    )

    static let add = Command(
        name: "add",
        operands: "NAME[:PASSWORD]",
        summary: "Add a user; prompts if no password is given",
        example: "user add alice",
        options: [asks, password, none]
    ) { invocation in
        var request = AuthUserAddRequest(name: try name(invocation))
        request.options = UserAddOptions(noPassword: invocation.isOn(none))
        if !invocation.isOn(none) {
            if !invocation.text(password).isEmpty {
                request.password = invocation.text(password)
            } else if let joined = EtcdCredentials(joined: request.name) {
                guard !joined.name.isEmpty else {
                    throw Failure.usage("empty user name is not allowed")
                }
                (request.name, request.password) = (joined.name, joined.password)
            } else {
                request.password = try newPassword(of: request.name, invocation)
            }
        }
        let (client, printer) = try await invocation.connect()
        let response = try await client.userAdd(request)
        let said = "User \(request.name) created"
        try printer.show(
            Answer(response, .authUserAddResponse, saying: said, header: response.header)
        )
    }

    static let delete = Command(
        name: "delete",
        operands: "NAME",
        summary: "Delete a user",
        example: "user delete alice"
    ) {
        let name = try name($0)
        let (client, printer) = try await $0.connect()
        let response = try await client.userDelete(AuthUserDeleteRequest(name: name))
        let said = "User \(name) deleted"
        try printer.show(
            Answer(response, .authUserDeleteResponse, saying: said, header: response.header)
        )
    }

    static let get = Command(
        name: "get",
        operands: "NAME",
        summary: "Print a user's roles",
        example: "user get alice --detail",
        options: [detail]
    ) { invocation in
        let name = try name(invocation)
        let (client, printer) = try await invocation.connect()
        let response = try await client.userGet(AuthUserGetRequest(name: name))
        guard invocation.isOn(detail) else {
            let said = "User: \(name)\nRoles:" + response.roles.map { " " + $0 }.joined()
            return try printer.show(Answer(response, .authUserGetResponse, saying: said))
        }
        Console.print("User: \(name)")
        for role in response.roles {
            Console.print("")
            try printer.show(await Roles.answer(about: role, at: client))
        }
    }

    static let list = Command(name: "list", summary: "List the users", example: "user list") {
        try $0.expect(0...0, "user list command requires no arguments")
        let (client, printer) = try await $0.connect()
        let response = try await client.userList()
        try printer.show(
            Answer(response, .authUserListResponse) { for user in response.users { $0.add(user) } }
        )
    }

    static let changePassword = Command(
        name: "passwd",
        operands: "NAME",
        summary: "Change a user's password",
        example: "user passwd alice",
        options: [asks]
    ) { invocation in
        let name = try name(invocation)
        let request = AuthUserChangePasswordRequest(
            name: name,
            password: try newPassword(of: name, invocation)
        )
        let (client, printer) = try await invocation.connect()
        let response = try await client.userChangePassword(request)
        let schema = MessageSchema.authUserChangePasswordResponse
        try printer.show(
            Answer(response, schema, saying: "Password updated", header: response.header)
        )
    }

    static let grant = Command(
        name: "grant-role",
        operands: "NAME ROLE",
        summary: "Grant a role to a user",
        example: "user grant-role alice readers"
    ) {
        let words = try $0.expect(
            2...2,
            "user grant command requires user name and role name as its argument"
        )
        let (client, printer) = try await $0.connect()
        let response = try await client.userGrantRole(
            AuthUserGrantRoleRequest(user: words[0], role: words[1])
        )
        let said = "Role \(words[1]) is granted to user \(words[0])"
        try printer.show(
            Answer(response, .authUserGrantRoleResponse, saying: said, header: response.header)
        )
    }

    static let revoke = Command(
        name: "revoke-role",
        operands: "NAME ROLE",
        summary: "Revoke a role from a user",
        example: "user revoke-role alice readers"
    ) {
        let words = try $0.expect(
            2...2,
            "user revoke-role requires user name and role name as its argument"
        )
        let (client, printer) = try await $0.connect()
        let response = try await client.userRevokeRole(
            AuthUserRevokeRoleRequest(name: words[0], role: words[1])
        )
        let said = "Role \(words[1]) is revoked from user \(words[0])"
        try printer.show(
            Answer(response, .authUserRevokeRoleResponse, saying: said, header: response.header)
        )
    }

    private static func name(_ invocation: Invocation) throws(Failure) -> String {
        try invocation.one("\(invocation.name) command requires user name as its argument")
    }

    private static func newPassword(
        of name: String,
        _ invocation: Invocation
    ) throws(Failure) -> String {
        guard invocation.isOn(self.asks) else { return try Console.readLine()?.text.trimmed ?? "" }
        let password = try Console.readPassword("Password of \(name): ")
        guard !password.isEmpty else { throw .usage("empty password") }
        let again = try Console.readPassword("Type password of \(name) again for confirmation: ")
        guard again == password else { throw .usage("given passwords are different") }
        return password
    }
}
