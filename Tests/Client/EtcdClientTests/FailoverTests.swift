import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOCore
import NIOPosix
import Synchronization
import Testing

/// An application's client with two endpoints, of which the first has failed.
@Suite(.timeLimit(.minutes(2))) struct FailoverTests {
    enum Fault: CaseIterable {
        /// It refuses every call, as a member does that has noticed that it is cut off.
        case noLeader
        /// It accepts every call and answers none.
        case silent
    }

    @Test(arguments: Fault.allCases)
    func `renewals move to the other member`(fault: Fault) async throws {
        try await Self.withClient(fault) { (client, _) async throws in
            #expect(try await client.leaseKeepAlive(LeaseKeepAliveRequest(id: 1)).ttl == 60)
        }
        try await Self.withClient(fault) { (client, _) async throws in
            #expect(try await client.leaseKeepAliveStream().renew(1).ttl == 60)
        }
        try await Self.withClient(fault) { (client, _) async throws in
            let (renewals, renewed) = AsyncStream.makeStream(of: Int64.self)
            let keeper = Task {
                defer { renewed.finish() }
                try await client.keepAlive(1) { renewed.yield($0.ttl) }
            }
            defer { keeper.cancel() }
            #expect(await renewals.first { _ in true } == 60)
        }
    }

    @Test(arguments: Fault.allCases)
    func `a read moves although one attempt may take all of its time`(fault: Fault) async throws {
        try await Self.withClient(fault, attemptTimeout: .seconds(60), endpoints: 60) {
            (client, _) async throws in
            #expect(try await client.range(RangeRequest(key: [1])).count == 7)
        }
    }

    @Test(arguments: Fault.allCases)
    func `a transaction that only reads moves`(fault: Fault) async throws {
        try await Self.withClient(fault) { (client, _) async throws in
            #expect(try await client.transaction(if: [.exists("k")], then: [.get("k")]).succeeded)
        }
    }

    @Test(arguments: Fault.allCases)
    func `a login does not wait for the one at the failed member`(fault: Fault) async throws {
        try await Self.withClient(fault, attemptTimeout: .seconds(60), endpoints: 60, logsIn: true)
        {
            (client, _) async throws in
            #expect(try await client.range(RangeRequest(key: [1])).count == 7)
        }
    }

    @Test(arguments: Fault.allCases)
    func `the lease of a scope is granted at the other member`(fault: Fault) async throws {
        try await Self.withClient(fault) { (client, _) async throws in
            #expect(try await client.withLease { $0.id } == 9)
        }
    }

    @Test func `a renewal times out between a silent member and a closed port`() async throws {
        try await withServer([Self.silent(RPC.leaseKeepAlive)]) { silent in
            var closed = silent
            try await withServer([]) { closed = $0 }
            let client = Self.client([silent, closed])
            let stream = try await client.leaseKeepAliveStream()
            await #expect(throws: EtcdClientError.self) {
                try await stream.renew(1, timeout: .seconds(1))
            }
            await client.shutdown()
        }
    }

    @Test func `two attempts of a renewal at one member have a call each`() async throws {
        let refusing = GRPCMethod.streamTask(RPC.leaseKeepAlive) { _, _ in throw Self.noLeader }
        let count = Atomic(0)
        let secondOnly = GRPCMethod.streamTask(RPC.leaseKeepAlive) { _, responses in
            if count.add(1, ordering: .relaxed).newValue > 1 {
                try await responses.send(
                    ByteBuffer(bytes: LeaseKeepAliveResponse(ttl: 60).encode())
                )
            }
            try await Task.sleep(for: .seconds(120))
        }
        try await withServer([refusing]) { first in
            try await withServer([secondOnly]) { second in
                let client = Self.client([first, second])
                let renewal = try await client.leaseKeepAlive(LeaseKeepAliveRequest(id: 1))
                #expect(renewal.ttl == 60)
                await client.shutdown()
            }
        }
    }

    @Test func `concurrent calls all leave the silent member`() async throws {
        try await Self.withClient(.silent) { (client, _) async throws in
            async let first = client.transaction(if: [.exists("k")], then: [.get("k")])
            async let second = client.transaction(if: [.exists("k")], then: [.get("k")])
            _ = try await (first, second)
            _ = try await client.put(PutRequest(key: [1]))
        }
    }

    @Test func `a hedge without an answer does not move the next write`() async throws {
        let (hedges, hedged) = AsyncStream.makeStream(of: Void.self)
        let slow = GRPCMethod.streamTask(RPC.txn) { _, responses in
            for await _ in hedges { break }
            try await responses.send(ByteBuffer())
        }
        let silent = GRPCMethod.streamTask(RPC.txn) { _, _ in
            hedged.yield()
            try await Task.sleep(for: .seconds(120))
        }
        let put = GRPCMethod.unary(RPC.put) { (_, _) throws(GRPCError) in ByteBuffer() }
        try await withServer([slow, put]) { first in
            try await withServer([silent, Self.silent(RPC.put)]) { second in
                let client = Self.client([first, second])
                _ = try await client.transaction(if: [.exists("k")], then: [.get("k")])
                _ = try await client.put(PutRequest(key: [1]))
                await client.shutdown()
            }
        }
    }

    @Test func `the refusal of a hedge is the answer`() async throws {
        let refusing = GRPCMethod.streamTask(RPC.txn) { _, _ in
            throw GRPCError(
                code: .outOfRange,
                message: EtcdError.compacted.message,
                origin: .server
            )
        }
        try await withServer([Self.silent(RPC.txn)]) { first in
            try await withServer([refusing]) { second in
                let client = Self.client([first, second])
                let error = await #expect(throws: EtcdClientError.self) {
                    try await client.transaction(if: [.exists("k")], then: [.get("k")])
                }
                #expect(error?.isCompacted == true)
                await client.shutdown()
            }
        }
    }

    @Test func `a write that the silent member got is not sent to the other`() async throws {
        try await Self.withClient(.silent) { client, healthy in
            // Opens the connection, so that the write leaves at once.
            _ = try await client.leaseKeepAliveStream()
            let error = await #expect(throws: EtcdClientError.self) {
                try await client.put(PutRequest(key: [1]), timeout: .seconds(1))
            }
            #expect(error?.mayHaveHappened == true && healthy.requests.isEmpty)
            _ = try await client.put(PutRequest(key: [1]))
            #expect(healthy.requests == [RPC.put])
        }
    }

    @Test func `a stream that is refused before its first response moves`() async throws {
        try await Self.withClient(.noLeader) { (client, _) async throws in
            var pieces = try await client.rangeStream(RangeRequest(key: [1])).makeAsyncIterator()
            #expect(try await pieces.next() != nil)
        }
    }

    @Test func `an election is followed at the other member, and no leader is reported twice`()
        async throws
    {
        let first = GRPCMethod.streamTask(RPC.observe) { _, responses in
            try await responses.send(Self.leader(1))
            throw Self.noLeader
        }
        try await withServer([first]) { failing in
            try await withServer(Self.healthy(CallLog())) { healthy in
                let client = Self.client([failing, healthy])
                var seen: [Int64?] = []
                for try await leader in try await client.observe(LeaderRequest(name: [1])).prefix(2)
                {
                    seen.append(leader.kv?.modRevision)
                }
                #expect(seen == [1, 2])
                await client.shutdown()
            }
        }
    }

    @Test func `an unhealthy cluster is reported and not retried`() async throws {
        let count = Atomic(0)
        let add = GRPCMethod.unary(RPC.memberAdd) { (_, _) throws(GRPCError) in
            guard count.add(1, ordering: .relaxed).newValue == 1 else { return ByteBuffer() }
            throw GRPCError(
                code: .unavailable,
                message: EtcdError.unhealthy.message,
                origin: .server
            )
        }
        try await withServer([add]) { server in
            let client = Self.client([server])
            await expectRefusal(.unhealthy) { try await client.memberAdd(MemberAddRequest()) }
            await client.shutdown()
        }
    }

    @Test(arguments: [nil, "fixed"])
    func `an old auth revision is retried unless the client has a fixed token`(
        token: String?
    ) async throws {
        let message = "etcdserver: revision of auth store is old"
        try await withScriptedServer(failures: 2, .invalidArgument, message) { server in
            var options = EtcdClientOptions.application(RetryPolicy(seed: 1))
            options.token = token
            let client = server.client(options)
            let answer = try? await client.put(PutRequest(key: [1]))
            #expect((answer != nil) == (token == nil))
            #expect(server.requests.count == (token == nil ? 3 : 1))
            await client.shutdown()
        }
    }

    private static let noLeader = GRPCError(
        code: .unavailable,
        message: EtcdError.noLeader.message,
        origin: .server
    )

    private static func silent(_ path: String) -> GRPCMethod {
        .streamTask(path) { _, _ in try await Task.sleep(for: .seconds(120)) }
    }

    private static func leader(_ revision: Int64) -> ByteBuffer {
        ByteBuffer(bytes: LeaderResponse(kv: KeyValue(key: [1], modRevision: revision)).encode())
    }

    private static func healthy(_ log: CallLog) -> [GRPCMethod] {
        let answers = [
            (RPC.put, []), (RPC.leaseRevoke, []), (RPC.range, RangeResponse(count: 7).encode()),
            (RPC.txn, TxnResponse(succeeded: true).encode()),
            (RPC.authenticate, AuthenticateResponse(token: "t").encode()),
            (RPC.leaseGrant, LeaseGrantResponse(id: 9, ttl: 60).encode()),
        ]
        return answers.map { path, answer in
            GRPCMethod.unary(path) { (_, context) throws(GRPCError) in
                log.calls.withLock { $0.append((path, context)) }
                return ByteBuffer(bytes: answer)
            }
        } + [
            .streamTask(RPC.leaseKeepAlive) { requests, responses in
                let renewal = ByteBuffer(bytes: LeaseKeepAliveResponse(id: 1, ttl: 60).encode())
                while try await requests.next() != nil { try await responses.send(renewal) }
            },
            .streamTask(RPC.rangeStream) { _, responses in try await responses.send(ByteBuffer()) },
            .streamTask(RPC.observe) { _, responses in
                for revision: Int64 in [1, 2] { try await responses.send(Self.leader(revision)) }
            },
        ]
    }

    private static func client(
        _ servers: [ScriptedServer],
        attemptTimeout: Duration = .milliseconds(200),
        logsIn: Bool = false
    ) -> EtcdClient {
        var options = EtcdClientOptions.application(
            RetryPolicy(attemptsMax: .max, attemptTimeout: attemptTimeout, seed: 1)
        )
        (options.timeout, options.connectTimeout, options.requireLeader) = (
            .seconds(30), .seconds(30), true
        )
        options.credentials = logsIn ? EtcdCredentials(name: "u", password: "p") : nil
        return EtcdClient(
            endpoints: servers.map { Endpoint(host: "127.0.0.1", port: $0.port) },
            group: MultiThreadedEventLoopGroup.singleton,
            options: options
        )
    }

    /// With many `endpoints`, all but the first the healthy member, each has a short share of the timeout.
    private static func withClient(
        _ fault: Fault,
        attemptTimeout: Duration = .milliseconds(200),
        endpoints: Int = 2,
        logsIn: Bool = false,
        _ body: (EtcdClient, _ healthy: ScriptedServer) async throws -> Void
    ) async throws {
        let paths = [
            RPC.put, RPC.range, RPC.txn, RPC.authenticate, RPC.leaseGrant, RPC.leaseRevoke,
            RPC.leaseKeepAlive, RPC.rangeStream,
        ]
        let failed = paths.map { path in
            GRPCMethod.streamTask(path) { _, _ in
                if fault == .silent { try await Task.sleep(for: .seconds(120)) }
                throw Self.noLeader
            }
        }
        let log = CallLog()
        try await withServer(failed) { first in
            try await withServer(Self.healthy(log), log) { second in
                let servers = [first] + repeatElement(second, count: endpoints - 1)
                let client = Self.client(servers, attemptTimeout: attemptTimeout, logsIn: logsIn)
                try await body(client, second)
                await client.shutdown()
            }
        }
    }
}
