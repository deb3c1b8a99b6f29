package import Basics
import HTTP
package import NIOCore
import NIOPosix
package import TLS

/// The sockets on which a member waits for its peers.
///
/// They are bound before anything else is done, so that a port in use is found before a data
/// directory is touched. What dials before a transport serves them waits in the backlog, or is turned
/// away.
package final class PeerListener: Sendable {
    private let channels: [any Channel]
    /// Set when a transport serves; what is accepted before is closed.
    private let server: NIOLoopBoundBox<PeerTransport?>

    private init(channels: [any Channel], server: NIOLoopBoundBox<PeerTransport?>) {
        self.channels = channels
        self.server = server
    }

    /// Binds every URL, or none.
    ///
    /// - Parameters:
    ///   - urls: Where to listen; port 0 lets the system choose.
    ///   - tls: For the URLs that ask for TLS.
    ///   - connectionsMax: How many connections may be open; idle ones are closed to keep room for peers.
    ///   - loop: The loop that serves the connections; the transport's.
    /// - Returns: The listener, or `HTTPError` with the URL and the system's reason.
    package static func bind(
        _ urls: [MemberURL],
        tls: TLSContext? = nil,
        connectionsMax: Int = .max,
        on loop: any EventLoop
    ) -> EventLoopFuture<PeerListener> {
        let server = NIOLoopBoundBox<PeerTransport?>.makeBoxSendingValue(nil, eventLoop: loop)
        let limit = ConnectionLimit.make(connectionsMax, on: loop) { channel in
            let handler = try? channel.pipeline.syncOperations.handler(type: PeerServerHandler.self)
            guard case .idle? = handler?.state else { return false }
            return true
        }
        let bound = urls.map { Self.bind($0, $0.isSecure ? tls : nil, limit, loop, server) }
        return EventLoopFuture.whenAllComplete(bound, on: loop).flatMapThrowing { results in
            let channels = results.compactMap { try? $0.get() }
            for case .failure(let error) in results {
                for channel in channels { channel.close(promise: nil) }
                throw error
            }
            return PeerListener(channels: channels, server: server)
        }
    }

    /// Where it listens, in the order of the URLs.
    package var addresses: [SocketAddress] { self.channels.compactMap(\.localAddress) }

    /// Stops listening; connections that were accepted stay.
    package func close() -> EventLoopFuture<Void> {
        let loop = self.server.eventLoop
        return EventLoopFuture.andAllComplete(self.channels.map { $0.close() }, on: loop)
    }

    /// Closes every connection until a transport serves, so that others know at once that nobody is
    /// here who could tell them anything.
    package func turnAway() {
        self.server.eventLoop.execute { self.accept() }
    }

    func serve(_ transport: PeerTransport) {
        self.server.value = transport
        self.accept()
    }

    private func accept() {
        for channel in self.channels {
            channel.setOption(.autoRead, value: true).whenFailure { _ in channel.close(promise: nil)
            }
        }
    }

    private static func bind(
        _ url: MemberURL,
        _ tls: TLSContext?,
        _ limit: ConnectionLimit.Shared,
        _ loop: any EventLoop,
        _ server: NIOLoopBoundBox<PeerTransport?>
    ) -> EventLoopFuture<any Channel> {
        guard !url.isSecure || tls?.settings.pair != nil else {
            let reason = "TLS needs a certificate"
            return loop.makeFailedFuture(
                HTTPError(operation: "listening on \(url)", reason: reason)
            )
        }
        let bootstrap = ServerBootstrap(group: loop)
            .serverChannelOption(.backlog, value: 1024)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(.autoRead, value: false)
            .limited(by: limit)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.recvAllocator, value: HTTPDialer.receiveBuffers)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    guard let transport = server.value else { throw ChannelError.alreadyClosed }
                    try PeerChannels.accept(channel, tls: tls, for: transport)
                }
            }
        return bootstrap.bind(listeningOn: url).flatMapErrorThrowing { error in
            throw HTTPError(operation: "listening on \(url)", cause: error)
        }
    }
}
