import NIOCore
import NIOPosix

/// A relay in front of a member's peer port that loses one successful response.
final class ForgetfulRelay: Sendable {
    let port: Int
    private let channel: any Channel
    private let forgot: NIOLoopBoundBox<String?>

    private init(_ channel: any Channel, _ forgot: NIOLoopBoundBox<String?>) {
        self.channel = channel
        self.port = channel.localAddress?.port ?? 0
        self.forgot = forgot
    }

    /// Loses a response to a request that begins with `prefix`, after `spared` on the same connection.
    ///
    /// The connection is then closed, or stays open and silent if `isSilent`.
    static func start(
        to target: Int,
        losing prefix: String,
        after spared: Int = 0,
        isSilent: Bool = false
    ) async throws -> ForgetfulRelay {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let forgot = NIOLoopBoundBox<String?>.makeBoxSendingValue(nil, eventLoop: loop)
        let channel = try await ServerBootstrap(group: loop)
            .childChannelOption(.autoRead, value: false)
            .childChannelInitializer { near in
                ClientBootstrap(group: loop).channelOption(.autoRead, value: false)
                    .connect(host: "127.0.0.1", port: target)
                    .flatMapThrowing { far in
                        var requests: [String] = []
                        let out = Pump(to: far) { bytes in
                            if bytes.starts(with: prefix.utf8) {
                                requests.append(String(decoding: bytes, as: UTF8.self))
                            }
                            return true
                        }
                        var isDead = false
                        let back = Pump(to: near) { bytes in
                            if requests.count > spared, forgot.value == nil,
                                bytes.starts(with: "HTTP/1.1 200 ".utf8)
                            {
                                (forgot.value, isDead) = (requests.last, true)
                                if !isSilent { far.close(promise: nil) }
                            }
                            return !isDead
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

/// Copies the bytes that `passes` accepts to the other connection, and closes it with this one.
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
        guard self.passes(bytes.readableBytesView) else { return }
        self.target.writeAndFlush(bytes, promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) { self.target.close(promise: nil) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
