import Basics
import EtcdAPI
import EtcdAPISupport
import EtcdClient
import Foundation
import GRPCTransport
import NIOCore
import NIOPosix
import Platform
import Synchronization
import TestSupport

extension FuzzTarget {
    /// The methods of the API with the messages that they take.
    private static let calls = RPC.all.compactMap { shape in
        let method = shape.path.split(separator: "/").last ?? ""
        return everyMessage.first { "\($0)" == "\(method)Request" }.map { (shape.path, $0) }
    }

    /// Members that are started with numbers, spans and choices that nobody gives them.
    static let start = FuzzTarget(name: "start") {
        let ternd = try BuiltTool.path("ternd")
        // "  --name 'default'", a line for each flag.
        let flags = try await BuiltTool.run(ternd, ["--help"]).output.split(separator: "\n")
            .filter { $0.hasPrefix("  --") && $0.contains(/'([0-9].*|true|false)'/) }
            .compactMap { $0.split(separator: " ").first.map(String.init) }
        return { random in
            let directory = try TemporaryDirectory()
            let urls = try FreePorts.pick(2).map { "http://127.0.0.1:\($0)" }
            var arguments = ["--data-dir=\(directory.path)/data", "--name=n1"]
            arguments += ["--listen-client-urls=\(urls[0])", "--advertise-client-urls=\(urls[0])"]
            arguments += ["--listen-peer-urls=\(urls[1])", "--initial-cluster=n1=\(urls[1])"]
            arguments.append("--initial-advertise-peer-urls=\(urls[1])")
            for _ in 0..<(1 + random.below(3)) {
                arguments.append("\(random.pick(flags))=\(random.number())")
            }
            let result = try await BuiltTool.run(ternd, arguments, limit: .seconds(1))
            // It serves until the time is over, or says why it does not.
            if case .signaled(let number) = result.exit, number != SIGKILL {
                throw FixtureError("\(arguments.dropFirst(7)): \(result.errors.suffix(1_500))")
            }
        }
    }

    /// A running member: its client port and its peer port.
    static let member = FuzzTarget(name: "member") {
        let fixture = try await EtcdFixture.start(
            program: try BuiltTool.path("ternd"),
            timeout: .seconds(40)
        )
        let member = fixture.members[0]
        return { random in
            let isPeer = random.chance(0.3)
            let bytes =
                isPeer || random.chance(0.2)
                ? random.http(isPeer)
                : random.chance(0.25)
                    ? random.v2Requests()
                    : random.chance(0.4) ? try random.posts() : random.http2(Self.calls)
            let port = isPeer ? member.peerPort : member.clientPort
            // A client that ends its sending is taken to have left.
            let stays = random.chance(0.3)
            // Some of it leaves the member waiting for more.
            _ = PlainExchange.ask(
                port: port,
                bytes,
                endsSending: !stays,
                silenceMax: .milliseconds(stays ? 20 : 500)
            )
            try Self.requireResponse(from: fixture)
        }
    }

    /// The frames of a WebSocket to the gateway.
    static let webSocket = FuzzTarget(name: "websocket") {
        let fixture = try await EtcdFixture.start(
            program: try BuiltTool.path("ternd"),
            timeout: .seconds(40)
        )
        // The other calls may change the member so that it stops.
        let routes = GatewayRoute.all.filter { $0.paths[0].contains(/^.v3.(kv|watch|lease)/) }
        return { random in
            let route = random.pick(routes)
            let client = try WebSocketClient(port: fixture.members[0].clientPort, route.paths[0])
            guard client.head.hasPrefix("HTTP/1.1 101") else { throw FixtureError(client.head) }
            for _ in 0..<(1 + random.below(4)) { client.write(try random.frames(for: route)) }
            try client.finish()
            try Self.requireResponse(from: fixture)
        }
    }

    private static func requireResponse(from fixture: EtcdFixture) throws {
        let member = fixture.members[0]
        let version = Array("GET /version HTTP/1.0\r\n\r\n".utf8)
        let answer = PlainExchange.ask(port: member.clientPort, version) ?? []
        guard String(decoding: answer, as: UTF8.self).contains("etcdserver") else {
            let log = (try? String(contentsOfFile: member.logPath, encoding: .utf8)) ?? ""
            throw FixtureError("ternd stopped responding: \(log.suffix(1_500))")
        }
    }

    /// The client, told anything by a server.
    static let answers = FuzzTarget(name: "answers") {
        let next = Mutex<[UInt8]>([])
        let answer = { @Sendable in ByteBuffer(bytes: next.withLock { $0 }) }
        let methods = RPC.all.map { shape in
            shape.serverStreams || shape.clientStreams
                ? GRPCMethod.streamTask(shape.path) { requests, responses in
                    // Then it ends, so that nobody waits for more.
                    for _ in 0..<2 where try await requests.next() != nil {
                        for _ in 0..<3 { try await responses.send(answer()) }
                    }
                } : GRPCMethod.unary(shape.path) { _, _ in answer() }
        }
        let group = MultiThreadedEventLoopGroup.singleton
        let server = try await GRPCServer.bind(
            host: "127.0.0.1",
            port: 0,
            group: group,
            handlers: methods
        )
        let client = EtcdClient(
            endpoints: [Endpoint(host: "127.0.0.1", port: server.port)],
            group: group,
            options: EtcdClientOptions(mode: .lab, timeout: .seconds(2))
        )
        return { random in
            func set(_ message: some RandomMessage) {
                let bytes = random.damaged(message.encode())
                next.withLock { $0 = bytes }
            }
            switch random.below(4) {
            case 0:
                set(RangeResponse.random(using: &random, depth: 3))
                _ = try? await client.range(RangeRequest(key: [1]))
            case 1:
                set(TxnResponse.random(using: &random, depth: 5))
                _ = try? await client.txn(TxnRequest())
            case 2:
                set(LeaseKeepAliveResponse.random(using: &random, depth: 2))
                let stream = try? await client.leaseKeepAliveStream()
                _ = try? await stream?.renew(1)
                stream?.close()
            default:
                var response = WatchResponse.random(using: &random, depth: 3)
                response.created = random.chance(0.8)
                response.canceled = random.chance(0.1)
                set(response)
                guard let watch = try? await client.watch(WatchCreateRequest(key: [1])) else {
                    return
                }
                response.created = false
                set(response)
                try? await watch.requestProgress()
                _ = try? await watch.next()
                try? await watch.cancel()
            }
            withExtendedLifetime(server) {}
        }
    }
}

extension SeededRandom {
    /// An HTTP/1.1 conversation with the client port or the peer port.
    fileprivate mutating func http(_ isPeer: Bool) -> [UInt8] {
        let paths =
            isPeer
            ? [
                "/raft", "/raft/snapshot", "/raft/stream/msgapp/1", "/raft/stream/message/1",
                "/raft/probing", "/members", "/members/hashkv", "/members/promote/1", "/leases",
                "/leases/internal", "/version", "/downgrade/enabled",
            ]
            : [
                "/", "/health?exclude=NOSPACE", "/version", "/livez", "/readyz?verbose", "/metrics",
                "*",
            ]
        var text = ""
        for _ in 0..<(1 + self.below(3)) {
            let body = self.chance(0.5) ? "" : self.chance(0.5) ? #"{"revision":1}"# : self.string()
            text += "\(self.pick(["GET", "POST", "OPTIONS", "HEAD", "PUT"])) \(self.pick(paths))"
            text += " HTTP/1.\(self.below(2))\r\nHost: x\r\nX-Server-Version: 3.6.0\r\n"
            text += "X-Server-From: \(String(self.uint64(), radix: 16))\r\n"
            text += self.chance(0.8) ? "Content-Length: \(body.utf8.count)\r\n" : ""
            text += self.chance(0.1) ? "Transfer-Encoding: chunked\r\n" : ""
            text += "\r\n\(body)"
        }
        return self.chance(0.6) ? self.damaged(Array(text.utf8)) : Array(text.utf8)
    }

    /// Requests to the gateway, one behind the other, with bodies that fit them more or less.
    fileprivate mutating func posts() throws -> [UInt8] {
        var bytes: [UInt8] = []
        for _ in 0..<(1 + self.below(3)) {
            let route = self.pick(GatewayRoute.all)
            var body: [UInt8] = []
            for (schema, type) in gatewayMessages.filter({ $0.schema === route.request }).prefix(1)
            {
                for _ in 0..<self.pick([0, 1, 1, 1, 3]) {
                    body += try type.randomJSON(schema, using: &self).text
                }
            }
            if self.chance(0.2) { body = self.damaged(body) }
            let extra = self.pick([
                "", "", "Expect: 100-continue\r\n", "Grpc-Timeout: 1n\r\n", "Connection: close\r\n",
            ])
            bytes +=
                "POST \(self.pick(route.paths)) HTTP/1.\(self.pick([0, 1, 1]))\r\nHost: x\r\n\(extra)"
                .utf8
            guard self.chance(0.3) else {
                bytes += Array("Content-Length: \(body.count)\r\n\r\n".utf8) + body
                continue
            }
            bytes += "Transfer-Encoding: chunked\r\n\r\n\(String(body.count, radix: 16))\r\n".utf8
            bytes += body + self.pick(["\r\n0\r\n\r\n", "\r\n", "\r\nx\r\n"]).utf8
        }
        return self.chance(0.1) ? self.damaged(bytes) : bytes
    }

    /// One WebSocket message in fragments, with other frames between them.
    fileprivate mutating func frames(for route: GatewayRoute) throws -> [UInt8] {
        var text: [UInt8] = []
        if let (schema, type) = gatewayMessages.first(where: { $0.schema === route.request }) {
            text = try type.randomJSON(schema, using: &self).text
        }
        if self.chance(0.2) { text = self.damaged(text) }
        let parts = text.parts(of: self.chance(0.5) ? 70_000 : 1 + self.below(200))
        var bytes: [UInt8] = []
        for (place, part) in parts.enumerated() {
            let opcode: UInt8 = place == 0 ? self.pick([1, 2]) : 0
            bytes += self.webSocketFrame(opcode | (place == parts.count - 1 ? 0x80 : 0), part)
            guard self.chance(0.2) else { continue }
            let first: UInt8 = self.pick([0x89, 0x89, 0x8A, 0x88, UInt8(self.below(256))])
            bytes += self.webSocketFrame(first, self.bytes().prefix(130))
        }
        return self.chance(0.2) ? self.damaged(bytes) : bytes
    }

    /// `first` has the flags and the opcode (RFC 6455 §5.2).
    private mutating func webSocketFrame(_ first: UInt8, _ payload: ArraySlice<UInt8>) -> [UInt8] {
        let length = self.chance(0.97) ? UInt64(payload.count) : self.uint64()
        let digits = withUnsafeBytes(of: length.bigEndian) { Array($0) }
        var head: [UInt8] = [127] + digits
        if length < 1 << 16, self.chance(0.95) {
            head = length < 126 ? [UInt8(length)] : [126, digits[6], digits[7]]
        }
        guard self.chance(0.97) else { return [first] + head + payload }
        head[0] |= 0x80
        let mask = (0..<4).map { _ in UInt8(self.below(256)) }
        let masked: [UInt8] = payload.enumerated().map { $1 ^ mask[$0 % 4] }
        return [first] + head + mask + masked
    }

    /// HTTP/2 with prior knowledge: calls with messages that fit them, more or less.
    fileprivate mutating func http2(_ calls: [(String, any RandomMessage.Type)]) -> [UInt8] {
        var bytes = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
        bytes += Self.frame(4, flags: 0, stream: 0, [])
        for number in 0..<(1 + self.below(5)) {
            let stream = UInt32(2 * number + 1)
            let (path, type) = self.pick(calls)
            bytes += self.headers(stream, path)
            let message = self.damaged(self.encoding(of: type))
            let length = self.chance(0.95) ? UInt32(message.count) : self.uint32()
            let prefix = [0] + [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: length >> $0) }
            for part in (prefix + message).parts(of: 16_000) {
                bytes += Self.frame(0, flags: 0, stream: stream, part)
            }
            if self.chance(0.8) { bytes += Self.frame(0, flags: 1, stream: stream, []) }
            if self.chance(0.1) { bytes += Self.frame(3, flags: 0, stream: stream, [0, 0, 0, 8]) }
            guard self.chance(0.1) else { continue }
            let payload = self.bytes().prefix(100)
            let flags = UInt8(self.below(256))
            bytes += Self.frame(UInt8(self.below(11)), flags: flags, stream: stream, payload)
        }
        return self.chance(0.2) ? self.damaged(bytes) : bytes
    }

    private mutating func encoding<M: RandomMessage>(of type: M.Type) -> [UInt8] {
        type.random(using: &self, depth: 4).encode()
    }

    /// The fields of a call, now and then with one that is longer than any call has.
    private mutating func headers(_ stream: UInt32, _ path: String) -> [UInt8] {
        var block: [UInt8] = []
        func add(_ name: String, _ value: String, _ first: UInt8 = 0) {
            block.append(first)
            for text in [name, value] {
                var length = text.utf8.count
                block.append(UInt8(min(length, 0x7f)))
                if length >= 0x7f {
                    length -= 0x7f
                    while length >= 0x80 {
                        block.append(UInt8(length & 0x7f) | 0x80)
                        length >>= 7
                    }
                    block.append(UInt8(length))
                }
                block += text.utf8
            }
        }
        add(":method", "POST")
        add(":scheme", "http")
        add(":path", path)
        add("content-type", "application/grpc")
        if self.chance(0.1) {
            add("grpc-timeout", self.pick(["1n", "99999999H", "-1S", "1x", ""]))
        }
        if self.chance(0.1) { add("hasleader", "true", 0x40) }
        if self.chance(0.1) {
            add(
                "x-long",
                String(repeating: "x", count: self.below(200_000)),
                self.pick([0, 0x10, 0x40])
            )
        }
        if self.chance(0.05) { block = self.damaged(block) }
        let parts = block.parts(of: self.chance(0.8) ? 16_000 : 1 + self.below(300))
        return parts.enumerated().flatMap { place, part in
            Self.frame(
                place == 0 ? 1 : 9,
                flags: place == parts.count - 1 ? 4 : 0,
                stream: stream,
                part
            )
        }
    }

    private static func frame(
        _ type: UInt8,
        flags: UInt8,
        stream: UInt32,
        _ payload: some Collection<UInt8>
    ) -> [UInt8] {
        let length = [16, 8, 0].map { UInt8(truncatingIfNeeded: payload.count >> $0) }
        let id = [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: stream >> $0) }
        return length + [type, flags] + id + payload
    }
}

extension [UInt8] {
    /// The bytes in pieces of at most `size`; one at least.
    fileprivate func parts(of size: Int) -> [ArraySlice<UInt8>] {
        guard !self.isEmpty else { return [[]] }
        return stride(from: 0, to: self.count, by: size).map {
            self[$0..<Swift.min($0 + size, self.count)]
        }
    }
}
