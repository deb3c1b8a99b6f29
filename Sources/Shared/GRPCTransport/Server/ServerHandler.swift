import CNGHTTP2
import NIOCore

/// The server's side of one connection: takes requests to their methods and answers back.
final class ServerHandler: HTTP2Handler {
    let options: GRPCServerOptions
    let table: MethodTable
    let peer: String
    let commonName: String?
    /// Takes the requests that are not gRPC; without it they are refused.
    var acceptExchange: HTTP2Exchange.Accept?

    private let ended: @Sendable () -> Void

    /// Unsent bytes of unary responses, each counted up to a limit, and the calls that wait for them to
    /// shrink.
    var unaryPendingBytes = 0
    var waitingDispatches: [StreamKey] = []
    /// The same for responses with an observer, which their handler limits and no call waits for.
    var observedPendingBytes = 0

    /// Unsent bytes of streams, as their senders see them.
    var streamPendingBytes = 0
    /// Complete HTTP requests that wait for those to shrink.
    var waitingExchanges: [StreamKey] = []

    /// The calls whose output has changed since it last paused.
    var changedCalls: [StreamKey] = []

    // The ping policy's state; see `pingReceived`.
    private var pingStrikes = 0
    private var lastPingAt: NIODeadline?
    private var hasSentSincePing = false

    private var shutdown = Shutdown.none
    private var isStopping = false
    private var handshakeTimer: Scheduled<Void>?

    private enum Shutdown {
        case none
        /// The client was told not to begin calls, and asked to say that it has heard.
        case announced
        /// The client was told which streams are still answered, and will send the later ones again.
        case draining
    }

    /// The payload of the ping that follows a shutdown notice.
    private static let shutdownPing: UInt64 = 0x7465_726E_646F_776E

    init(
        loop: any EventLoop,
        options: GRPCServerOptions,
        table: MethodTable,
        peer: String,
        commonName: String?,
        ended: @escaping @Sendable () -> Void
    ) {
        self.options = options
        self.table = table
        self.peer = peer
        self.commonName = commonName
        self.ended = ended
        super.init(
            loop: loop,
            session: HTTP2SessionFactory.server(
                resetBurst: options.streamResetBurst,
                resetRate: options.streamResetsPerSecond
            ),
            prefaceBytes: Int(NGHTTP2_CLIENT_MAGIC_LEN),
            keepalive: Keepalive(
                interval: options.keepaliveInterval,
                timeout: options.keepaliveTimeout,
                withoutStreams: true
            )
        )
    }

    override func makeStream(slot: UInt32) -> HTTP2Stream { ServerCall(slot: slot) }

    override func started() {
        let none = UInt8(NGHTTP2_FLAG_NONE.rawValue)
        let settings =
            [
                Self.setting(
                    NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS,
                    self.options.maxConcurrentStreams
                ),
                Self.setting(
                    NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE,
                    UInt32(self.options.streamWindowBytes)
                ),
                Self.setting(NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, UInt32(Self.headerBytesMax)),
            ] + StreamPriority.settings
        nghttp2_submit_settings(self.session, none, settings, settings.count)
        let window = Int32(self.options.connectionWindowBytes)
        nghttp2_session_set_local_window_size(self.session, none, 0, window)
        self.handshakeTimer = self.loop.assumeIsolated().scheduleTask(
            in: self.options.handshakeTimeout
        ) {
            self.fail("timed out waiting for the HTTP/2 preface")
        }
    }

    private static func setting(
        _ id: nghttp2_settings_id,
        _ value: UInt32
    ) -> nghttp2_settings_entry {
        nghttp2_settings_entry(settings_id: Int32(id.rawValue), value: value)
    }

    override func settingsReceived() {
        self.handshakeTimer?.cancel()
        self.handshakeTimer = nil
    }

    func call(_ key: StreamKey) -> ServerCall? {
        guard !self.isClosed else { return nil }
        return self.stream(key).map { unsafeDowncast($0, to: ServerCall.self) }
    }

    // Requests, in ServerHandler+Requests.

    override func headersBegan(streamID: Int32, isRequest: Bool) -> Int32 {
        // nghttp2 passes on new streams until the GOAWAY that excludes them has been sent.
        guard isRequest, !self.isClosed, self.shutdown != .draining else { return 0 }
        self.lastAcceptedStreamID = streamID
        let stream = self.allocate()
        stream.id = streamID
        nghttp2_session_set_stream_user_data(self.session, streamID, self.userData(stream))
        StreamPriority.makeIncremental(streamID, of: self.session)
        return 0
    }

    override func header(
        _ stream: HTTP2Stream,
        name: UnsafeBufferPointer<UInt8>,
        value: UnsafeBufferPointer<UInt8>
    ) {
        self.takeHeader(unsafeDowncast(stream, to: ServerCall.self), name: name, value: value)
    }

    override func headersEnded(_ stream: HTTP2Stream, endsStream: Bool) {
        self.takeHeadersEnd(unsafeDowncast(stream, to: ServerCall.self), endsStream: endsStream)
    }

    override func received(_ stream: HTTP2Stream, bytes: UnsafeRawBufferPointer) {
        self.takeData(unsafeDowncast(stream, to: ServerCall.self), bytes)
    }

    override func remoteEnded(_ stream: HTTP2Stream) {
        self.takeEnd(unsafeDowncast(stream, to: ServerCall.self))
    }

    // Responses, in ServerHandler+Responses.

    override func headersSent(_ stream: HTTP2Stream, endsStream: Bool) {
        self.hasSentSincePing = true
        // The call is over, whatever the client would still send (RFC 9113 §8.1).
        if endsStream, !stream.remoteEnded { self.reset(stream, errorCode: NGHTTP2_NO_ERROR) }
    }

    override func headersTooLong(_ stream: HTTP2Stream, isTrailers: Bool) {
        let key = stream.key
        // nghttp2 has yet to finish with the frame that it did not send.
        self.loop.assumeIsolated().execute {
            if let call = self.call(key) { self.endWithoutMetadata(call, isTrailers: isTrailers) }
        }
    }

    override func dataSent(_ stream: HTTP2Stream, count: Int) {
        self.hasSentSincePing = true
        if self.isStopping, self.hasLongOutput { self.lingers = true }
        self.noteSent(unsafeDowncast(stream, to: ServerCall.self), count)
    }

    override func lastDataTaken(_ stream: HTTP2Stream, flags: inout UInt32) {
        let call = unsafeDowncast(stream, to: ServerCall.self)
        guard !call.isExchange else { return }
        flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM.rawValue
        self.submitTrailers(call)
    }

    override func flushed() {
        self.dispatchWaiting()
        self.resumeExchanges()
    }

    override func outputPaused() {
        guard !self.changedCalls.isEmpty else { return }
        for key in self.changedCalls {
            guard let call = self.call(key) else { continue }
            call.hasChangedOutput = false
            if call.outbound.byteCount > 0 { call.outbound.detach() }
        }
        self.changedCalls.removeAll(keepingCapacity: true)
    }

    override var hasLongOutput: Bool {
        let unsent = self.unaryPendingBytes + self.observedPendingBytes + self.streamPendingBytes
        return unsent > Self.shortOutputBytes
    }

    override func expired(_ stream: HTTP2Stream) {
        let call = unsafeDowncast(stream, to: ServerCall.self)
        guard !call.isAnswered else { return }
        self.giveUp(
            call,
            GRPCError(code: .deadlineExceeded, message: "context deadline exceeded")
        )
    }

    override func closed(_ stream: HTTP2Stream, errorCode: UInt32) {
        self.forget(unsafeDowncast(stream, to: ServerCall.self))
        // The record is freed when this returns.
        if self.shutdown == .draining, self.liveStreams == 1 { self.closeSoon() }
    }

    override func connectionClosed() {
        self.handshakeTimer?.cancel()
        for stream in self.slots where stream.id != 0 {
            self.forget(unsafeDowncast(stream, to: ServerCall.self))
            self.free(stream)
        }
        self.ended()
    }

    // The connection.

    /// Holds a client's pings to the policy grpc-go enforces: those that follow something the
    /// server sent are free (bandwidth estimation pings once a round trip), others must keep their
    /// distance.
    override func pingReceived(isAcknowledgement: Bool, data: UInt64) {
        if isAcknowledgement {
            if data == Self.shutdownPing { self.finishAnnouncement() }
            return
        }
        guard let strikesMax = self.options.keepaliveStrikesMax else { return }
        let now = NIODeadline.now()
        defer { self.lastPingAt = now }
        if self.hasSentSincePing {
            self.hasSentSincePing = false
            self.pingStrikes = 0
            return
        }
        let isIdle = self.liveStreams == 0 && !self.options.keepalivePermittedWithoutStreams
        let distance = isIdle ? TimeAmount.hours(2) : self.options.keepaliveMinimumInterval
        if let last = self.lastPingAt, last + distance > now { self.pingStrikes += 1 }
        if self.pingStrikes > strikesMax {
            self.goAway(NGHTTP2_ENHANCE_YOUR_CALM, "too_many_pings")
        }
    }

    private func goAway(_ code: nghttp2_error_code, _ debug: String) {
        self.shutdown = .draining
        let bytes = Array(debug.utf8)
        nghttp2_submit_goaway(
            self.session,
            UInt8(NGHTTP2_FLAG_NONE.rawValue),
            self.lastAcceptedStreamID,
            code.rawValue,
            bytes,
            bytes.count
        )
        if code != NGHTTP2_NO_ERROR { self.closeSoon() }
        self.setNeedsFlush()
    }

    private func closeSoon() {
        self.closesAfterFlush = true
        self.setNeedsFlush()
    }

    /// Lets open calls end and no new one begin.
    ///
    /// First a notice with the highest stream id and a ping; only when the ping is answered are
    /// the streams named that will be processed, so that none that was already on its way is lost
    /// (RFC 9113 §6.8).
    func shutDownGracefully() {
        guard !self.isClosed, self.shutdown == .none else { return }
        self.shutdown = .announced
        self.isStopping = true
        nghttp2_submit_shutdown_notice(self.session)
        var payload = Self.shutdownPing
        withUnsafeBytes(of: &payload) { bytes in
            _ = nghttp2_submit_ping(
                self.session,
                UInt8(NGHTTP2_FLAG_NONE.rawValue),
                bytes.assumingMemoryBound(to: UInt8.self).baseAddress
            )
        }
        self.setNeedsFlush()
    }

    private func finishAnnouncement() {
        guard self.shutdown == .announced else { return }
        self.goAway(NGHTTP2_NO_ERROR, "")
        if self.liveStreams == 0 { self.closeSoon() }
    }

    func closeNow() {
        self.fail("the server is shutting down")
    }
}
