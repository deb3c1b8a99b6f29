import Basics
import EtcdClient

/// Users and roles of API v2, which are apart from those of v3.
enum V2Accounts {
    static let commands = [
        group(
            "auth",
            "Enable or disable authentication",
            [logins("enable", "PUT"), logins("disable", "DELETE")]
        ),
        group(
            "user",
            "Manage users",
            [
                addUser, getUser, changeRoles("grant"), list("user"), changePassword,
                remove("user"), changeRoles("revoke"),
            ]
        ),
        group(
            "role",
            "Manage roles",
            [
                addRole, getRole, changePaths("grant"), list("role"), remove("role"),
                changePaths("revoke"),
            ]
        ),
    ]

    private static let roles = Option("roles", .list("ROLES"), "Comma-separated roles.")
    private static let path = Option("path", .text("PATH"), "A key, or a prefix followed by *.")
    private static let read = Option("read", .boolean, "Reading.")
    private static let write = Option("write", .boolean, "Writing.")
    private static let both = Option("readwrite", .boolean, "Both.", others: ["rw"])

    private static let addUser = named(
        "user",
        "add",
        "Add a user; NAME:PASSWORD skips the password prompt"
    ) { word, client, _ in
        var user = EtcdCredentials(joined: word) ?? EtcdCredentials(name: word, password: "")
        if !word.contains(":") { user.password = try Console.readPassword("New password: ") }
        try await put("user", user.name, [("password", .string(user.password))], client)
        Console.print("User \(user.name) created")
    }

    private static let getUser = named("user", "get", "Print a user's roles") { name, client, _ in
        let user = try await client.resource("GET", "auth", "users", name)
        // etcdctl prints an empty name for each role before the real ones.
        let names = user["roles"].items.map { $0["role"].text }
        Console.print(
            "User: \(user["user"].text)\nRoles: \((names.map { _ in "" } + names).joined(separator: " "))"
        )
    }

    private static let changePassword = named("user", "passwd", "Change a user's password") {
        name,
        client,
        _ in
        // A PUT would make a user of a name that is mistyped.
        try await client.resource("GET", "auth", "users", name)
        try await put(
            "user",
            name,
            [("password", .string(Console.readPassword("New password: ")))],
            client
        )
        Console.print("Password updated")
    }

    private static let addRole = named("role", "add", "Add a role") { name, client, _ in
        guard (try? await client.resource("GET", "auth", "roles", name)) == nil else {
            throw Failure(bare: "Role \(name) already exists")
        }
        try await put("role", name, [("permissions", rights(read: [], write: []))], client)
        Console.print("Role \(name) created")
    }

    private static let getRole = named("role", "get", "Print a role's permissions") {
        name,
        client,
        _ in
        let role = try await client.resource("GET", "auth", "roles", name)
        Console.print("Role: \(role["role"].text)")
        for kind in ["Read", "Write"] {
            let paths = role["permissions"]["kv"][kind.lowercased()].texts
            Console.print("KV \(kind):" + paths.map { "\n\t" + $0 }.joined())
        }
    }

    private static func changeRoles(_ deed: String) -> Command {
        let summary = deed == "grant" ? "Grant roles to a user" : "Revoke roles from a user"
        return self.named("user", deed, summary, " --roles readers", [self.roles]) {
            name,
            client,
            invocation in
            let names = invocation.list(roles)
            guard !names.isEmpty else {
                throw Failure(bare: "No roles specified; please use `--roles`")
            }
            try await put("user", name, [(deed, .strings(names))], client)
            Console.print("User \(name) updated")
        }
    }

    private static func changePaths(_ deed: String) -> Command {
        let summary =
            deed == "grant" ? "Grant a role access to a path" : "Revoke a role's access to a path"
        let options = [self.path, self.read, self.write, self.both]
        return self.named("role", deed, summary, " --path '/config/*' --read", options) {
            name,
            client,
            invocation in
            let given = invocation.text(path)
            guard !given.isEmpty else {
                throw Failure(bare: "No path specified; please use `--path`")
            }
            let names = V2Client.canonical(Array(given.utf8)).map { Array($0).text }
            let clean =
                "/" + names.joined(separator: "/")
                + (given.hasSuffix("/") && !names.isEmpty ? "/" : "")
            guard clean == given else {
                throw Failure(bare: "Not canonical path; please use `--path=\(clean)`")
            }
            guard [read, write, both].count(where: invocation.isOn) == 1 else {
                throw Failure(bare: "Please specify exactly one of --read, --write or --readwrite")
            }
            try await client.resource("GET", "auth", "roles", name)
            let change = rights(
                read: invocation.isOn(write) ? [] : [given],
                write: invocation.isOn(read) ? [] : [given]
            )
            try await put("role", name, [(deed, change)], client)
            Console.print("Role \(name) updated")
        }
    }

    private static func list(_ kind: String) -> Command {
        Command(name: "list", summary: "List the \(kind)s", example: "--api-version 2 \(kind) list")
        {
            try $0.expect(0, bare: "No arguments accepted")
            for one in try await V2Client($0).resource("GET", "auth", kind + "s")[kind + "s"].items
            {
                Console.print(one[kind].text)
            }
        }
    }

    private static func remove(_ kind: String) -> Command {
        self.named(kind, "remove", "Remove a \(kind)") { name, client, _ in
            try await client.resource("DELETE", "auth", kind + "s", name)
            Console.print("\(kind == "user" ? "User" : "Role") \(name) removed")
        }
    }

    private static func logins(_ name: String, _ method: String) -> Command {
        let isOn = method == "PUT"
        let summary =
            isOn
            ? "Enable authentication; anonymous requests use the guest role"
            : "Disable authentication"
        return Command(name: name, summary: summary, example: "--api-version 2 auth \(name)") {
            try $0.expect(0, bare: "No arguments accepted")
            try await V2Client($0).resource(method, "auth", "enable")
            Console.print("Authentication \(isOn ? "Enabled" : "Disabled")")
        }
    }

    private static func group(_ name: String, _ summary: String, _ commands: [Command]) -> Command {
        Command(name: name, summary: summary, example: commands[0].example, commands: commands)
    }

    /// A command about one user or one role; `rest` ends its example.
    private static func named(
        _ kind: String,
        _ name: String,
        _ summary: String,
        _ rest: String = "",
        _ options: [Option] = [],
        _ body: @escaping @Sendable (_ name: String, V2Client, Invocation) async throws -> Void
    ) -> Command {
        let example =
            "--api-version 2 \(kind) \(name) \(kind == "user" ? "alice" : "readers")\(rest)"
        return Command(
            name: name,
            operands: "NAME",
            summary: summary,
            example: example,
            options: options
        ) {
            let complaint =
                kind == "user" ? "Please provide a username" : "Please provide a role name"
            try await body($0.expect(1, bare: complaint)[0], V2Client($0), $0)
        }
    }

    private static func put(
        _ kind: String,
        _ name: String,
        _ members: [(String, JSONText)],
        _ client: V2Client
    ) async throws {
        try await client.resource(
            "PUT",
            "auth",
            kind + "s",
            name,
            json: .object([(kind, .string(name))] + members)
        )
    }

    private static func rights(read: [String], write: [String]) -> JSONText {
        func paths(_ all: [String]) -> JSONText { all.isEmpty ? .null : .strings(all) }
        return .object([("kv", .object([("read", paths(read)), ("write", paths(write))]))])
    }
}
