package import Basics
package import NIOCore
import NIOHTTP1
import NIOPosix
package import TLS

/// Opens HTTP/1.1 client connections.
package enum HTTPDialer {
    /// What is read at once: little from a quiet peer, much of a snapshot or a long append.
    package static var receiveBuffers: AdaptiveRecvByteBufferAllocator {
        AdaptiveRecvByteBufferAllocator(minimum: 1024, initial: 4096, maximum: 256 << 10)
    }

    /// Dials a URL.
    ///
    /// - Parameters:
    ///   - url: Whom.
    ///   - tls: For a URL that asks for TLS; nil shows no certificate and trusts the system's authorities.
    ///   - timeout: How long it may take.
    ///   - loop: The loop, which must be the current one.
    ///   - handler: What speaks HTTP.
    /// - Returns: The connection, or what the system said.
    package static func connect(
        _ url: MemberURL,
        tls: TLSContext?,
        timeout: TimeAmount,
        on loop: any EventLoop,
        handler: some ChannelInboundHandler
    ) -> EventLoopFuture<any Channel> {
        let bound = NIOLoopBound<any ChannelHandler>(handler, eventLoop: loop)
        let bootstrap = ClientBootstrap(group: loop)
            .connectTimeout(timeout)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.recvAllocator, value: Self.receiveBuffers)
            .channelInitializer { channel in
                DeferredPipeline.add(to: channel) { channel in
                    if url.isSecure {
                        let host = url.isUnix ? TLSHandler.host(ofSocket: url.path) : url.host
                        try channel.pipeline.syncOperations.addHandler(
                            TLSHandler(dialling: host, tls ?? .anonymous, protocols: ["http/1.1"])
                        )
                    }
                    try channel.pipeline.syncOperations.addHandlers(
                        HTTPRequestEncoder(),
                        ByteToMessageHandler(
                            HTTPResponseDecoder(leftOverBytesStrategy: .dropBytes)
                        ),
                        bound.value
                    )
                }
            }
        guard !url.isUnix else { return bootstrap.connect(unixDomainSocketPath: url.path) }
        // Names are looked up each time they are dialled.
        guard let address = try? SocketAddress(ipAddress: url.host, port: url.port) else {
            return bootstrap.connect(host: url.host, port: url.port)
        }
        return bootstrap.connect(to: address)
    }
}
