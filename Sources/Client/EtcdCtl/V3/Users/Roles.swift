import Basics
import EtcdAPI
import EtcdClient
import StoreBasics

extension Command {
    static let role = Command(
        name: "role",
        summary: "Manage roles",
        example: "role grant-permission readers read config/ --prefix",
        commands: [Roles.add, Roles.delete, Roles.get, Roles.grant, Roles.list, Roles.revoke]
    )
}

enum Roles {
    /// In the order of their numbers on the wire.
    private static let kinds = ["READ", "WRITE", "READWRITE"]

    fileprivate static let add = Command(
        name: "add",
        operands: "ROLE",
        summary: "Add a role",
        example: "role add readers"
    ) {
        let name = try name($0)
        let (client, printer) = try await $0.connect()
        let response = try await client.roleAdd(AuthRoleAddRequest(name: name))
        let said = "Role \(name) created"
        try printer.show(
            Answer(response, .authRoleAddResponse, saying: said, header: response.header)
        )
    }

    fileprivate static let delete = Command(
        name: "delete",
        operands: "ROLE",
        summary: "Delete a role",
        example: "role delete readers"
    ) {
        let name = try name($0)
        let (client, printer) = try await $0.connect()
        let response = try await client.roleDelete(AuthRoleDeleteRequest(role: name))
        let said = "Role \(name) deleted"
        try printer.show(
            Answer(response, .authRoleDeleteResponse, saying: said, header: response.header)
        )
    }

    fileprivate static let get = Command(
        name: "get",
        operands: "ROLE",
        summary: "Print a role's permissions",
        example: "role get readers"
    ) {
        let name = try name($0)
        let (client, printer) = try await $0.connect()
        try printer.show(await answer(about: name, at: client))
    }

    fileprivate static let list = Command(
        name: "list",
        summary: "List the roles",
        example: "role list"
    ) {
        try $0.expect(0...0, "role list command requires no arguments")
        let (client, printer) = try await $0.connect()
        let response = try await client.roleList()
        let answer = Answer(response, .authRoleListResponse) {
            for role in response.roles { $0.add(role) }
        } fields: {
            $0.fields(response.header)
            $0.add("\"Roles\" :" + response.roles.map { " " + GoValue.quoted($0) }.joined())
        }
        try printer.show(answer)
    }

    fileprivate static let grant = Command(
        name: "grant-permission",
        operands: "ROLE read|write|readwrite KEY [RANGE_END]",
        summary: "Grant a role a permission on a key or range",
        example: "role grant-permission readers read config/ --prefix",
        options: [KeySpan.prefix, KeySpan.fromKey]
    ) { invocation in
        let words = try invocation.expect(
            3...Int.max,
            "role grant command requires role name, permission type, and key [endkey] as its argument"
        )
        guard let kind = kinds.firstIndex(of: words[1].uppercased()) else {
            throw Failure.usage("invalid permission type: \(words[1])")
        }
        let keys = try keys(invocation.operands.dropFirst(2), invocation)
        let permission = Permission(
            permType: .init(rawValue: Int32(kind)),
            key: keys.key,
            rangeEnd: keys.end
        )
        let (client, printer) = try await invocation.connect()
        let response = try await client.roleGrantPermission(
            AuthRoleGrantPermissionRequest(name: words[0], perm: permission)
        )
        let said = "Role \(words[0]) updated"
        try printer.show(
            Answer(
                response,
                .authRoleGrantPermissionResponse,
                saying: said,
                header: response.header
            )
        )
    }

    fileprivate static let revoke = Command(
        name: "revoke-permission",
        operands: "ROLE KEY [RANGE_END]",
        summary: "Revoke a role's permission on exactly this key or range",
        example: "role revoke-permission readers config/ --prefix",
        options: [KeySpan.prefix, KeySpan.fromKey]
    ) { invocation in
        let words = try invocation.expect(
            2...Int.max,
            "role revoke-permission command requires role name and key [endkey] as its argument"
        )
        let keys = try keys(invocation.operands.dropFirst(), invocation)
        let request = AuthRoleRevokePermissionRequest(
            role: words[0],
            key: keys.key,
            rangeEnd: keys.end
        )
        let (client, printer) = try await invocation.connect()
        let response = try await client.roleRevokePermission(request)
        let what =
            keys.end.isEmpty
            ? "key \(words[1])" : "range " + range(invocation.operands[1], keys.end).text
        let said = "Permission of \(what) is revoked from role \(words[0])"
        try printer.show(
            Answer(
                response,
                .authRoleRevokePermissionResponse,
                saying: said,
                header: response.header
            )
        )
    }

    static func answer(about role: String, at client: EtcdClient) async throws -> Answer {
        let response = try await client.roleGet(AuthRoleGetRequest(role: role))
        let everything = Permission(permType: .readWrite, key: [], rangeEnd: KeyRange.toTheLast)
        let permissions = role == "root" && response.perm.isEmpty ? [everything] : response.perm
        return Answer(response, .authRoleGetResponse) { lines in
            lines.add("Role \(role)")
            for (title, kind) in [
                ("KV Read:", Permission.PermissionType.read), ("KV Write:", .write),
            ] {
                lines.add(title)
                for one in permissions where one.permType == kind || one.permType == .readWrite {
                    var line = one.rangeEnd.isEmpty ? one.key : self.range(one.key, one.rangeEnd)
                    if !one.key.isEmpty, one.rangeEnd == KeyRange.end(ofPrefix: one.key) {
                        line += Array(" (prefix ".utf8) + one.key + [UInt8(ascii: ")")]
                    }
                    lines.add(bytes: [0x09] + line)
                }
            }
        } fields: { lines in
            lines.fields(response.header)
            for one in response.perm {
                let number = Int(one.permType.rawValue)
                lines.field(
                    "PermType",
                    " " + (self.kinds.indices.contains(number) ? self.kinds[number] : "\(number)")
                )
                lines.field("Key", quoting: one.key)
                lines.field("RangeEnd", quoting: one.rangeEnd)
            }
        }
    }

    private static func name(_ invocation: Invocation) throws(Failure) -> String {
        try invocation.one("\(invocation.name) command requires role name as its argument")
    }

    /// An empty key stands for the lowest there is.
    private static func keys(
        _ operands: ArraySlice<[UInt8]>,
        _ invocation: Invocation
    ) throws(Failure) -> KeySpan {
        var keys = try KeySpan(operands, invocation)
        if keys.key.isEmpty { (keys.key, keys.end) = ([0], []) }
        return keys
    }

    private static func range(_ key: [UInt8], _ end: [UInt8]) -> [UInt8] {
        let last =
            end == KeyRange.toTheLast ? Array("<open ended>".utf8) : end + [UInt8(ascii: ")")]
        return [UInt8(ascii: "[")] + key + Array(", ".utf8) + last
    }
}
