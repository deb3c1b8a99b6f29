import HTTP
import NIOCore
import NIOHTTP1
import NIOWebSocket

/// Serves one request over a WebSocket (RFC 6455).
///
/// The client's messages are the request's body, and each line of the response's body is a text message. A
/// line that is written in pieces is sent as fragments, so that it is never buffered whole.
final class WebSocketConnection: ChannelInboundHandler, ResponseWriter {
    typealias InboundIn = WebSocketFrame
    typealias OutboundOut = WebSocketFrame

    /// How long the client may take to confirm a close frame that has left.
    private static let closePatience: TimeAmount = .seconds(5)

    private var context: ChannelHandlerContext?
    /// Nil once the response has ended.
    private var reader: (any HTTPReader)?
    private var isReceivingMessage = false
    private var isSendingMessage = false
    private var hasSentClose = false
    private var isPaused = false
    private var isFlushScheduled = false

    /// The headers that accept a request to upgrade; the future fails if the request is invalid.
    static func handshake(
        _ request: HTTPRequestHead,
        on channel: any Channel,
        adding headers: HTTPHeaders
    ) -> EventLoopFuture<HTTPHeaders> {
        NIOWebSocketServerUpgrader(
            shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture(headers) },
            upgradePipelineHandler: { channel, _ in channel.eventLoop.makeSucceededVoidFuture() }
        )
        .buildUpgradeResponse(
            channel: channel,
            upgradeRequest: request,
            initialResponseHeaders: [:]
        )
    }

    static func serve(
        _ channel: any Channel,
        frameBytesMax: Int,
        _ makeReader: (any ResponseWriter) -> any HTTPReader
    ) throws {
        let connection = WebSocketConnection()
        let decoder = WebSocketFrameDecoder(maxFrameSize: min(frameBytesMax, Int(UInt32.max)))
        try channel.pipeline.syncOperations.addHandlers([
            WebSocketFrameEncoder(), ByteToMessageHandler(decoder), connection,
        ])
        let reader = makeReader(connection)
        if !connection.hasSentClose { connection.reader = reader }
    }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        self.reader.take()?.closed()
    }

    // Receiving.

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = Self.unwrapInboundIn(data)
        // No extension is negotiated that would define a reserved bit.
        guard frame.maskKey != nil, !frame.rsv1, !frame.rsv2, !frame.rsv3 else {
            return self.cancel(.protocolError)
        }
        switch frame.opcode {
        case .text, .binary, .continuation:
            guard self.isReceivingMessage == (frame.opcode == .continuation) else {
                return self.cancel(.protocolError)
            }
            self.isReceivingMessage = !frame.fin
            self.reader?.received(frame.unmaskedData)
            if frame.fin { self.reader?.messageEnded() }
        case .ping: self.send(WebSocketFrame(fin: true, opcode: .pong, data: frame.unmaskedData))
        case .pong: break
        case .connectionClose:
            self.cancel(.normalClosure)
            context.flush()
            context.close(promise: nil)
        default: self.cancel(.protocolError)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard let error = error as? NIOWebSocketError else { return context.close(promise: nil) }
        self.cancel(error == .invalidFrameLength ? .messageTooLarge : .protocolError)
        // The decoder has stopped, and would buffer whatever else comes.
        self.pauseReading(true)
    }

    func pauseReading(_ isPaused: Bool) {
        self.isPaused = isPaused
        self.updateReading()
    }

    /// A client that reads nothing is not read, so that pongs cannot pile up.
    private func updateReading() {
        guard let channel = self.context?.channel else { return }
        try? channel.syncOptions?.setOption(.autoRead, value: !self.isPaused && channel.isWritable)
    }

    // Sending.

    var isWritable: Bool { !self.hasSentClose && self.context?.channel.isWritable == true }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        self.updateReading()
        // The reader will write, which must not happen within NIO's own writing.
        context.eventLoop.assumeIsolated().execute {
            if self.isWritable { self.reader?.becameWritable() }
        }
    }

    func send(_ response: HTTPResponse) {
        self.write(response.body + [UInt8(ascii: "\n")])
        self.end()
    }

    /// A WebSocket has no place for a status.
    func begin(_ response: HTTPResponse, length: Int?) {}

    func write(_ bytes: ByteBuffer) {
        var rest = bytes
        while let end = rest.readableBytesView.firstIndex(of: UInt8(ascii: "\n")) {
            let line = rest.readSlice(length: end - rest.readerIndex) ?? ByteBuffer()
            rest.moveReaderIndex(forwardBy: 1)
            self.send(text: line, endsMessage: true)
        }
        self.send(text: rest, endsMessage: false)
    }

    private func send(text: ByteBuffer, endsMessage: Bool) {
        guard text.readableBytes > 0 || endsMessage && self.isSendingMessage else { return }
        let opcode: WebSocketOpcode = self.isSendingMessage ? .continuation : .text
        self.isSendingMessage = !endsMessage
        self.send(WebSocketFrame(fin: endsMessage, opcode: opcode, data: text))
    }

    /// The frames of one iteration of the event loop are flushed together.
    private func send(_ frame: WebSocketFrame, promise: EventLoopPromise<Void>? = nil) {
        guard let context = self.context, !self.hasSentClose else { return }
        context.write(Self.wrapOutboundOut(frame), promise: promise)
        guard !self.isFlushScheduled else { return }
        self.isFlushScheduled = true
        context.eventLoop.assumeIsolated().execute {
            self.isFlushScheduled = false
            self.context?.flush()
        }
    }

    // Closing.

    func end() {
        self.send(text: ByteBuffer(), endsMessage: true)
        self.reader = nil
        self.sendClose(.normalClosure)
    }

    func abort() {
        // Closing calls the reader back, which may be the caller.
        self.context?.eventLoop.assumeIsolated().execute { self.context?.close(promise: nil) }
    }

    /// Ends the request before its response has ended.
    private func cancel(_ code: WebSocketErrorCode) {
        self.sendClose(code)
        self.reader.take()?.closed()
    }

    /// The connection stays open for the client's close frame: unread input would reset it.
    private func sendClose(_ code: WebSocketErrorCode) {
        guard let loop = self.context?.eventLoop, !self.hasSentClose else { return }
        var reason = ByteBuffer()
        reason.write(webSocketErrorCode: code)
        let sent = loop.makePromise(of: Void.self)
        self.send(WebSocketFrame(fin: true, opcode: .connectionClose, data: reason), promise: sent)
        self.hasSentClose = true
        self.pauseReading(false)
        sent.futureResult.assumeIsolated().whenSuccess {
            loop.assumeIsolated().scheduleTask(in: Self.closePatience) { self.abort() }
        }
    }
}
