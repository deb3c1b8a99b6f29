import NIOCore

/// Adds a client's handlers when its channel has connected, just before `channelActive`.
///
/// Each address of a name is tried on a channel of its own, and the handlers must not see those that fail.
final class DeferredPipeline: ChannelOutboundHandler, Sendable {
    typealias OutboundIn = NIOAny
    typealias Initializer = @Sendable (any Channel) throws -> Void

    private let initialize: Initializer

    private init(_ initialize: @escaping Initializer) { self.initialize = initialize }

    static func add(
        to channel: any Channel,
        _ initialize: @escaping Initializer
    ) -> EventLoopFuture<Void> {
        channel.pipeline.addHandler(DeferredPipeline(initialize))
    }

    func connect(
        context: ChannelHandlerContext,
        to address: SocketAddress,
        promise: EventLoopPromise<Void>?
    ) {
        let (channel, connected) = (context.channel, context.eventLoop.makePromise(of: Void.self))
        connected.futureResult.flatMapThrowing { try self.initialize(channel) }.cascade(to: promise)
        context.connect(to: address, promise: connected)
    }
}
