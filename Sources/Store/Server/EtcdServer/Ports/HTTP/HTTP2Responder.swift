import GRPCTransport
import HTTP
import NIOCore
import NIOHTTP1

/// Serves one HTTP/2 stream by the routes of HTTP/1.1.
final class HTTP2Responder: GRPCServerStreamHandler, HTTPOutput {
    private let exchange: HTTP2Exchange
    private let loop: any EventLoop
    /// Nil once the response has ended.
    private var open: (reader: any HTTPReader, reply: HTTPReply)?
    private var hasEnded = false
    private var isPaused = false

    /// HTTP/2 forbids them (RFC 9113 §8.2.2).
    private static let connectionHeaders = [
        "connection", "keep-alive", "transfer-encoding", "upgrade",
    ]

    init(
        _ exchange: HTTP2Exchange,
        from peer: SocketAddress?,
        on loop: any EventLoop,
        _ router: HTTPConnection.Router
    ) {
        (self.exchange, self.loop) = (exchange, loop)
        let head = HTTPRequestHead(
            version: .http2,
            method: HTTPMethod(rawValue: exchange.method),
            uri: exchange.path,
            headers: HTTPHeaders(exchange.headers)
        )
        if head.headers.first(name: "Expect")?.lowercased() == "100-continue" {
            exchange.begin(status: 100, headers: [])
        }
        let reply = HTTPReply(to: head, on: self)
        let reader = router(HTTPRequest(head, from: peer), reply)
        if !self.hasEnded { self.open = (reader, reply) }
    }

    // The request.

    func received(_ piece: ByteBuffer) { self.open?.reader.received(piece) }
    func requestsEnded() { self.open?.reader.bodyEnded() }
    func becameWritable() { self.open?.reader.becameWritable() }

    func closed(_ error: GRPCError?) {
        let open = self.open.take()
        open?.reply.connectionEnded()
        open?.reader.closed()
    }

    func pauseReading(_ isPaused: Bool) {
        self.isPaused = isPaused
        guard !isPaused else { return self.exchange.pauseReading() }
        // Resuming calls the reader, which may be the caller.
        self.loop.assumeIsolated().execute {
            if !self.isPaused { self.exchange.resumeReading() }
        }
    }

    // The response.

    var isWritable: Bool { self.exchange.isWritable }

    func write(_ part: HTTPServerResponsePart) {
        switch part {
        case .head(let head):
            let headers = head.headers.filter {
                !Self.connectionHeaders.contains($0.name.lowercased())
            }
            self.exchange.begin(status: Int(head.status.code), headers: headers)
        case .body(.byteBuffer(let piece)): self.exchange.write(piece)
        case .body, .end: preconditionFailure("a reply writes heads and buffers, not \(part)")
        }
    }

    func endResponse(keepsAlive: Bool) {
        (self.open, self.hasEnded) = (nil, true)
        self.exchange.end()
    }

    func abort() { self.exchange.abort() }
}
