import Glibc
import HTTP
import NIOCore
import NIOHTTP1

/// Serves HTTP/1.1 on one connection: one request after the other, whose response may begin before its body
/// has ended.
///
/// A client that takes nothing is not read, and its next request waits until the last response has left.
final class HTTPConnection: ChannelInboundHandler, RemovableChannelHandler, HTTPOutput {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    /// Called on the channel's loop with the head of each request.
    typealias Router = (HTTPRequest, HTTPReply) -> any HTTPReader

    private let router: Router
    private var context: ChannelHandlerContext?
    /// Of the request whose response has not ended.
    private var open: (reader: any HTTPReader, reply: HTTPReply)?
    private var isInBody = false
    private var isPaused = false
    /// Whether the connection ends with the body that is coming.
    private var isLast = false
    /// Done when all that was written has left.
    private var written: EventLoopFuture<Void>?
    private var isFlushScheduled = false

    static func serve(_ channel: any Channel, _ router: @escaping Router) throws {
        // Nothing else tells that the client of a quiet watch has vanished; the seconds are etcd's.
        try channel.syncOptions?.setOption(.socketOption(.so_keepalive), value: 1)
        for option in [TCP_KEEPIDLE, TCP_KEEPINTVL] where channel.localAddress?.port != nil {
            try channel.syncOptions?.setOption(
                .tcpOption(NIOBSDSocket.Option(rawValue: option)),
                value: 30
            )
        }
        let operations = channel.pipeline.syncOperations
        // NIO's own handler of errors would answer a request twice whose body breaks behind its response.
        try operations.configureHTTPServerPipeline(withErrorHandling: false)
        try operations.addHandler(HTTPConnection(router))
    }

    /// Whether a connection has no request under way; so it is during its TLS handshake.
    static func isIdle(_ channel: any Channel) -> Bool {
        (try? channel.pipeline.syncOperations.handler(type: HTTPConnection.self))?.open == nil
    }

    private init(_ router: @escaping Router) {
        self.router = router
    }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        let open = self.open
        self.open = nil
        open?.reply.connectionEnded()
        open?.reader.closed()
    }

    // Requests.

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch Self.unwrapInboundIn(data) {
        case .head(let head):
            self.isInBody = true
            if head.version == .http1_1,
                head.headers.first(name: "Expect")?.lowercased() == "100-continue"
            {
                self.write(.head(HTTPResponseHead(version: .http1_1, status: .continue)))
            }
            let reply = HTTPReply(to: head, on: self)
            let reader = self.router(HTTPRequest(head, from: context.remoteAddress), reply)
            self.open = (reader, reply)
        case .body(let piece): self.open?.reader.received(piece)
        case .end:
            self.isInBody = false
            self.open?.reader.bodyEnded()
            if self.isLast { context.close(promise: nil) }
        }
    }

    /// A client may end its sending with its request, and the connection is closed right after this.
    func channelReadComplete(context: ChannelHandlerContext) { context.flush() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard error is HTTPParserError, self.open == nil, !self.isInBody, self.written == nil else {
            return context.close(promise: nil)
        }
        var head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "")
        head.headers.add(name: "Connection", value: "close")
        HTTPReply(to: head, on: self).send(.text(400, "400 Bad Request"))
    }

    func pauseReading(_ isPaused: Bool) {
        self.isPaused = isPaused
        self.readAsWanted()
    }

    private func readAsWanted() {
        try? self.context?.channel.syncOptions?.setOption(
            .autoRead,
            value: !self.isPaused && self.isWritable
        )
    }

    // Responses.

    var isWritable: Bool { self.context?.channel.isWritable ?? false }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        self.readAsWanted()
        // The reader will write, which must not happen within NIO's own writing.
        context.eventLoop.assumeIsolated().execute {
            if self.isWritable { self.open?.reader.becameWritable() }
        }
    }

    /// What one turn of the loop writes leaves together.
    func write(_ part: HTTPServerResponsePart) {
        guard let context = self.context else { return }
        self.written = context.write(Self.wrapOutboundOut(part))
        guard !self.isFlushScheduled else { return }
        self.isFlushScheduled = true
        context.eventLoop.assumeIsolated().execute {
            self.isFlushScheduled = false
            self.context?.flush()
        }
    }

    func endResponse(keepsAlive: Bool) {
        // The end is what lets NIO hand over the next request.
        self.written?.assumeIsolated().whenComplete { _ in
            self.open = nil
            self.written = nil
            self.pauseReading(false)
            guard let context = self.context else { return }
            let ended = context.writeAndFlush(Self.wrapOutboundOut(.end(nil)))
            guard !keepsAlive else { return }
            ended.assumeIsolated().whenComplete { _ in self.close() }
        }
    }

    var channel: (any Channel)? { self.context?.channel }

    /// Sends status 101 and takes the HTTP handlers out of the pipeline; `successor` adds its own.
    func switchProtocols(_ headers: HTTPHeaders, _ successor: @escaping () throws -> Void) {
        guard let context = self.context else { return }
        let (channel, pipeline) = (context.channel, context.pipeline.syncOperations)
        let decoderType = ByteToMessageHandler<HTTPRequestDecoder>.self
        guard let decoder = try? pipeline.handler(type: decoderType) else { return self.abort() }
        // The decoder leaves in a later task, and would drop frames that came before.
        pipeline.removeHandler(decoder).assumeIsolated().whenComplete { _ in
            guard self.context != nil else { return }
            self.open = nil
            let head = HTTPResponseHead(
                version: .http1_1,
                status: .switchingProtocols,
                headers: headers
            )
            context.write(Self.wrapOutboundOut(.head(head)), promise: nil)
            context.writeAndFlush(Self.wrapOutboundOut(.end(nil)), promise: nil)
            do {
                let handlers: [any RemovableChannelHandler] = [
                    self, try pipeline.handler(type: NIOHTTPResponseHeadersValidator.self),
                    try pipeline.handler(type: HTTPServerPipelineHandler.self),
                    try pipeline.handler(type: HTTPResponseEncoder.self),
                ]
                for handler in handlers { pipeline.removeHandler(handler, promise: nil) }
                try successor()
            } catch {
                channel.close(promise: nil)
            }
        }
    }

    func abort() {
        // Closing calls the reader back, which may be the caller.
        self.context?.eventLoop.assumeIsolated().execute { self.context?.close(promise: nil) }
    }

    /// Closed beneath a client that still sends, the connection would be reset and the response lost.
    private func close() {
        self.isLast = true
        self.context?.close(mode: self.isInBody ? .output : .all, promise: nil)
    }
}
