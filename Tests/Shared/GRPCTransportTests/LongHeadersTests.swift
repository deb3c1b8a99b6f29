import GRPCTransport
import NIOCore
import TestSupport
import Testing

extension `The gRPC transport` {
    /// Fields that are longer than a call may have end that call, and no other on the connection.
    struct `Header fields that are too long` {
        /// A connection with a stream on it that has to live on.
        private static func connect(_ port: Int) async throws -> (GRPCConnection, GRPCClientStream)
        {
            let connection = try await GRPCConnection.connect(
                host: "127.0.0.1",
                port: port,
                group: `The gRPC transport`.group
            )
            return (connection, try await connection.openStream("/test.Peer/Echo"))
        }

        private static func expectEcho(_ stream: GRPCClientStream) async throws {
            try await stream.send(ByteBuffer(string: "still there"))
            #expect(try await stream.next() == ByteBuffer(string: "still there"))
        }

        @Test(
            arguments: [
                (1, 70_000), (1, 1_000_000), (3_000, 5), (1_000, 1_000),
            ] as [(count: Int, bytes: Int)],
            [0x00, 0x40] as [UInt8]
        )
        func `a request's fields end its call with a status, be they long or many`(
            fields: (count: Int, bytes: Int),
            kind: UInt8
        ) async throws {
            let server = try await PeerServer.start()
            let raw = try await RawConnection.open(port: server.port)
            raw.send(.request(1, "/test.Peer/Echo"))
            var block = RawFrame.block(RawFrame.fields("/test.Peer/Unary"))
            // A field that goes into the table of the connection, whose next call refers to it.
            block += [0x40] + RawFrame.string("x-before") + RawFrame.string("1")
            let value = RawFrame.string(String(repeating: "v", count: fields.bytes))
            for number in 0..<fields.count {
                block += [kind] + RawFrame.string("x-\(number)") + value
            }
            block += [0x40] + RawFrame.string("x-text") + RawFrame.string("after")
            raw.send(RawFrame.headers(3, block: block, ends: false).flatMap(\.bytes))
            raw.send(.data(3, RawFrame.message([1]), ends: true))
            #expect(try await eventually { raw.frames.contains { $0.stream == 3 } })
            let refusal = raw.frames.first { $0.stream == 3 }
            #expect(refusal?.type == RawFrame.Kind.headers)
            #expect(refusal.map { $0.flags & RawFrame.endStream } == RawFrame.endStream)

            // Index 62 is the field that was put into the table last.
            let next = RawFrame.block(RawFrame.fields("/test.Peer/Later")) + [0x80 | 62]
            raw.send(RawFrame.headers(5, block: next, ends: false).flatMap(\.bytes))
            raw.send(.data(5, RawFrame.message([7]), ends: true))
            #expect(
                try await eventually {
                    raw.frames(RawFrame.Kind.data).contains {
                        $0.stream == 5 && $0.payload == RawFrame.message([7])
                    }
                }
            )
            raw.send(.data(1, RawFrame.message([5]), ends: false))
            #expect(
                try await eventually {
                    raw.frames(RawFrame.Kind.data).contains { $0.stream == 1 }
                }
            )
            #expect(raw.isOpen)
            raw.close()
            await server.stop()
        }

        @Test func `a status text is cut and arrives`() async throws {
            let server = try await PeerServer.start()
            let (connection, echo) = try await Self.connect(server.port)
            let text = String(repeating: "why? ", count: 40_000)
            do {
                _ = try await connection.unary(
                    "/test.Peer/Fail",
                    ByteBuffer(string: text),
                    deadline: .now() + .seconds(60)
                )
                Issue.record("it succeeded")
            } catch {
                #expect(error.code == .failedPrecondition)
                #expect(error.message.hasPrefix("why? why? ") && error.message.hasSuffix("..."))
                #expect(text.hasPrefix(error.message.dropLast(3)))
            }
            try await Self.expectEcho(echo)
            await connection.close()
            await server.stop()
        }

        @Test func `trailers that cannot be sent give way to a status`() async throws {
            let server = try await PeerServer.start()
            let (connection, echo) = try await Self.connect(server.port)
            let error = await #expect(throws: GRPCError.self) {
                try await connection.unary(
                    "/test.Peer/LongTrailers",
                    ByteBuffer(string: "x"),
                    deadline: .now() + .seconds(60)
                )
            }
            #expect(error?.code == .internal)
            #expect(error?.origin == .server)
            try await Self.expectEcho(echo)
            await connection.close()
            await server.stop()
        }

        @Test func `metadata that the server would not take is not sent`() async throws {
            let server = try await PeerServer.start()
            let (connection, echo) = try await Self.connect(server.port)
            let error = await #expect(throws: GRPCError.self) {
                try await connection.unary(
                    "/test.Peer/Unary",
                    ByteBuffer(string: "x"),
                    metadata: [("x-long", String(repeating: "v", count: 70_000))],
                    deadline: .now() + .seconds(60)
                )
            }
            #expect(error?.requestMayHaveLeft == false)
            #expect(error?.message.contains("violates the maximum size (65536 bytes)") == true)
            try await Self.expectEcho(echo)
            await connection.close()
            await server.stop()
        }

        @Test(arguments: [0, 13]) func `an answer's fields end its call with the server's status`(
            status: Int
        ) async throws {
            let server = try await ScriptedServer.start { connection, frame in
                let isRequest = frame.type == RawFrame.Kind.headers
                if frame.type == RawFrame.Kind.settings, frame.flags == 0 {
                    connection.send(RawFrame(type: RawFrame.Kind.settings, flags: 1))
                }
                guard isRequest else { return }
                var fields = [
                    (":status", "200"), ("content-type", "application/grpc"),
                    ("grpc-status", frame.stream == 1 ? "\(status)" : "5"),
                ]
                if frame.stream == 1 {
                    fields.append(("grpc-message", String(repeating: "m", count: 90_000)))
                    fields.append(("x-long", String(repeating: "v", count: 90_000)))
                    fields += (0..<3_000).map { ("x-\($0)", String(repeating: "v", count: 100)) }
                }
                let block = RawFrame.block(fields)
                let frames = RawFrame.headers(frame.stream, block: block, ends: true)
                connection.send(frames.flatMap(\.bytes))
            }
            let connection = try await GRPCConnection.connect(
                host: "127.0.0.1",
                port: server.port,
                group: `The gRPC transport`.group
            )
            for code in [status == 0 ? GRPCStatusCode.resourceExhausted : .internal, .notFound] {
                let error = await #expect(throws: GRPCError.self) {
                    try await connection.unary(
                        "/test.Peer/Unary",
                        ByteBuffer(string: "x"),
                        deadline: .now() + .seconds(60)
                    )
                }
                #expect(error?.code == code)
            }
            await connection.close()
            try await server.stop()
        }

        @Test func `fields for a call that was given up count for no other`() async throws {
            let fields = [(":status", "200"), ("content-type", "application/grpc")]
            let server = try await ScriptedServer.start { connection, frame in
                switch frame.type {
                case RawFrame.Kind.reset:
                    let long = ("x-long", String(repeating: "v", count: 90_000))
                    let block = RawFrame.block(fields + [long])
                    let frames = RawFrame.headers(frame.stream, block: block, ends: true)
                    connection.send(frames.flatMap(\.bytes))
                case RawFrame.Kind.headers where frame.stream > 1:
                    connection.send(
                        .headers(frame.stream, fields, ends: false),
                        .data(frame.stream, RawFrame.message([7]), ends: false),
                        .headers(frame.stream, [("grpc-status", "0")], ends: true)
                    )
                default: break
                }
            }
            let (connection, call) = try await Self.connect(server.port)
            let isAsked = try await eventually {
                server.connections.contains { !$0.frames(RawFrame.Kind.headers).isEmpty }
            }
            #expect(isAsked)
            call.cancel()
            let answer = try await connection.unary(
                "/test.Peer/Unary",
                ByteBuffer(string: "x"),
                deadline: .now() + .seconds(60)
            )
            #expect(answer == ByteBuffer(bytes: [7]))
            await connection.close()
            try await server.stop()
        }
    }
}
