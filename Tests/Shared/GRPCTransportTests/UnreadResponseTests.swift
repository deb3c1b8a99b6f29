import GRPCTransport
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

extension `The gRPC transport` {
    struct `HTTP responses that are not read` {
        private static let streams = stride(from: UInt32(1), to: 200, by: 2)

        /// Opens 100 requests on a connection that has no window for responses and a limit of 8 of them.
        private func ask(
            answersAtOnce: Bool,
            _ body: (RawConnection, Requests, any EventLoop) async throws -> Void
        ) async throws {
            var options = GRPCServerOptions()
            options.connectionSendBufferBytes = Responder.bytes
            let service = GRPCService(options: options, handlers: [])
            let (loop, requests) = (`The gRPC transport`.group.next(), Requests())
            let listener = try await ServerBootstrap(group: loop).childChannelInitializer {
                channel in
                channel.eventLoop.makeCompletedFuture {
                    try service.attach(to: channel, pacedBy: nil) { exchange in
                        Responder(exchange) {
                            if answersAtOnce { $0.respond() }
                            requests.add(NIOLoopBound($0, eventLoop: loop))
                        }
                    }
                }
            }.bind(host: "127.0.0.1", port: 0).get()
            let raw = try await RawConnection.open(port: listener.localAddress?.port ?? 0)
            let fields = [(":method", "GET"), (":scheme", "http"), (":path", "/"), ("host", "raw")]
            raw.send(.setting(4, 0))
            raw.send(Self.streams.flatMap { RawFrame.headers($0, fields, ends: false).bytes })
            raw.send(Self.streams.flatMap { RawFrame.data($0, [], ends: true).bytes })
            raw.send(RawFrame(type: RawFrame.Kind.ping, payload: [UInt8](repeating: 1, count: 8)))
            #expect(try await eventually { !raw.frames(RawFrame.Kind.ping).isEmpty })
            try await body(raw, requests, loop)
            raw.close()
            try await listener.close()
        }

        /// Opens the windows, and counts the responses that arrive whole.
        private func read(_ raw: RawConnection) async throws -> Int {
            raw.send(.setting(4, 1 << 20), .windowUpdate(0, 1 << 20))
            let whole = { raw.frames(RawFrame.Kind.data).count { $0.flags == RawFrame.endStream } }
            let total = { whole() + raw.frames(RawFrame.Kind.reset).count }
            #expect(try await eventually { total() == 100 })
            return whole()
        }

        @Test func `requests that end above the limit wait until the client reads`() async throws {
            try await self.ask(answersAtOnce: true) { raw, requests, _ in
                #expect(requests.all.count == 8)
                let whole = try await self.read(raw)
                #expect(whole == 100)
            }
        }

        @Test func `late responses are reset at twice the limit`() async throws {
            try await self.ask(answersAtOnce: false) { raw, requests, loop in
                #expect(requests.all.count == 100)
                try await loop.submit { for one in requests.all { one.value.respond() } }.get()
                let whole = try await self.read(raw)
                #expect(whole == 16)
            }
        }
    }
}

/// The requests that have ended.
private final class Requests: Sendable {
    private let state = Mutex<[NIOLoopBound<Responder>]>([])
    var all: [NIOLoopBound<Responder>] { self.state.withLock { $0 } }
    func add(_ responder: NIOLoopBound<Responder>) { self.state.withLock { $0.append(responder) } }
}

private final class Responder: GRPCServerStreamHandler {
    static let bytes = 1_000

    private let exchange: HTTP2Exchange
    private let ended: (Responder) -> Void

    init(_ exchange: HTTP2Exchange, ended: @escaping (Responder) -> Void) {
        (self.exchange, self.ended) = (exchange, ended)
    }

    func received(_ message: ByteBuffer) {}
    func requestsEnded() { self.ended(self) }

    func respond() {
        self.exchange.begin(status: 200, headers: [])
        self.exchange.write(ByteBuffer(repeating: 0, count: Self.bytes))
        self.exchange.end()
    }
}
