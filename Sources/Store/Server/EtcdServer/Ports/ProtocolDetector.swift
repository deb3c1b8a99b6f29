import NIOCore

/// Looks at the first bytes of a connection and hands it to what they ask for.
final class ProtocolDetector: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    /// What puts the connection's server at the end of its pipeline; nil while the bytes do not say it.
    typealias Decide = (ByteBufferView) -> ClientPort.Accept?

    /// How long a connection may say nothing before it is closed.
    private static let patience: TimeAmount = .seconds(20)
    private static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

    private let decide: Decide
    private var seen = ByteBuffer()
    private var timer: Scheduled<Void>?
    private var isDecided = false

    init(_ decide: @escaping Decide) {
        self.decide = decide
    }

    /// HTTP/2 begins with a fixed preface (RFC 9113 §3.4), which no HTTP/1.1 request does: its method
    /// is PRI.
    ///
    /// One differing byte decides for HTTP/1.1.
    convenience init(http1: @escaping ClientPort.Accept, http2: @escaping ClientPort.Accept) {
        self.init { bytes in
            let count = min(bytes.count, Self.preface.count)
            guard bytes.prefix(count).elementsEqual(Self.preface.prefix(count)) else {
                return http1
            }
            return count == Self.preface.count ? http2 : nil
        }
    }

    func handlerAdded(context: ChannelHandlerContext) {
        let channel = context.channel
        self.timer = context.eventLoop.scheduleTask(in: Self.patience) {
            channel.close(promise: nil)
        }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.timer?.cancel()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if self.isDecided {
            context.fireChannelRead(data)
            return
        }
        var bytes = self.unwrapInboundIn(data)
        self.seen.writeBuffer(&bytes)
        guard let attach = self.decide(self.seen.readableBytesView) else { return }
        self.isDecided = true
        self.timer?.cancel()
        do {
            try attach(context.channel)
        } catch {
            context.close(promise: nil)
            return
        }
        context.fireChannelRead(self.wrapInboundOut(self.seen))
        self.seen = ByteBuffer()
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        context.fireChannelReadComplete()
        if self.isDecided { context.pipeline.syncOperations.removeHandler(self, promise: nil) }
    }
}
