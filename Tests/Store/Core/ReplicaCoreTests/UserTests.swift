import Basics
import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Testing

/// Users and roles as entries of the log leave them, whichever member proposed those.
@Suite struct UserTests {
    private typealias Request = InternalRaftRequest.Request

    /// What makes `root` a user that may do everything.
    private static let root: [Request] = [
        .authUserAdd(AuthUserAddRequest(name: "root", hashedPassword: "JDJhJDEw")),
        .authUserGrantRole(AuthUserGrantRoleRequest(user: "root", role: "root")),
    ]

    /// Has a follower that is an etcd pass requests on to the leader.
    private func propose(
        _ simulation: Simulation,
        _ requests: [Request],
        by user: String = ""
    ) throws {
        let leader = try simulation.waitForLeader()
        let entries = requests.enumerated().map { place, request in
            var logged = InternalRaftRequest(id: 1 << 60 + UInt64(place), request)
            logged.header = RequestHeader(username: user, authRevision: user.isEmpty ? 0 : 99)
            return Entry(data: logged.encode())
        }
        simulation[leader].core?.receive(
            Message(type: .prop, to: leader, from: leader % 3 + 1, entries: entries)
        )
        let last = (simulation[leader].core?.lastIndex ?? 0) + UInt64(entries.count)
        _ = try simulation.run(400) {
            simulation.members.allSatisfy { ($0.core?.appliedIndex ?? 0) >= last }
        }
    }

    @Test func `users and roles are kept in etcd's rows while permissions are not in force`() throws
    {
        let simulation = try Simulation(3, seed: 41)
        let permission = Permission(permType: .readWrite, key: [1], rangeEnd: [9])
        try self.propose(
            simulation,
            Self.root + [
                .authRoleAdd(AuthRoleAddRequest(name: "r")),
                .authRoleAdd(AuthRoleAddRequest(name: "r")),
                .authRoleGrantPermission(
                    AuthRoleGrantPermissionRequest(name: "r", perm: permission)
                ),
                .authUserAdd(AuthUserAddRequest(name: "u", options: .init(noPassword: true))),
                .authUserGrantRole(AuthUserGrantRoleRequest(user: "u", role: "r")),
                .authUserGrantRole(AuthUserGrantRoleRequest(user: "u", role: "unknown")),
            ]
        )
        #expect(try simulation.waitForAgreement())
        for core in simulation.members.compactMap(\.core) {
            let rows = core.keyspace.store
            let root = User(
                name: Array("root".utf8),
                password: Array("$2a$10".utf8),
                roles: ["root"],
                options: UserAddOptions()
            )
            #expect(rows.value(.authUsers, "root") == root.encode())
            let user = User(name: [117], roles: ["r"], options: .init(noPassword: true))
            #expect(rows.value(.authUsers, "u") == user.encode())
            let role = Role(name: [114], keyPermission: [permission])
            #expect(rows.value(.authRoles, "r") == role.encode())
            #expect(rows.value(.auth, "authRevision") == [0, 0, 0, 0, 0, 0, 0, 7])
        }
        let put = try simulation.call(1, .put(PutRequest(key: [1])))
        guard case .message = put else {
            Issue.record("\(put)")
            return
        }
    }

    @Test func `what members of etcd's refuse is not done here either`() throws {
        let simulation = try Simulation(3, seed: 44)
        let other = AuthUserAddRequest(name: "u", options: .init(noPassword: true))
        try self.propose(
            simulation,
            Self.root + [.authUserAdd(other), .authEnable(AuthEnableRequest())]
        )
        try self.propose(simulation, [.put(PutRequest(key: [1]))])
        try self.propose(simulation, [.put(PutRequest(key: [2]))], by: "nobody")
        try self.propose(simulation, [.put(PutRequest(key: [3]))], by: "root")
        let cores = simulation.members.compactMap(\.core)
        for core in cores {
            #expect(core.value([1]) == nil && core.value([2]) == nil && core.value([3]) != nil)
        }
        let permission = Permission(permType: .write, key: [5])
        let grant: [Request] = [
            .authRoleAdd(.init(name: "r")), .authUserGrantRole(.init(user: "u", role: "r")),
            .authRoleGrantPermission(.init(name: "r", perm: permission)),
        ]
        let puts: [Request] = [.put(PutRequest(key: [4])), .put(PutRequest(key: [5]))]
        try self.propose(simulation, grant + puts, by: "u")
        #expect(cores.allSatisfy { $0.value([5]) == nil })
        try self.propose(simulation, grant, by: "root")
        try self.propose(simulation, puts, by: "u")
        #expect(cores.allSatisfy { $0.value([4]) == nil && $0.value([5]) != nil })
    }

    @Test func `a write that nobody may do makes no entry, also after a restart`() throws {
        let simulation = try Simulation(3, seed: 42)
        try self.propose(simulation, Self.root + [.authEnable(AuthEnableRequest())])
        let follower = try simulation.waitForLeader() % 3 + 1
        simulation.crash(follower)
        try simulation.start(follower)
        _ = try simulation.call(follower, .readBarrier)
        _ = try simulation.waitForQuiet()
        let last = simulation[follower].core?.lastIndex
        #expect(try simulation.call(follower, .put(PutRequest(key: [1]))) == .failed(.userEmpty))
        #expect(simulation[follower].core?.lastIndex == last)
    }
}

extension MemoryBackend {
    fileprivate func value(_ bucket: Bucket, _ key: String) -> [UInt8]? {
        var found: [UInt8]?
        _ = self.read(bucket, Array(key.utf8).span) { value in
            found = value.indices.map { value[$0] }
        }
        return found
    }
}
