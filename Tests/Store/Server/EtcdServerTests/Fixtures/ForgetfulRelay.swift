import NIOCore
import NIOPosix

/// A relay in front of a member's peer port that loses one answer: the first that says of a promotion that
/// it succeeded.
final class ForgetfulRelay: Sendable {
    let port: Int
    private let channel: any Channel
    private let forgot: NIOLoopBoundBox<String?>

    private init(_ channel: any Channel, _ forgot: NIOLoopBoundBox<String?>) {
        self.channel = channel
        self.port = channel.localAddress?.port ?? 0
        self.forgot = forgot
    }

    static func start(to target: Int) async throws -> ForgetfulRelay {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let forgot = NIOLoopBoundBox<String?>.makeBoxSendingValue(nil, eventLoop: loop)
        let channel = try await ServerBootstrap(group: loop)
            .childChannelOption(.autoRead, value: false)
            .childChannelInitializer { near in
                ClientBootstrap(group: loop).channelOption(.autoRead, value: false)
                    .connect(host: "127.0.0.1", port: target)
                    .flatMapThrowing { far in
                        var promotion: String?
                        let out = Pump(to: far) { bytes in
                            if bytes.starts(with: "POST /members/promote/".utf8) {
                                promotion = String(decoding: bytes, as: UTF8.self)
                            }
                            return true
                        }
                        let back = Pump(to: near) { bytes in
                            let isLost =
                                promotion != nil && forgot.value == nil
                                && bytes.starts(with: "HTTP/1.1 200 ".utf8)
                            if isLost { forgot.value = promotion }
                            return !isLost
                        }
                        try near.pipeline.syncOperations.addHandler(out)
                        try far.pipeline.syncOperations.addHandler(back)
                        for end in [near, far] {
                            end.setOption(.autoRead, value: true).whenFailure { _ in
                                end.close(promise: nil)
                            }
                        }
                    }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        return ForgetfulRelay(channel, forgot)
    }

    /// The request whose answer was lost.
    var forgotten: String? {
        get async throws { try await self.channel.eventLoop.submit { self.forgot.value }.get() }
    }

    func close() async { try? await self.channel.close() }
}

/// Passes on what one end of a connection says, and ends both when something is not to pass.
private final class Pump: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let target: any Channel
    private let passes: (ByteBufferView) -> Bool

    init(to target: any Channel, _ passes: @escaping (ByteBufferView) -> Bool) {
        self.target = target
        self.passes = passes
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = Self.unwrapInboundIn(data)
        guard self.passes(bytes.readableBytesView) else { return context.close(promise: nil) }
        self.target.writeAndFlush(bytes, promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) { self.target.close(promise: nil) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
