import EtcdAPI
import EtcdClient
import TestSupport
import Testing

extension EverydayTests {
    /// The refusal of a call; nil when it is answered.
    private static func refusal(_ call: () async throws -> some Sendable) async throws -> EtcdError?
    {
        do { _ = try await call() } catch let error as EtcdClientError {
            guard let refusal = error.etcdError else { throw error }
            return refusal
        }
        return nil
    }

    @Test(arguments: ClusterShape.allCases)
    func `users are added once, listed, given passwords and deleted`(
        shape: ClusterShape
    ) async throws {
        let ours = try await shape.emptied()
        let last = try #require(shape.members.last)
        // Beside etcd 3.4 passwords are set through it.
        let asked = try await last.status().version.hasPrefix("3.4.") ? last : ours
        let names = { try await ours.asking { try await $0.userList().users } }
        let users = [
            AuthUserAddRequest(name: "ann", password: "oar"), AuthUserAddRequest(name: "ben"),
            AuthUserAddRequest(name: "cyd", options: UserAddOptions(noPassword: true)),
        ]
        #expect(try await names() == [])
        try await asked.asking { client in
            let nameless = AuthUserAddRequest(password: "oar")
            #expect(try await Self.refusal { try await client.userAdd(nameless) } == .userEmpty)
            for user in users {
                _ = try await client.userAdd(user)
                #expect(
                    try await Self.refusal { try await client.userAdd(user) } == .userAlreadyExist
                )
            }
            #expect(try await names() == users.map(\.name))
            for (name, expected) in [("ann", nil), ("dee", EtcdError.userNotFound)] {
                let change = AuthUserChangePasswordRequest(name: name, password: "sail")
                #expect(
                    try await Self.refusal { try await client.userChangePassword(change) }
                        == expected
                )
            }
            for user in users { _ = try await client.userDelete(.init(name: user.name)) }
            #expect(
                try await Self.refusal { try await client.userDelete(.init(name: "ann")) }
                    == .userNotFound
            )
        }
        #expect(try await names() == [])
    }

    @Test(arguments: ClusterShape.allCases)
    func `roles are added once, granted and revoked permissions, and deleted`(
        shape: ClusterShape
    ) async throws {
        try await shape.emptied().asking { client in
            #expect(try await Self.refusal { try await client.roleAdd(.init()) } == .roleEmpty)
            let granted = [
                Permission(permType: .read, key: [1]), Permission(permType: .write, key: [1]),
                Permission(permType: .readWrite, key: [1], rangeEnd: [2]),
            ]
            for name in ["crew", "root"] {
                _ = try await client.roleAdd(.init(name: name))
                #expect(
                    try await Self.refusal { try await client.roleAdd(.init(name: name)) }
                        == .roleAlreadyExist
                )
                for one in granted {
                    _ = try await client.roleGrantPermission(.init(name: name, perm: one))
                }
            }
            let never = AuthRoleRevokePermissionRequest(role: "crew", key: [2])
            #expect(
                try await Self.refusal { try await client.roleRevokePermission(never) }
                    == .permissionNotGranted
            )
            _ = try await client.roleRevokePermission(.init(role: "crew", key: [1], rangeEnd: [2]))
            #expect(try await client.roleGet(.init(role: "crew")).perm == [granted[1]])
            // Whatever was granted to it, root may do everything.
            let everything = Permission(permType: .readWrite, rangeEnd: [0])
            #expect(try await client.roleGet(.init(role: "root")).perm == [everything])
            for name in ["crew", "root"] { _ = try await client.roleDelete(.init(role: name)) }
            #expect(try await client.roleList().roles == [])
        }
    }
}
