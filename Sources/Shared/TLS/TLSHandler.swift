package import NIOCore
import NIOPosix

/// TLS at the head of a channel's pipeline.
///
/// Nothing is passed on, either way, before the other end has met every rule; what is written until then
/// waits. After that each write is enciphered at once, so that the channel's watermarks hold as they do
/// without TLS. A failure is a `TLSError` in the pipeline, and ends the connection.
package final class TLSHandler: ChannelDuplexHandler {
    package typealias InboundIn = ByteBuffer
    package typealias InboundOut = ByteBuffer
    package typealias OutboundIn = ByteBuffer
    package typealias OutboundOut = ByteBuffer

    private enum State {
        case shakingHands
        /// The resolver is asked whether the client's names stand for its address.
        case resolving
        case open
        /// This end has said that nothing more comes from it.
        case ending
        case closed
    }

    private let tls: TLSContext
    private let session: TLSSession
    private var opened: ((any Channel) throws -> Void)?
    private var state = State.shakingHands
    private var waiting: [(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)] = []
    /// The input that came while another thread has the session; nil while the loop has it.
    private var inputDuringStep: ByteBuffer?
    /// Whether the socket's input ended during such a step.
    private var hasInputEnded = false
    private var hasSent = false
    private var isReadWanted = false
    private var hasDelivered = false
    private var timer: Scheduled<Void>?
    /// Done when close_notify has left, or has waited long enough; nil until it is written.
    private var notified: EventLoopFuture<Void>?

    /// How long a client may take over its handshake; whoever dials has a patience of its own.
    private static let patience: TimeAmount = .seconds(10)
    /// Few, so that a resolver that hangs costs no more threads than these.
    private static let resolvers: NIOThreadPool = {
        let pool = NIOThreadPool(numberOfThreads: 4)
        pool.start()
        return pool
    }()

    /// Makes the server's side.
    ///
    /// - Parameters:
    ///   - tls: How this end proves itself and whom it trusts.
    ///   - protocols: What ALPN may agree on, the preferred first.
    ///   - opened: Called when the client has met every rule, before its first bytes are passed on.
    /// - Throws: When OpenSSL has no memory.
    package init(
        serving tls: TLSContext,
        protocols: [String],
        opened: ((any Channel) throws -> Void)? = nil
    ) throws(TLSError) {
        (self.tls, self.opened) = (tls, opened)
        self.session = try TLSSession(tls, server: nil, protocols: protocols)
    }

    /// Makes the client's side, which holds the server to being `host`.
    package init(dialling host: String, _ tls: TLSContext, protocols: [String]) throws(TLSError) {
        self.tls = tls
        let name = tls.settings.serverName ?? host
        self.session = try TLSSession(tls, server: name, protocols: protocols)
    }

    /// The host that a Unix socket's server must be, as etcd's client has it: `localhost` for
    /// `/run/localhost:2379`.
    package static func host(ofSocket path: String) -> String {
        String((path.split(separator: "/").last ?? "").prefix { $0 != ":" })
    }

    /// The handler of a channel that speaks TLS; for its loop only.
    package static func of(_ channel: any Channel) -> TLSHandler? {
        try? channel.pipeline.syncOperations.handler(type: TLSHandler.self)
    }

    /// The common name of the other end's certificate, if that has one and has met every rule.
    package var commonName: String? {
        guard self.state == .open, let subject = self.session.verified?.subject else { return nil }
        return subject.commonName.isEmpty ? nil : subject.commonName
    }

    // The handshake.

    package func handlerAdded(context: ChannelHandlerContext) {
        guard self.session.server == nil else { return }
        self.timer = context.eventLoop.assumeIsolated().scheduleTask(in: Self.patience) {
            let words =
                self.state == .resolving
                ? """
                timed out resolving the names in the client's certificate to check its \
                address
                """
                : "the client's TLS handshake timed out"
            self.fail(TLSError(words), context)
        }
    }

    package func handlerRemoved(context: ChannelHandlerContext) {
        self.becomeClosed(ChannelError.ioOnClosedChannel)
    }

    package func channelActive(context: ChannelHandlerContext) {
        context.fireChannelActive()
        if self.session.server != nil, self.state == .shakingHands { self.shakeHands(context) }
    }

    private func shakeHands(_ context: ChannelHandlerContext) {
        guard let run = self.tls.handshakeRunner else {
            return self.continueHandshake(Result(catching: self.session.shakeHands), context)
        }
        self.inputDuringStep = ByteBuffer()
        // A request or an alert may precede the end of the input. A client that leaves after its first
        // message has sent neither, and its step is skipped.
        self.allowHalfClosure(self.hasSent, context)
        nonisolated(unsafe) let session = self.session
        let (channel, loop) = (context.channel, context.eventLoop)
        let done = NIOLoopBound({ self.endStep($0, context) }, eventLoop: loop)
        run(self.hasSent) {
            guard channel.isActive else { return }
            let result = Result(catching: session.shakeHands)
            loop.execute { done.value(result) }
        }
    }

    private func endStep(_ result: Result<Bool, TLSError>, _ context: ChannelHandlerContext) {
        guard self.state == .shakingHands, let input = self.inputDuringStep.take() else { return }
        self.allowHalfClosure(false, context)
        self.session.inbound.writeImmutableBuffer(input)
        self.continueHandshake(result, context)
        if self.state == .shakingHands, input.readableBytes > 0 { return self.shakeHands(context) }
        self.channelReadComplete(context: context)
        guard self.isReadWanted else { return }
        self.isReadWanted = false
        self.read(context: context)
    }

    private func allowHalfClosure(_ isAllowed: Bool, _ context: ChannelHandlerContext) {
        try? context.channel.syncOptions?.setOption(.allowRemoteHalfClosure, value: isAllowed)
    }

    private func continueHandshake(_ step: Result<Bool, TLSError>, _ context: ChannelHandlerContext)
    {
        do {
            let isComplete = try step.get()
            self.sendOwn(context)
            if isComplete, self.state == .shakingHands { self.checkAddress(context) }
        } catch {
            self.fail(error, context)
        }
    }

    private func checkAddress(_ context: ChannelHandlerContext) {
        guard self.session.server == nil, self.tls.settings.checksClientAddress,
            let certificate = self.session.verified, context.localAddress?.port != nil
        else { return self.open(context) }
        let (address, hosts) = (self.remote(context), certificate.hosts)
        if hosts.names.isEmpty && hosts.addresses.isEmpty || certificate.isValid(for: address) {
            return self.open(context)
        }
        let rule = certificate.mismatch("its source address \(address)")
        let refusal = TLSError("the client's certificate \(certificate.title) \(rule)")
        guard !hosts.names.isEmpty else { return self.fail(refusal, context) }
        self.state = .resolving
        let channel = context.channel
        let answer = Self.resolvers.runIfActive(eventLoop: context.eventLoop) {
            HostNames.cover(address, hosts.names, while: { channel.isActive })
        }
        answer.assumeIsolated().whenComplete { result in
            guard self.state == .resolving else { return }
            if case .success(true) = result {
                self.open(context)
                self.channelReadComplete(context: context)
            } else {
                self.fail(refusal, context)
            }
            if self.isReadWanted { context.read() }
        }
    }

    private func open(_ context: ChannelHandlerContext) {
        self.state = .open
        self.timer?.cancel()
        let (opened, waiting) = (self.opened, self.waiting)
        (self.opened, self.waiting) = (nil, [])
        for (bytes, promise) in waiting { self.send(bytes, promise, context) }
        if !waiting.isEmpty { context.flush() }
        do {
            try opened?(context.channel)
        } catch {
            return self.close(context: context, mode: .all, promise: nil)
        }
        self.deliver(context)
    }

    // Reading.

    package func read(context: ChannelHandlerContext) {
        let isWaiting = self.state == .resolving || self.inputDuringStep != nil
        if isWaiting { self.isReadWanted = true } else { context.read() }
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard self.state != .closed, !self.session.isEnded else { return }
        let bytes = Self.unwrapInboundIn(data)
        guard self.inputDuringStep == nil else {
            self.inputDuringStep?.writeImmutableBuffer(bytes)
            return
        }
        if self.session.inbound.readableBytes == 0 {
            self.session.inbound = bytes
        } else {
            self.session.inbound.writeImmutableBuffer(bytes)
        }
        if self.state == .shakingHands { self.shakeHands(context) } else { self.deliver(context) }
    }

    private func deliver(_ context: ChannelHandlerContext) {
        guard self.state == .open || self.state == .ending else { return }
        var plain = ByteBuffer()
        var failure: TLSError?
        do { try self.session.read(into: &plain) } catch { failure = error }
        // Held on to, the channel's buffer would have to be made anew for the next read.
        self.session.inbound = ByteBuffer()
        if plain.readableBytes > 0 {
            self.hasDelivered = true
            context.fireChannelRead(Self.wrapInboundOut(plain))
        }
        if let failure { self.fail(failure, context) } else { self.sendOwn(context) }
    }

    package func channelReadComplete(context: ChannelHandlerContext) {
        context.fireChannelReadComplete()
        guard self.inputDuringStep == nil, self.session.isEnded || self.hasInputEnded else {
            return
        }
        if (try? context.channel.syncOptions?.getOption(.allowRemoteHalfClosure)) == true {
            context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        } else if self.state == .shakingHands {
            // `channelInactive` reports it.
            context.close(promise: nil)
        } else {
            self.close(context: context, mode: .all, promise: nil)
        }
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard self.inputDuringStep != nil, event as? ChannelEvent == .inputClosed else {
            return context.fireUserInboundEventTriggered(event)
        }
        self.hasInputEnded = true
    }

    // Writing.

    package func write(
        context: ChannelHandlerContext,
        data: NIOAny,
        promise: EventLoopPromise<Void>?
    ) {
        self.send(Self.unwrapOutboundIn(data), promise, context)
    }

    private func send(
        _ bytes: ByteBuffer,
        _ promise: EventLoopPromise<Void>?,
        _ context: ChannelHandlerContext
    ) {
        switch self.state {
        case .shakingHands, .resolving: self.waiting.append((bytes, promise))
        case .ending, .closed: promise?.fail(ChannelError.ioOnClosedChannel)
        case .open:
            do {
                try self.session.write(bytes)
                context.write(self.takeOutput(), promise: promise)
            } catch {
                promise?.fail(error)
                self.fail(error, context)
            }
        }
    }

    /// Sends what TLS itself has to say.
    private func sendOwn(_ context: ChannelHandlerContext) {
        guard self.inputDuringStep == nil, self.session.outbound.readableBytes > 0 else { return }
        self.hasSent = true
        context.writeAndFlush(self.takeOutput(), promise: nil)
    }

    private func takeOutput() -> NIOAny {
        defer { self.session.outbound = ByteBuffer() }
        return Self.wrapOutboundOut(self.session.outbound)
    }

    // The end.

    package func close(
        context: ChannelHandlerContext,
        mode: CloseMode,
        promise: EventLoopPromise<Void>?
    ) {
        if self.state == .open, mode != .input {
            self.state = .ending
            self.session.end()
            // A peer that has stopped reading would not get it.
            if context.channel.isWritable { self.notified = self.sendCloseNotify(context) }
        }
        if mode == .all { self.becomeClosed(ChannelError.ioOnClosedChannel) }
        guard let notified = self.notified else {
            return context.close(mode: mode, promise: promise)
        }
        notified.assumeIsolated().whenComplete { _ in context.close(mode: mode, promise: promise) }
    }

    /// Closing discards unsent bytes, and a flush is put off while another one is under way.
    private func sendCloseNotify(_ context: ChannelHandlerContext) -> EventLoopFuture<Void> {
        let done = context.eventLoop.makePromise(of: Void.self)
        let timer = context.eventLoop.scheduleTask(in: .seconds(1)) {}
        timer.futureResult.whenComplete { _ in done.succeed() }
        context.writeAndFlush(self.takeOutput()).whenComplete { _ in timer.cancel() }
        return done.futureResult
    }

    package func channelInactive(context: ChannelHandlerContext) {
        if self.state == .shakingHands, self.session.server != nil {
            context.fireErrorCaught(
                TLSError("the server closed the connection in the TLS handshake")
            )
        }
        self.becomeClosed(ChannelError.ioOnClosedChannel)
        context.fireChannelInactive()
    }

    private func fail(_ error: TLSError, _ context: ChannelHandlerContext) {
        guard self.state != .closed else { return }
        let isDialled = self.session.server != nil
        // In TLS 1.3 a client hears of its refusal when its own handshake is over.
        if !self.hasDelivered {
            self.tls.tell(.refused(remote: self.remote(context), isDialled: isDialled, error))
        }
        let lingers = !isDialled && !self.hasDelivered
        self.state = .closed
        // The alert first: whoever hears of the error closes the connection.
        self.sendOwn(context)
        if !lingers { context.fireErrorCaught(error) }
        self.becomeClosed(error)
        guard lingers else { return context.close(promise: nil) }
        // Closed beneath a client that still sends, the connection would be reset and the alert lost.
        context.close(mode: .output, promise: nil)
        let channel = context.channel
        context.eventLoop.scheduleTask(in: .seconds(1)) { channel.close(promise: nil) }
    }

    private func becomeClosed(_ error: any Error) {
        self.state = .closed
        self.timer?.cancel()
        let waiting = self.waiting
        (self.timer, self.opened, self.waiting) = (nil, nil, [])
        for (_, promise) in waiting { promise?.fail(error) }
    }

    private func remote(_ context: ChannelHandlerContext) -> String {
        self.session.server ?? context.channel.remoteAddress?.ipAddress.map(HostNames.plain) ?? "?"
    }
}
