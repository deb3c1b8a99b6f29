import HTTP
import NIOCore
import NIOHTTP1

/// Collects the first request of a connection, and ignores the rest.
final class RequestReader: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    /// Gets nil for a request whose body is too long.
    typealias Receiver = (HTTPRequest?) -> Void

    static let bodyBytesMax = 16_384
    private static let timeout = TimeAmount.seconds(20)

    private var receive: Receiver?
    private var head: HTTPRequestHead?
    private var body: [UInt8] = []
    private var timer: Scheduled<Void>?

    init(_ receive: @escaping Receiver) {
        self.receive = receive
    }

    func handlerAdded(context: ChannelHandlerContext) {
        let channel = context.channel
        self.timer = context.eventLoop.scheduleTask(in: Self.timeout) {
            channel.close(promise: nil)
        }
    }

    func handlerRemoved(context: ChannelHandlerContext) { self.timer?.cancel() }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard self.receive != nil else { return }
        switch Self.unwrapInboundIn(data) {
        case .head(let head): self.head = head
        case .body(let bytes):
            self.body += bytes.readableBytesView
            if self.body.count > Self.bodyBytesMax { self.finish(nil) }
        case .end:
            self.finish(
                self.head.map { HTTPRequest($0, from: context.remoteAddress, body: self.body) }
            )
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    private func finish(_ request: HTTPRequest?) {
        self.timer?.cancel()
        self.receive?(request)
        self.receive = nil
    }
}
