import GRPCTransport
import NIOCore
import NIOPosix
import TestSupport
import Testing

extension `The gRPC transport` {
    struct `Output that has to wait` {
        private func withClient(
            of handlers: [GRPCMethod],
            _ body: (RawConnection) async throws -> Void
        ) async throws {
            let server = try await GRPCServer.bind(
                host: "127.0.0.1",
                port: 0,
                group: `The gRPC transport`.group,
                handlers: handlers
            )
            let raw = try await RawConnection.open(port: server.port)
            try await body(raw)
            raw.close()
            await server.shutDown(grace: .zero)
        }

        private func received(_ raw: RawConnection, on stream: UInt32) -> [UInt8] {
            raw.frames(RawFrame.Kind.data).filter { $0.stream == stream }.flatMap(\.payload)
        }

        @Test func `a short response does not wait for older long ones`() async throws {
            let sized = GRPCMethod.deferredUnary("/t/Sized") { request, responder in
                responder.succeed(ByteBuffer(repeating: 0, count: request.readableBytes << 20))
            }
            try await self.withClient(of: [sized]) { raw in
                // Only the connection's window holds the responses back.
                raw.send(.setting(4, 1 << 30))
                for (stream, request) in [(1, [1]), (3, [1]), (5, [])] as [(UInt32, [UInt8])] {
                    raw.send(
                        .request(stream, "/t/Sized"),
                        .data(stream, RawFrame.message(request), ends: true)
                    )
                    let hasBegun = { raw.frames(RawFrame.Kind.headers).last?.stream == stream }
                    try #require(try await eventually { hasBegun() })
                }
                raw.send(.windowUpdate(0, 128 << 10))
                #expect(try await eventually { self.received(raw, on: 5).count == 5 })
            }
        }

        @Test func `messages that are copied while they wait arrive unchanged`() async throws {
            let echo = GRPCMethod.stream("/t/Echo") { SlicingEcho($0) }
            try await self.withClient(of: [echo]) { raw in
                raw.send(.setting(4, 0), .windowUpdate(0, 1 << 20), .request(1, "/t/Echo"))
                var (expected, granted) = ([UInt8](), 0)
                for number in 0..<300 {
                    let count = [0, 1, 40, 900, 3, 2_000][number % 6]
                    let message = RawFrame.message((0..<count).map { UInt8(($0 + number) % 251) })
                    expected += message
                    raw.send(.data(1, message, ends: false))
                    guard number % 10 == 9 else { continue }
                    let window = [2, 4_001, 1, 7_003][number / 10 % 4]
                    granted += window
                    raw.send(.windowUpdate(1, UInt32(window)))
                    try #require(
                        try await eventually { self.received(raw, on: 1).count == granted }
                    )
                }
                raw.send(.windowUpdate(1, 1 << 20))
                #expect(try await eventually { self.received(raw, on: 1) == expected })
            }
        }
    }
}

/// Returns each message as a slice of a large block, and the end of a long one in shared blocks.
private final class SlicingEcho: GRPCServerStreamHandler {
    private let stream: GRPCServerStream

    init(_ stream: GRPCServerStream) { self.stream = stream }

    func requestsEnded() {}

    func received(_ message: ByteBuffer) {
        var block = ByteBufferAllocator().buffer(capacity: 64 << 10)
        block.writeImmutableBuffer(message)
        guard message.readableBytes > 1_000, let start = block.readSlice(length: 10) else {
            return self.stream.send(block.slice())
        }
        let rest = Array(buffer: block)
        self.stream.send(start, SharedBytes([rest], count: rest.count))
    }
}
