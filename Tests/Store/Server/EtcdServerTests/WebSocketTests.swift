import EtcdAPI
import EtcdClient
import TestSupport
import Testing

@Suite(.serialized) struct WebSocketTests {
    private static let watch = #"{"create_request":{"key":"YQ=="}}"#

    @Test func `a watch takes several requests, and each response is one message`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        let socket = try WebSocketClient(port: member.clientPort, "/v3/watch")
        // The answer to the key of RFC 6455, section 1.3.
        #expect(socket.head.contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="))
        socket.send(String(Self.watch.prefix(9)), first: 0x01)
        socket.send("there", first: 0x89)
        socket.send(String(Self.watch.dropFirst(9)), first: 0x80)
        #expect(try socket.next() == "pong there")
        #expect(try socket.next().hasSuffix(#""created":true}}"#))

        // More than the socket's buffers hold while nobody reads.
        let value = [UInt8](repeating: 0, count: 1_200_000)
        try await member.asking { client in
            for _ in 0..<5 { _ = try await client.put(PutRequest(key: [97], value: value)) }
        }
        var values = 0
        while values < 5 {
            let message = try socket.next()
            try #require(message.hasPrefix(#"{"result":"#) && message.hasSuffix(#"AAAA"}}]}}"#))
            values += message.utf8.count / 1_600_000
        }
        socket.send(#"{"cancel_request":{}}"#)
        #expect(try socket.next().hasSuffix(#""canceled":true}}"#))
        socket.send("", first: 0x88)
        #expect(try socket.next() == "close 1000")
        #expect(
            try await eventually {
                askHTTP(member.clientPort, "GET /metrics").contains("watch_stream_total 0")
            }
        )
    }

    @Test func `a call of one request takes the first message, and bad input ends the socket`()
        async throws
    {
        let fixture = try await ternd()
        let port = fixture.members[0].clientPort
        let put = try WebSocketClient(port: port, "/v3/kv/put")
        for _ in 0..<2 { put.send(#"{"key":"YQ=="}"#) }
        #expect(try put.next().contains(#""revision":"2""#))
        #expect(try put.next() == "close 1000")
        #expect(try await fixture.members[0].status().header?.revision == 2)

        let backup = try WebSocketClient(port: port, "/v3beta/maintenance/snapshot")
        backup.send("{}")
        #expect(try backup.next().contains(#""blob":"#))

        let malformed = try WebSocketClient(port: port, "/v3/watch")
        malformed.send("x")
        #expect(try malformed.next().hasPrefix(#"{"error":{"code":3,"#))
        #expect(try malformed.next() == "close 1000")
        let frames: [([UInt8], String)] = [
            ([0x81, 0], "close 1002"), ([0x80, 0x80, 0, 0, 0, 0], "close 1002"),
            ([0xC1, 0x80, 0, 0, 0, 0], "close 1002"), ([0xA2, 0x80, 0, 0, 0, 0], "close 1002"),
            ([0x99, 0x80, 0, 0, 0, 0], "close 1002"),
            ([0x81, 0xFF, 0, 0, 0, 0, 0x10, 0, 0, 0, 0, 0, 0, 0], "close 1009"),
        ]
        for (frame, answer) in frames {
            let socket = try WebSocketClient(port: port, "/v3/watch")
            socket.write(frame)
            #expect(try socket.next() == answer)
        }
        #expect(try WebSocketClient(port: port, "/v3/watch", version: 8).head.contains(" 400 "))
    }

    @Test func `a token comes as a subprotocol, a header or the cookie of a listed origin`()
        async throws
    {
        let fixture = try await ternd(flags: Login.flags + ["--cors=*,http://page.example"])
        let member = fixture.members[0]
        try await Login.secure(member)
        let token = try #require(try Login(member, as: "u").token)
        let cases = [
            ("Accept: */*", false), ("Sec-WebSocket-Protocol: Bearer, \(token)", true),
            ("Authorization: \(token)", true), ("Cookie: a=b; token=\(token)", true),
            ("Cookie: token=\(token)\r\nOrigin: http://page.example", true),
            ("Cookie: token=\(token)\r\nOrigin: http://other.example", false),
        ]
        for (header, isAdmitted) in cases {
            let socket = try WebSocketClient(
                port: member.clientPort,
                "/v3/watch",
                headers: "\(header)\r\n"
            )
            #expect(socket.head.contains("Protocol: Bearer\r\n") == header.contains("Bearer"))
            socket.send(Self.watch)
            #expect(try socket.next().contains("user name is empty") != isAdmitted, "\(header)")
        }
    }

    @Test func `--cors keeps other pages from opening one`() async throws {
        let fixture = try await ternd(flags: ["--cors=http://page.example:81"])
        for (origin, status) in [("page.example:81", 101), ("member", 403), ("other.example", 403)]
        {
            let socket = try WebSocketClient(
                port: fixture.members[0].clientPort,
                "/v3/watch",
                headers: "Origin: http://\(origin)\r\n"
            )
            #expect(socket.head.hasPrefix("HTTP/1.1 \(status) "))
        }
    }
}
