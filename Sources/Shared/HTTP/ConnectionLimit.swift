import Glibc
package import NIOCore

/// Limits the connections that one or more listening sockets have accepted.
///
/// Without eviction further connections are closed at once, so that their clients try another endpoint.
/// With eviction they wait in the kernel's backlog until one is idle, and each socket may exceed the limit
/// by the few connections that SwiftNIO accepts at once. Confined to the event loop of the sockets, which
/// with eviction must also be that of their connections.
package final class ConnectionLimit {
    package typealias Shared = NIOLoopBoundBox<ConnectionLimit>

    /// How long a socket waits before it tries again, when no closing connection will tell it to.
    private static let retryPause: TimeAmount = .milliseconds(100)

    private let count: Int
    private let isIdle: ((any Channel) -> Bool)?
    /// The open connections, numbered in the order of their arrival.
    private var open: [UInt64: any Channel] = [:]
    private var lastNumber: UInt64 = 0
    /// The sockets that wait for room.
    private var paused: [ObjectIdentifier: ChannelHandlerContext] = [:]

    /// Makes a limit, from any thread.
    ///
    /// - Parameters:
    ///   - count: How many connections may be open.
    ///   - loop: The loop of the sockets.
    ///   - isIdle: Which connections may be closed, the oldest first, to keep room for a new one.
    /// - Returns: The limit, for `ServerBootstrap.limited`.
    package static func make(
        _ count: Int,
        on loop: any EventLoop,
        evicting isIdle: (@Sendable (any Channel) -> Bool)? = nil
    ) -> Shared {
        .makeBoxSendingValue(ConnectionLimit(count, isIdle), eventLoop: loop)
    }

    private init(_ count: Int, _ isIdle: ((any Channel) -> Bool)?) {
        self.count = count
        self.isIdle = isIdle
    }

    func apply(to listener: any Channel) throws {
        try listener.pipeline.syncOperations.addHandler(Gate(self))
    }

    /// Counts a new connection; returns false if it is to be refused.
    private func admit(_ connection: any Channel, on loop: any EventLoop) -> Bool {
        guard self.open.count < self.count || self.isIdle != nil else { return false }
        self.lastNumber += 1
        let number = self.lastNumber
        self.open[number] = connection
        connection.closeFuture.hop(to: loop).assumeIsolated().whenComplete { _ in
            self.open[number] = nil
            self.resume()
        }
        return true
    }

    private func accept(_ listener: ChannelHandlerContext) {
        guard self.open.count >= self.count, let isIdle = self.isIdle else {
            return listener.read()
        }
        let oldest = self.open.filter { isIdle($0.value) }.min { $0.key < $1.key }
        oldest?.value.close(promise: nil)
        self.pause(listener)
    }

    /// Waits for a connection to close, or for the pause to end.
    private func pause(_ listener: ChannelHandlerContext) {
        guard self.paused.updateValue(listener, forKey: ObjectIdentifier(listener)) == nil else {
            return
        }
        listener.eventLoop.assumeIsolated().scheduleTask(in: Self.retryPause) { self.resume() }
    }

    private func resume() {
        let paused = self.paused.values
        self.paused = [:]
        for listener in paused where listener.channel.isActive { self.accept(listener) }
    }

    private final class Gate: ChannelDuplexHandler {
        typealias InboundIn = any Channel
        typealias OutboundIn = Never

        private let limit: ConnectionLimit
        private var hasFailed = false

        init(_ limit: ConnectionLimit) { self.limit = limit }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let connection = Self.unwrapInboundIn(data)
            guard self.limit.admit(connection, on: context.eventLoop) else {
                return connection.close(promise: nil)
            }
            context.fireChannelRead(data)
        }

        /// A connection that cannot be accepted stays in the backlog, and would be tried again at once.
        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            if let code = (error as? IOError)?.errnoCode,
                [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(code)
            {
                self.hasFailed = true
            }
            context.fireErrorCaught(error)
        }

        func read(context: ChannelHandlerContext) {
            guard self.hasFailed else { return self.limit.accept(context) }
            self.hasFailed = false
            self.limit.pause(context)
        }
    }
}
