import GRPCTransport
import NIOCore
import TLS

/// What is served to the clients of one event loop: gRPC and HTTP.
final class ClientService {
    private let grpc: GRPCService
    private let router: ClientRouter
    private let member: any MemberAccess
    private var isDismissing = false

    init(_ member: any MemberAccess) {
        self.member = member
        self.router = ClientRouter(member)
        self.grpc = GRPCService(
            options: Self.options(member.configuration),
            handlers: GRPCAdapter.methods(of: NIOLoopBound(member, eventLoop: member.loop))
        )
    }

    private static func options(_ configuration: ServerConfiguration) -> GRPCServerOptions {
        var options = GRPCServerOptions()
        options.maxReceiveBytes = configuration.messageBytesMax
        options.maxConcurrentStreams = configuration.streamsMax
        options.keepaliveMinimumInterval = .nanoseconds(configuration.keepaliveMinimum)
        options.keepaliveInterval =
            configuration.keepaliveInterval == 0
            ? nil : .nanoseconds(configuration.keepaliveInterval)
        options.keepaliveTimeout = .nanoseconds(configuration.keepaliveTimeout)
        return options
    }

    /// Serves a new connection to `--listen-client-urls`, or to `--listen-client-http-urls`.
    func accept(_ channel: any Channel, isForHTTP: Bool) throws {
        try self.member.prepare(channel)
        if isForHTTP { return try self.acceptHTTP(channel) }
        guard self.member.configuration.listenClientHTTPURLs.isEmpty else {
            return try self.acceptGRPC(channel)
        }
        let detector = ProtocolDetector(http1: self.acceptHTTP, http2: self.acceptHTTP2)
        try channel.pipeline.syncOperations.addHandler(detector)
    }

    private func acceptGRPC(_ channel: any Channel) throws {
        try self.attach(channel, otherRequests: nil)
    }

    private func acceptHTTP(_ channel: any Channel) throws {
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
        try self.grpc.attach(to: channel, pacedBy: self.member.pacer, otherRequests: otherRequests)
    }

    private func router(for channel: any Channel) -> ClientRouter {
        var router = self.router
        router.isSecure = TLSHandler.of(channel) != nil
        router.commonName = TLSHandler.of(channel)?.commonName
        router.connection = ObjectIdentifier(channel)
        return router
    }

    /// The result succeeds behind the flush of the responses so far.
    func flush() -> EventLoopFuture<Void> { self.member.loop.submit {} }

    /// Sends GOAWAY; the result succeeds when all gRPC connections are closed.
    func dismissClients() -> EventLoopFuture<Void> {
        self.isDismissing = true
        return self.grpc.announceShutdown(on: self.member.loop)
    }

    /// Lets open calls end, for this long at most.
    func shutDown(grace: TimeAmount) -> EventLoopFuture<Void> {
        let grpc = self.grpc
        return self.member.loop.makeFutureWithTask { await grpc.shutDown(grace: grace) }
    }
}
