import GRPCTransport
import NIOCore
import TestSupport
import Testing

extension `The gRPC transport` {
    /// A client sends the streams above a GOAWAY's last one again, so none of them may have been served.
    struct `The last stream of a GOAWAY` {
        private static let ping = RawFrame(
            type: RawFrame.Kind.ping,
            payload: [UInt8](repeating: 1, count: 8)
        )

        /// A call that leaves the line "large" in the server's log.
        private static func call(_ stream: UInt32) -> [UInt8] {
            RawFrame.request(stream, "/test.Peer/Large").bytes
                + RawFrame.data(stream, RawFrame.message(Array("1".utf8)), ends: true).bytes
        }

        private static func expectTruth(
            about stream: UInt32,
            _ raw: RawConnection,
            _ server: PeerServer
        ) async throws {
            try #require(try await raw.closed())
            let last = try #require(raw.frames(RawFrame.Kind.goAway).last).number(at: 0)
            #expect(server.log.contains("large") == (stream <= last))
        }

        @Test func `is true for a call behind the answer to the shutdown ping`() async throws {
            let server = try await PeerServer.start()
            let raw = try await RawConnection.open(port: server.port)
            try #require(try await eventually { !raw.frames(RawFrame.Kind.settings).isEmpty })
            async let stopped: Void = server.server.shutDown(grace: .seconds(60))
            try #require(try await eventually { !raw.frames(RawFrame.Kind.ping).isEmpty })
            var answer = raw.frames(RawFrame.Kind.ping)[0]
            answer.flags = 1
            raw.send(answer.bytes + Self.call(1))
            try await Self.expectTruth(about: 1, raw, server)
            await stopped
        }

        @Test func `is true for a call behind too many pings`() async throws {
            let server = try await PeerServer.start()
            let raw = try await RawConnection.open(port: server.port)
            raw.send(Array(repeating: Self.ping, count: 10).flatMap(\.bytes) + Self.call(1))
            try await Self.expectTruth(about: 1, raw, server)
            await server.stop()
        }

        @Test func `is true for a call behind a flood of resets`() async throws {
            var options = GRPCServerOptions()
            options.streamResetBurst = 2
            options.streamResetsPerSecond = 1
            let server = try await PeerServer.start(options)
            let raw = try await RawConnection.open(port: server.port)
            let flood = stride(from: UInt32(1), to: 13, by: 2).flatMap {
                RawFrame.request($0, "/test.Peer/Never").bytes + RawFrame.reset($0, 8).bytes
            }
            raw.send(flood + Self.call(13))
            try await Self.expectTruth(about: 13, raw, server)
            await server.stop()
        }

        @Test func `is true for a call behind a breach of the protocol`() async throws {
            let server = try await PeerServer.start()
            let raw = try await RawConnection.open(port: server.port)
            raw.send(RawFrame.windowUpdate(0, 0).bytes + Self.call(1))
            try await Self.expectTruth(about: 1, raw, server)
            await server.stop()
        }
    }
}
