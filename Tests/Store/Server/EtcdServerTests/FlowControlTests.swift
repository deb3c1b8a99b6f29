import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOCore
import NIOPosix
import Platform
import TestSupport
import Testing

/// Large output, for clients that read it and for clients that do not.
@Suite(.serialized) struct FlowControlTests {
    private static let megabyte = [UInt8](repeating: 7, count: 1_000_000)
    private static let all = RangeRequest(key: [0], rangeEnd: [0])

    private static func connect(_ member: EtcdMember) async throws -> GRPCConnection {
        try await GRPCConnection.connect(
            host: "127.0.0.1",
            port: member.clientPort,
            group: MultiThreadedEventLoopGroup.singleton
        )
    }

    private static func call(
        _ connection: GRPCConnection,
        _ path: String,
        _ request: some WireMessage
    ) async throws {
        let bytes = ByteBuffer(bytes: request.encode())
        _ = try await connection.unary(path, bytes, deadline: .now() + .seconds(60))
    }

    private static func fill(_ connection: GRPCConnection, megabytes: UInt8) async throws {
        for key in 1...megabytes {
            try await Self.call(connection, RPC.put, PutRequest(key: [key], value: Self.megabyte))
        }
    }

    private static func next<Message: WireMessage>(
        _ stream: GRPCClientStream
    ) async throws -> Message {
        let bytes = try #require(try await stream.next())
        return try Message(decoding: bytes.readableBytesUInt8Span)
    }

    /// A stream with watchers that are created.
    private static func watch(
        _ connection: GRPCConnection,
        _ requests: [WatchCreateRequest]
    ) async throws -> GRPCClientStream {
        let stream = try await connection.openStream(RPC.watch, deadline: .now() + .seconds(120))
        for create in requests {
            let request = WatchRequest(requestUnion: .createRequest(create))
            try await stream.send(ByteBuffer(bytes: request.encode()))
            try #require((try await Self.next(stream) as WatchResponse).created)
        }
        return stream
    }

    private static func peakBytes(_ member: EtcdMember) throws -> Int {
        let status = try Files.readText("/proc/\(try #require(member.pid))/status")
        let line = try #require(status.split(separator: "\n").first { $0.hasPrefix("VmHWM") })
        return 1024 * (try #require(Int(line.filter(\.isNumber))))
    }

    private static func metric(_ name: String, _ member: EtcdMember) -> Double {
        let lines = askHTTP(member.clientPort, "GET /metrics").split(separator: "\n")
        return lines.first { $0.hasPrefix("\(name) ") }.flatMap {
            Double($0.dropFirst(name.count + 1))
        }
            ?? 0
    }

    /// Posts to the gateway, and returns what a shell command makes of the response's body.
    private static func post(
        _ member: EtcdMember,
        _ path: String,
        _ body: String,
        into filter: String = "cat"
    ) async throws -> String {
        let command = #"curl -sN "$0" -d "$1" | \#(filter)"#
        let url = "\(member.clientURL)/v3/\(path)"
        return try await BuiltTool.run("/bin/sh", ["-c", command, url, body]).output
    }

    /// Checks that a text is exactly the JSON of a message.
    private static func expect(
        _ text: ArraySlice<UInt8>,
        isJSONOf message: some WireMessage,
        _ path: String
    ) throws {
        let schema = try #require(GatewayRoute.all.first { $0.shape.path == path }).response
        var writer = JSONWriter()
        let bytes = message.encode()
        try schema.write(bytes.span, to: &writer)
        let isEqual = Array(text) == writer.bytes
        #expect(isEqual, "\(String(decoding: text.prefix(300), as: UTF8.self))")
    }

    @Test func `all watchers of one stream get a large event, which is held once`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        let request = WatchCreateRequest(key: [1])
        let stream = try await Self.watch(connection, Array(repeating: request, count: 100))
        let other = try await Self.watch(connection, [WatchCreateRequest(key: [2])])
        let before = try Self.peakBytes(member)
        try await Self.fill(connection, megabytes: 1)
        // The first stream is not read yet, which must not hold up the second.
        for value in UInt8(1)...3 {
            try await Self.call(connection, RPC.put, PutRequest(key: [2], value: [value]))
            #expect(
                (try await Self.next(other) as WatchResponse).events.first?.kv?.value == [value]
            )
        }
        for id in Int64(0)..<100 {
            let response: WatchResponse = try await Self.next(stream)
            #expect(response.watchID == id && response.events.map(\.kv?.value.count) == [1_000_000])
        }
        #expect(try Self.peakBytes(member) - before < 50 << 20)
        await connection.close()
    }

    @Test func `a large revision reaches watchers with and without fragments`() async throws {
        let fixture = try await ternd()
        let connection = try await Self.connect(fixture.members[0])
        try await Self.fill(connection, megabytes: 20)
        let whole = WatchCreateRequest(key: [0], rangeEnd: [0], prevKV: true)
        var inFragments = whole
        inFragments.fragment = true
        let stream = try await Self.watch(connection, [whole, whole, whole, inFragments])
        try await Self.call(
            connection,
            RPC.deleteRange,
            DeleteRangeRequest(key: [0], rangeEnd: [0])
        )
        var keys = [[UInt8]](repeating: [], count: 4)
        while keys.contains(where: { $0.count < 20 }) {
            let response: WatchResponse = try await Self.next(stream)
            keys[Int(response.watchID)] += response.events.flatMap { $0.prevKV?.key ?? [] }
            #expect(response.fragment == (keys[Int(response.watchID)].count < 20))
            #expect(!response.fragment || response.watchID == 3)
        }
        #expect(keys.allSatisfy { $0 == Array(1...20) })
        await connection.close()
    }

    @Test(arguments: [RPC.range, RPC.txn])
    func `a long answer waits for its reader, holds up no call, and survives a compaction`(
        path: String
    ) async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        try await Self.fill(connection, megabytes: 20)
        let txn = TxnRequest(success: [RequestOp(request: .requestRange(Self.all))])
        let long = try await connection.openStream(path)
        try await long.send(ByteBuffer(bytes: path == RPC.txn ? txn.encode() : Self.all.encode()))
        await long.finish()
        let sent = { Self.metric("etcd_network_client_grpc_sent_bytes_total", member) }
        try #require(try await eventually { sent() > 0.9e6 })
        for key in UInt8(1)...20 {
            try await Self.call(connection, RPC.put, PutRequest(key: [key]))
        }
        try await Self.call(connection, RPC.compact, CompactionRequest(revision: 41))
        // The compaction buffers nothing for it.
        try await Task.sleep(for: .milliseconds(300))
        #expect(sent() < 5e6)
        let kvs: [KeyValue]
        if path == RPC.txn {
            let answer: TxnResponse = try await Self.next(long)
            guard case .responseRange(let range)? = answer.responses.first?.response else {
                throw FixtureError("the transaction's answer has no range")
            }
            kvs = range.kvs
        } else {
            kvs = (try await Self.next(long) as RangeResponse).kvs
        }
        #expect(
            kvs.flatMap(\.key) == Array(1...20) && kvs.allSatisfy { $0.value.count == 1_000_000 }
        )
        #expect(try await long.next() == nil)
        await connection.close()
    }

    /// Asks for all keys, and waits until the member has begun an answer that is not read.
    private static func stall(
        _ connection: GRPCConnection,
        _ member: EtcdMember
    ) async throws -> GRPCClientStream {
        let sent = { Self.metric("etcd_network_client_grpc_sent_bytes_total", member) }
        let before = sent()
        let long = try await connection.openStream(RPC.range, deadline: .now() + .seconds(120))
        try await long.send(ByteBuffer(bytes: Self.all.encode()))
        await long.finish()
        try #require(try await eventually { sent() > before + 0.9e6 })
        return long
    }

    /// The status with which a unary call ends, once its answer is read.
    private static func status(of stream: GRPCClientStream) async -> GRPCStatusCode? {
        do {
            while try await stream.next() != nil {}
            return .ok
        } catch {
            return (error as any Error as? GRPCError)?.code
        }
    }

    @Test func `a defragmentation ends a compaction's wait for clients, and frees the space`()
        async throws
    {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        let watch = try await Self.watch(connection, [WatchCreateRequest(key: [0], rangeEnd: [0])])
        try await Self.fill(connection, megabytes: 20)
        let long = try await Self.stall(connection, member)
        try await Self.call(
            connection,
            RPC.deleteRange,
            DeleteRangeRequest(key: [0], rangeEnd: [0])
        )
        try await Self.call(connection, RPC.compact, CompactionRequest(revision: 22))
        let began = ContinuousClock.now
        try await Self.call(connection, RPC.defragment, DefragmentRequest())
        // The clients count as stalled only after 10 s.
        #expect(began.duration(to: .now) < .seconds(8))
        #expect(Self.metric("etcd_mvcc_db_total_size_in_bytes", member) < 1e6)
        #expect(await Self.status(of: long) == .unavailable)
        while (try await Self.next(watch) as WatchResponse).compactRevision != 22 {}
        await connection.close()
    }

    @Test func `a defragmentation ends a compaction's pauses`() async throws {
        let fixture = try await ternd(flags: [
            "--compaction-batch-limit=1", "--compaction-sleep-interval=1h",
        ])
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        try await Self.fill(connection, megabytes: 5)
        let all = DeleteRangeRequest(key: [0], rangeEnd: [0])
        try await Self.call(connection, RPC.deleteRange, all)
        for revision: Int64 in [4, 7] {
            try await Self.call(connection, RPC.compact, CompactionRequest(revision: revision))
        }
        try await Self.call(connection, RPC.defragment, DefragmentRequest())
        #expect(Self.metric("etcd_mvcc_db_total_size_in_bytes", member) < 1e6)
        await connection.close()
    }

    @Test func `a stop does not wait for a large response whose connection is closed`() async throws
    {
        let fixture = try await ternd()
        let member = fixture.members[0]
        // The wait would take 1.5 s each time, and a busy machine only sometimes.
        let wasQuick = try await eventually {
            let connection = try await Self.connect(member)
            try await Self.fill(connection, megabytes: 1)
            let began = ContinuousClock.now
            try await Self.call(connection, RPC.range, Self.all)
            await connection.close()
            _ = member.terminate()
            if began.duration(to: .now) < .milliseconds(1_500) { return true }
            try await member.restart()
            return false
        }
        #expect(wasQuick)
    }

    @Test func `paused watchers count against the budget, and their shared event counts once`()
        async throws
    {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        var streams: [GRPCClientStream] = []
        let request = WatchCreateRequest(key: [1])
        for _ in 0..<10 {
            streams.append(try await Self.watch(connection, [request, request, request]))
        }
        // What the clients have read does not count.
        let earlier = PutRequest(key: [1], value: Array(Self.megabyte.prefix(10_000)))
        for _ in 0..<3 {
            try await Self.call(connection, RPC.put, earlier)
            for stream in streams {
                for _ in 0..<3 { _ = try await stream.next() }
            }
        }
        try await Self.fill(connection, megabytes: 1)
        let used = { Self.metric("tern_response_budget_used_bytes", member) }
        #expect((1e6..<1.1e6).contains(used()))
        for stream in streams {
            for _ in 0..<3 { _ = try await stream.next() }
        }
        #expect(try await eventually { used() == 0 })
        await connection.close()
    }

    @Test func `a long range that a graceful stop cuts off is unavailable`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        try await Self.fill(connection, megabytes: 10)
        let long = try await Self.stall(connection, member)
        _ = member.terminate()
        #expect(await Self.status(of: long) == .unavailable)
        await connection.close()
    }

    @Test func `a watcher gets the previous values of a large revision that is compacted at once`()
        async throws
    {
        let fixture = try await ternd()
        let connection = try await Self.connect(fixture.members[0])
        try await Self.fill(connection, megabytes: 30)
        let request = WatchCreateRequest(key: [0], rangeEnd: [0], prevKV: true)
        let stream = try await Self.watch(connection, [request])
        let all = DeleteRangeRequest(key: [0], rangeEnd: [0])
        try await Self.call(connection, RPC.deleteRange, all)
        try await Self.call(
            connection,
            RPC.compact,
            CompactionRequest(revision: 32, physical: true)
        )
        let response: WatchResponse = try await Self.next(stream)
        #expect(response.events.flatMap { $0.prevKV?.key ?? [] } == Array(1...30))
        await connection.close()
    }

    @Test func `a long range in JSON is the range in gRPC`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        try await Self.fill(connection, megabytes: 5)
        await connection.close()
        let expected = try await member.asking {
            try await $0.range(RangeRequest(key: [0], rangeEnd: [0], limit: 4))
        }
        let text = try await Self.post(
            member,
            "kv/range",
            #"{"key":"AA==","range_end":"AA==","limit":4}"#
        )
        try Self.expect(Array(text.utf8)[...], isJSONOf: expected, RPC.range)
    }

    @Test func `a long transaction in JSON is the transaction in gRPC`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        try await Self.fill(connection, megabytes: 3)
        await connection.close()
        let (all, none) = (Self.all, RangeRequest(key: [9]))
        let operations = { (ranges: [RangeRequest]) in
            ranges.map { RequestOp(request: .requestRange($0)) }
        }
        let nested = [TxnRequest(success: operations([all, none])), TxnRequest()].map {
            RequestOp(request: .requestTxn($0))
        }
        let txn = TxnRequest(success: operations([none, all]) + nested + operations([all]))
        let expected = try await member.asking { try await $0.txn(txn) }
        let route = try #require(GatewayRoute.all.first { $0.shape.path == RPC.txn })
        var body = JSONWriter()
        let request = txn.encode()
        try route.request.write(request.span, to: &body)
        let text = try await Self.post(
            member,
            "kv/txn",
            String(decoding: body.bytes, as: UTF8.self)
        )
        try Self.expect(Array(text.utf8)[...], isJSONOf: expected, RPC.txn)
    }

    @Test func `watchers in JSON get long and short events of one revision in one line`()
        async throws
    {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let puts = [10, 40_000, 2_000, 30_000, 30_000, 100_000, 10].enumerated().map { key, count in
            let put = PutRequest(key: [UInt8(key + 1)], value: Array(Self.megabyte[..<count]))
            return RequestOp(request: .requestPut(put))
        }
        _ = try await member.asking { try await $0.txn(TxnRequest(success: puts)) }
        let connection = try await Self.connect(member)
        let request = WatchCreateRequest(key: [0], rangeEnd: [0], startRevision: 2)
        var expected: WatchResponse = try await Self.next(Self.watch(connection, [request]))
        await connection.close()

        let create = #"{"create_request":{"key":"AA==","range_end":"AA==","start_revision":2}}"#
        let body = String(repeating: create, count: 3)
        let head = "POST /v3/watch HTTP/1.0\r\nContent-Length: \(body.count)\r\n\r\n"
        let newline = UInt8(ascii: "\n")
        let response = PlainExchange.ask(port: member.clientPort, Array((head + body).utf8)) {
            $0.count > 3 * 269_360 && $0.last == newline
        }
        let lines = try #require(response).split(separator: newline).filter { $0.count > 1_000 }
        #expect(lines.count == 3)
        for (id, line) in lines.enumerated() {
            expected.watchID = Int64(id)
            #expect(line.starts(with: #"{"result":"#.utf8) && line.last == UInt8(ascii: "}"))
            try Self.expect(line.dropFirst(10).dropLast(), isJSONOf: expected, RPC.watch)
        }
    }

    @Test func `watchers in JSON share a large event too`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let connection = try await Self.connect(member)
        try await Self.fill(connection, megabytes: 1)
        await connection.close()
        let before = try Self.peakBytes(member)
        let create = #"{"create_request":{"key":"AQ==","start_revision":2}}"#
        // The stream has no end, so curl needs more than is counted to notice that its reader is gone.
        let body = String(repeating: create, count: 61)
        let count = try await Self.post(member, "watch", body, into: "head -c 80000000 | wc -c")
        #expect(count == "80000000\n")
        #expect(try Self.peakBytes(member) - before < 40 << 20)
    }
}
