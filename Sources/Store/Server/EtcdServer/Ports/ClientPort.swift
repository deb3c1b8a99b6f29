import Basics
import GRPCTransport
import Glibc
import HTTP
import NIOCore
import NIOPosix
import TLS

/// A port for clients or for probes, on one socket or on several.
///
/// Sockets are bound before anything of the member is touched, so that a port in use is found
/// first; nobody is accepted until `serve`.
final class ClientPort: Sendable {
    private let listeners: [any Channel]

    private init(listeners: [any Channel]) {
        self.listeners = listeners
    }

    /// Takes over a connection that was accepted, on its loop.
    typealias Accept = (any Channel) throws -> Void

    /// Binds the URLs' sockets; accepted connections wait in the kernel.
    ///
    /// - Parameters:
    ///   - urls: Where to listen.
    ///   - flag: Which flag the URLs came from, for whoever has to change them.
    ///   - tls: For the URLs that ask for TLS.
    ///   - protocols: What ALPN may agree on there, the preferred first.
    ///   - reusesPort: Whether other processes may listen there too.
    ///   - limit: How many connections may be open, here and at other ports that share it.
    ///   - loop: Where connections are served.
    ///   - served: What takes them over; set before `serve` is called.
    /// - Returns: The port, which accepts nobody yet.
    /// - Throws: Where and why listening is impossible.
    static func bind(
        _ urls: [MemberURL],
        flag: String,
        tls: TLSContext?,
        protocols: [String],
        reusesPort: Bool,
        limit: ConnectionLimit.Shared,
        on loop: any EventLoop,
        serving served: NIOLoopBoundBox<Accept?>
    ) throws(ProgramError) -> ClientPort {
        var listeners: [any Channel] = []
        let sockets = urls.sockets
        for url in sockets {
            // An address that is written with both schemes has one socket, which takes both.
            let hasTwin = sockets.contains {
                $0.isSecure != url.isSecure && $0.address == url.address
            }
            guard url.isSecure || !hasTwin else { continue }
            precondition(tls != nil || !url.isSecure, "\(url) was checked to have a certificate")
            let doorway = Doorway(
                tls: url.isSecure ? tls : nil,
                protocols: protocols,
                takesPlainText: hasTwin
            )
            do {
                let channel = try Self.bootstrap(loop, reusesPort && !url.isUnix, doorway, served)
                    .limited(by: limit)
                    .bind(listeningOn: url).wait()
                listeners.append(channel)
            } catch {
                ClientPort(listeners: listeners).close()
                throw ProgramError(
                    "listen \(url.isUnix ? "unix" : "tcp") \(url.address): bind:"
                        + " \(Self.reason(error)); see --\(flag)"
                )
            }
        }
        return ClientPort(listeners: listeners)
    }

    private static func bootstrap(
        _ loop: any EventLoop,
        _ reusesPort: Bool,
        _ doorway: Doorway,
        _ served: NIOLoopBoundBox<Accept?>
    ) -> ServerBootstrap {
        ServerBootstrap(group: loop)
            .serverChannelOption(.backlog, value: 4096)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(
                .socketOption(NIOBSDSocket.Option(rawValue: SO_REUSEPORT)),
                value: reusesPort ? 1 : 0
            )
            .serverChannelOption(.autoRead, value: false)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.writeBufferWaterMark, value: GRPCServer.writeBufferWaterMark)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    guard let accept = served.value else { throw ChannelError.ioOnClosedChannel }
                    try doorway.admit(channel, accept)
                }
            }
    }

    func serve() {
        for listener in self.listeners {
            listener.setOption(.autoRead, value: true).whenSuccess { listener.read() }
        }
    }

    /// Stops listening, which removes the files of Unix sockets; not for the loop's thread.
    func close() {
        for listener in self.listeners { try? listener.close().wait() }
    }

    /// Does the same at once, on the loop's thread.
    func stopListening() {
        for listener in self.listeners { listener.close(promise: nil) }
    }

    /// The system's words, in lower case as Go prints them.
    static func reason(_ error: any Error) -> String {
        guard let error = error as? IOError else { return "\(error)" }
        let words = SystemError.text(error.errnoCode)
        return words.prefix(1).lowercased() + words.dropFirst()
    }
}

/// What is served to clients: gRPC and HTTP.
final class ClientService {
    private let grpc: GRPCService
    private let router: ClientRouter
    private let pacer: LoopPacer
    private let ports: [ClientPort]
    private var isDismissing = false

    init(grpc: GRPCService, router: ClientRouter, pacer: LoopPacer, ports: [ClientPort]) {
        self.ports = ports
        self.grpc = grpc
        self.pacer = pacer
        self.router = router
    }

    /// Serves whichever a new connection speaks.
    func accept(_ channel: any Channel) throws {
        let detector = ProtocolDetector(http1: self.acceptHTTP, http2: self.acceptHTTP2)
        try channel.pipeline.syncOperations.addHandler(detector)
    }

    func acceptGRPC(_ channel: any Channel) throws {
        try self.attach(channel, otherRequests: nil)
    }

    func acceptHTTP(_ channel: any Channel) throws {
        try HTTPConnection.serve(channel, self.router(for: channel).route)
    }

    /// As in etcd, HTTP/2 carries the HTTP routes too if it runs over TLS, and otherwise only gRPC.
    private func acceptHTTP2(_ channel: any Channel) throws {
        let router = self.router(for: channel)
        guard router.isSecure else { return try self.acceptGRPC(channel) }
        let (peer, loop) = (channel.remoteAddress, channel.eventLoop)
        try self.attach(channel) { HTTP2Responder($0, from: peer, on: loop, router.route) }
    }

    private func attach(_ channel: any Channel, otherRequests: HTTP2Exchange.Accept?) throws {
        guard !self.isDismissing else { throw ChannelError.ioOnClosedChannel }
        try self.grpc.attach(to: channel, pacedBy: self.pacer, otherRequests: otherRequests)
    }

    private func router(for channel: any Channel) -> ClientRouter {
        var router = self.router
        router.isSecure = TLSHandler.of(channel) != nil
        router.commonName = TLSHandler.of(channel)?.commonName
        return router
    }

    /// Stops listening and sends GOAWAY; the result succeeds when all gRPC connections are closed.
    func dismissClients(on loop: any EventLoop) -> EventLoopFuture<Void> {
        self.isDismissing = true
        for port in self.ports { port.stopListening() }
        return self.grpc.announceShutdown(on: loop)
    }

    /// Lets open calls end, for this long at most; `done` is called from any thread.
    func shutDown(
        grace: TimeAmount,
        on loop: any EventLoop,
        _ done: @escaping @Sendable () -> Void
    ) {
        let grpc = self.grpc
        loop.makeFutureWithTask { await grpc.shutDown(grace: grace) }.whenComplete { _ in done() }
    }
}
