import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOCore
import Synchronization
import TestSupport
import Testing

@Suite("A client with credentials", .timeLimit(.minutes(5)))
struct LoginTests {
    @Test
    func `calls at the same time share one login, and so do those that are refused together`()
        async throws
    {
        try await withDoor { door, client in
            let client = client(.application(patience))
            for logins in 1...2 {
                try await withThrowingTaskGroup(of: Void.self) { group in
                    for _ in 0..<30 {
                        group.addTask { _ = try await client.put(PutRequest(key: [1])) }
                    }
                    try await group.waitForAll()
                }
                #expect(door.state.withLock { $0.logins } == logins)
                #expect(door.state.withLock { $0.admitted } == 30 * logins)
                door.state.withLock { $0.token = nil }
            }
        }
    }

    @Test(arguments: [EtcdError.invalidAuthToken, .authOldRevision, .userEmpty])
    func `in lab mode a refused call is not sent again, and the next logs in`(
        refusal: EtcdError
    ) async throws {
        try await withDoor { door, client in
            let client = client(.lab)
            _ = try await client.put(PutRequest(key: [1]))
            door.state.withLock { ($0.token, $0.refusal) = (nil, refusal) }
            await expectRefusal(refusal) { try await client.put(PutRequest(key: [1])) }
            #expect(door.state.withLock { [$0.logins, $0.calls] } == [1, 2])
            _ = try await client.put(PutRequest(key: [1]))
            #expect(door.state.withLock { [$0.logins, $0.calls] } == [2, 3])
        }
    }

    @Test(arguments: [EtcdError.authFailed, .timeout])
    func `a call whose login fails was not sent, and names no secret`(
        failure: EtcdError
    )
        async throws
    {
        try await withDoor { door, client in
            door.state.withLock { $0.loginFailure = failure }
            let client = client(.lab)
            let error = await #expect(throws: EtcdClientError.self) {
                try await client.put(PutRequest(key: [1]))
            }
            #expect(error?.etcdError == failure && error?.outcome == .definite)
            #expect(error?.operation == "KV.Put" && error?.isTransient == (failure == .timeout))
            #expect(door.state.withLock { $0.calls } == 0)
            var options = client.options
            options.token = "sesame.1"
            var shown = "\(String(reflecting: error)) \(options)"
            dump(options, to: &shown)
            dump(client, to: &shown)
            #expect(!shown.contains("sesame"), "\(shown)")
        }
    }

    /// Who shows a certificate and no token is refused as the certificate's user.
    @Test
    func `a denial brings a login only to a client that has no token`() async throws {
        try await withDoor { door, client in
            door.state.withLock {
                ($0.loginFailure, $0.refusal) = (.authNotEnabled, .permissionDenied)
            }
            let lab = client(.lab)
            await expectRefusal(.permissionDenied) { try await lab.put(PutRequest(key: [1])) }
            door.state.withLock { $0.loginFailure = nil }
            _ = try await lab.put(PutRequest(key: [1]))
            door.state.withLock { $0.token = nil }
            for _ in 0..<2 {
                await expectRefusal(.permissionDenied) { try await lab.put(PutRequest(key: [1])) }
            }
            #expect(door.state.withLock { $0.logins } == 2)
        }
    }

    @Test
    func `calls and streams go on at etcd when authentication begins and when tokens end`()
        async throws
    {
        let etcd = try await EtcdFixture.start(flags: ["--bcrypt-cost=4"])
        defer { etcd.stop() }
        let root = EtcdCredentials(name: "root", password: "sesame")
        let client = etcd.members[0].client {
            $0.mode = .application(patience)
            $0.credentials = root
        }
        _ = try await client.userAdd(AuthUserAddRequest(name: "root", password: root.password))
        _ = try await client.userGrantRole(AuthUserGrantRoleRequest(user: "root", role: "root"))
        _ = try await client.authEnable(AuthEnableRequest())
        _ = try await client.put(PutRequest(key: [1]))
        let lease = try await client.leaseGrant(LeaseGrantRequest(ttl: 600)).id

        // Setting a password ends the user's tokens.
        let change = AuthUserChangePasswordRequest(name: "root", password: root.password)
        _ = try await client.userChangePassword(change)
        let watch = try await client.watch(WatchCreateRequest(key: [1]))
        _ = try await client.userChangePassword(change)
        _ = try await client.put(PutRequest(key: [1], value: [2]))
        #expect(try await watch.next()?.events.first?.kv?.value == [2])
        _ = try await client.userChangePassword(change)
        #expect(try await client.leaseKeepAlive(LeaseKeepAliveRequest(id: lease)).ttl > 0)
        _ = try await client.userChangePassword(change)
        var pieces = 0
        for try await _ in try await client.snapshot() { pieces += 1 }
        #expect(pieces > 0)
        await client.shutdown()
    }

    @Test
    func `a login that outlasts its call serves a later one`() async throws {
        let etcd = try await EtcdFixture.start(flags: ["--bcrypt-cost=12"])
        defer { etcd.stop() }
        let admin = etcd.members[0].client { $0.timeout = .seconds(60) }
        _ = try await admin.userAdd(AuthUserAddRequest(name: "root", password: "sesame"))
        _ = try await admin.userGrantRole(AuthUserGrantRoleRequest(user: "root", role: "root"))
        _ = try await admin.authEnable(AuthEnableRequest())
        await admin.shutdown()

        let client = etcd.members[0].client {
            $0.mode = .lab
            $0.credentials = EtcdCredentials(name: "root", password: "sesame")
            $0.timeout = .milliseconds(80)
            $0.loginTimeout = .seconds(60)
        }
        #expect(
            try await eventually(within: .seconds(60)) {
                (try? await client.range(RangeRequest(key: [1]))) != nil
            }
        )
        await client.shutdown()
    }

    @Test
    func `a keep-alive that is refused, and a watch that is ended, go on with a login`()
        async throws
    {
        try await withDoor { door, client in
            door.state.withLock { $0.loginFailure = .authNotEnabled }
            let client = client(.application(patience))
            let watch = try await client.watch(WatchCreateRequest(key: [1]))
            door.state.withLock { $0.loginFailure = nil }
            #expect(try await watch.next()?.events.count == 1)
            door.state.withLock { $0.token = nil }
            #expect(try await client.leaseKeepAlive(LeaseKeepAliveRequest(id: 1)).ttl == 5)
            #expect(door.state.withLock { $0.logins } == 3)
        }
    }
}

private let patience = RetryPolicy(
    attemptTimeout: .seconds(60),
    backoffFirst: .milliseconds(1),
    seed: 1
)

/// A server that lets in the token of the last login alone.
private final class Door: Sendable {
    struct State {
        var token: String?
        var refusal = EtcdError.invalidAuthToken
        var loginFailure: EtcdError?
        var logins = 0
        var calls = 0
        var admitted = 0
    }

    let state = Mutex(State())

    var methods: [GRPCMethod] {
        [
            .unary(RPC.authenticate) { (_, _) throws(GRPCError) in
                let (token, failure) = self.state.withLock { state in
                    state.logins += 1
                    state.token = "token.\(state.logins)"
                    return (state.token ?? "", state.loginFailure)
                }
                if let failure { throw Self.status(failure) }
                return ByteBuffer(bytes: AuthenticateResponse(token: token).encode())
            },
            .unary(RPC.put) { (_, context) throws(GRPCError) in
                try self.admit(context)
                return ByteBuffer()
            },
            .streamTask(RPC.leaseKeepAlive) { requests, responses in
                _ = try await requests.next()
                try self.admit(requests.context)
                try await responses.send(ByteBuffer(bytes: LeaseKeepAliveResponse(ttl: 5).encode()))
            },
            .streamTask(RPC.watch) { requests, responses in
                _ = try await requests.next()
                let end = WatchResponse(
                    canceled: true,
                    cancelReason: EtcdError.permissionDenied.message
                )
                let event = WatchResponse(events: [Event(kv: KeyValue(key: [1], modRevision: 2))])
                let isKnown = requests.context.metadata.first("token") != nil
                for response in [WatchResponse(created: true), isKnown ? event : end] {
                    try await responses.send(ByteBuffer(bytes: response.encode()))
                }
                _ = try await requests.next()
            },
        ]
    }

    private func admit(_ context: GRPCCallContext) throws(GRPCError) {
        let refusal: EtcdError? = self.state.withLock { state in
            state.calls += 1
            guard let token = state.token, token == context.metadata.first("token") else {
                return state.refusal
            }
            state.admitted += 1
            return nil
        }
        if let refusal { throw Self.status(refusal) }
    }

    private static func status(_ error: EtcdError) -> GRPCError {
        GRPCError(
            code: GRPCStatusCode(rawValue: error.code.rawValue) ?? .unknown,
            message: error.message
        )
    }
}

private func withDoor(
    _ body: (Door, (EtcdClientOptions.Mode) -> EtcdClient) async throws -> Void
) async throws {
    let door = Door()
    try await withServer(door.methods) { server in
        try await body(door) { mode in
            var options = EtcdClientOptions(mode: mode, timeout: .seconds(60))
            options.credentials = EtcdCredentials(name: "sesame-name", password: "sesame")
            return server.client(options)
        }
    }
}
