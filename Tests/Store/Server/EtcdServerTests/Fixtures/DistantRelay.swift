import NIOCore
import NIOPosix
import Synchronization

/// A relay that puts a port at a distance.
///
/// Bytes take `latency` each way, and a new connection loses a round trip first, as to TCP's handshake.
final class DistantRelay: Sendable {
    private let listener = Mutex<(any Channel)?>(nil)
    private let sent = Mutex<[UInt8]>([])

    var url: String { "http://127.0.0.1:\(self.listener.withLock { $0?.localAddress?.port } ?? 0)" }

    init(to target: Int, latency: TimeAmount) async throws {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let channel = try await ServerBootstrap(group: loop)
            .childChannelOption(.autoRead, value: false)
            .childChannelInitializer { near in
                let opens = NIODeadline.now() + latency * 2
                return ClientBootstrap(group: loop).connect(host: "127.0.0.1", port: target)
                    .flatMapThrowing { far in
                        let out = Delay(to: far, by: latency, from: opens) { bytes in
                            self.sent.withLock { $0 += bytes.readableBytesView }
                        }
                        try near.pipeline.syncOperations.addHandler(out)
                        try far.pipeline.syncOperations.addHandler(
                            Delay(to: near, by: latency, from: opens)
                        )
                        _ = near.setOption(.autoRead, value: true)
                    }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        self.listener.withLock { $0 = channel }
    }

    /// How often the text was sent to the port.
    func count(of text: String) -> Int {
        self.sent.withLock { $0.ranges(of: text.utf8).count }
    }

    func close() { self.listener.withLock { $0?.close(promise: nil) } }
}

/// Passes bytes and the end of a connection on to another one, late and in order.
private final class Delay: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let target: any Channel
    private let latency: TimeAmount
    private let opens: NIODeadline
    private let observe: (ByteBuffer) -> Void

    init(
        to target: any Channel,
        by latency: TimeAmount,
        from opens: NIODeadline,
        observe: @escaping (ByteBuffer) -> Void = { _ in }
    ) {
        self.target = target
        self.latency = latency
        self.opens = opens
        self.observe = observe
    }

    private var arrival: NIODeadline { max(.now(), self.opens) + self.latency }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = Self.unwrapInboundIn(data)
        self.observe(bytes)
        context.eventLoop.scheduleTask(deadline: self.arrival) { [target] in
            target.writeAndFlush(bytes, promise: nil)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        context.eventLoop.scheduleTask(deadline: self.arrival) { [target] in
            target.close(promise: nil)
        }
    }
}
