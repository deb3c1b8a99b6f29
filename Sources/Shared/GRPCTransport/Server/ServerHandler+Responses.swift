import CNGHTTP2
import NIOCore

/// The header fields every response shares, built once for the process.
private struct ResponseFields: @unchecked Sendable {
    // Never written after init, never freed.
    static let shared = ResponseFields()

    let headers: UnsafeBufferPointer<nghttp2_nv>
    let success: UnsafeBufferPointer<nghttp2_nv>
    let none = UnsafeBufferPointer<nghttp2_nv>(start: nil, count: 0)

    private init() {
        self.headers = Self.keep([
            HeaderField.fixed(StaticBytes(":status"), StaticBytes("200")),
            HeaderField.fixed(StaticBytes("content-type"), StaticBytes("application/grpc")),
        ])
        self.success = Self.keep([
            HeaderField.fixed(StaticBytes("grpc-status"), StaticBytes("0"))
        ])
    }

    private static func keep(_ fields: [nghttp2_nv]) -> UnsafeBufferPointer<nghttp2_nv> {
        let kept = UnsafeMutableBufferPointer<nghttp2_nv>.allocate(capacity: fields.count)
        _ = kept.initialize(from: fields)
        return UnsafeBufferPointer(kept)
    }
}

extension ServerHandler {
    func answer(_ call: ServerCall, with response: ByteBuffer, trailers: GRPCMetadata) {
        guard !call.isAnswered else { return }
        guard response.readableBytes <= self.options.maxSendBytes else {
            self.end(
                call,
                .sendingTooLarge(response.readableBytes, limit: self.options.maxSendBytes)
            )
            return
        }
        call.isAnswered = true
        call.onCancel = nil
        call.responseTrailers = trailers
        call.outbound.append(response)
        call.outboundEnded = true
        self.recount(call)
        self.noteQueued(call)
        self.startResponse(call, headers: [])
    }

    /// Begins a unary response whose bytes follow by `continueAnswer`.
    func beginAnswer(_ call: ServerCall, length: Int, onWritable: @escaping () -> Void) {
        guard !call.isAnswered else { return }
        guard length <= self.options.maxSendBytes else {
            return self.end(call, .sendingTooLarge(length, limit: self.options.maxSendBytes))
        }
        call.onWritable = onWritable
        call.outbound.begin(length: length)
        self.recount(call)
        self.startResponse(call, headers: [])
    }

    func continueAnswer(_ call: ServerCall, with piece: ByteBuffer) {
        guard !call.isAnswered else { return }
        call.outbound.appendPiece(piece)
        self.noteQueued(call)
        if call.outbound.missingBytes == 0 { self.end(call, nil) } else { self.resumeData(call) }
    }

    private func noteQueued(_ call: ServerCall) {
        call.observer?.noteOutput(sentBytes: 0, hasUnsent: true)
        self.detachIfUnsent(call)
    }

    /// Has the call's messages copied out of larger blocks, if the next flush leaves them waiting.
    private func detachIfUnsent(_ call: ServerCall) {
        guard !call.hasChangedOutput else { return }
        call.hasChangedOutput = true
        self.changedCalls.append(call.key)
    }

    /// Counts what a unary call has yet to send against the connection's limit.
    private func recount(_ call: ServerCall) {
        let unsent = call.outbound.byteCount + call.outbound.missingBytes
        let counted = min(unsent, self.options.responseCountedBytesMax)
        self.count(counted, for: call)
    }

    private func count(_ bytes: Int, for call: ServerCall) {
        if call.observer == nil {
            self.unaryPendingBytes += bytes - call.countedBytes
        } else {
            self.observedPendingBytes += bytes - call.countedBytes
        }
        call.countedBytes = bytes
    }

    /// Gives a call an observer; a unary call must not have output yet.
    func observe(_ call: ServerCall, by observer: any OutputObserver) {
        guard !call.isAnswered else { return }
        call.observer = observer
        observer.noteOutput(sentBytes: 0, hasUnsent: call.outbound.byteCount > 0)
    }

    func startResponse(_ call: ServerCall, headers: GRPCMetadata) {
        guard !call.hasResponse else { return }
        call.hasResponse = true
        var provider = HTTP2Callbacks.provider(self.userData(call))
        let fields = ResponseFields.shared.headers
        if headers.isEmpty {
            nghttp2_submit_response(
                self.session,
                call.id,
                fields.baseAddress,
                fields.count,
                &provider
            )
        } else {
            _ = HeaderField.withFields(fields, Self.wire(headers)) { fields, count in
                nghttp2_submit_response(self.session, call.id, fields, count, &provider)
            }
        }
        self.setNeedsFlush()
    }

    func send(_ call: ServerCall, _ message: ByteBuffer, _ shared: SharedBytes? = nil) {
        guard !call.isAnswered else { return }
        let size = message.readableBytes + (shared?.count ?? 0)
        guard size <= self.options.maxSendBytes else {
            self.giveUp(call, .sendingTooLarge(size, limit: self.options.maxSendBytes))
            return
        }
        self.streamPendingBytes += size + 5
        if let shared {
            call.outbound.append(message, shared)
        } else {
            call.outbound.append(message)
        }
        self.noteQueued(call)
        // A client that asks and does not read must not take the whole process's memory.
        if self.isConnectionFull, call.bridge == nil,
            call.outbound.byteCount >= self.options.streamSendBufferBytes
        {
            call.isBackedUp = true
            call.owesWritable = true
        }
        self.startResponse(call, headers: [])
        self.resumeData(call)
    }

    private var isConnectionFull: Bool {
        self.streamPendingBytes >= self.options.connectionSendBufferBytes
    }

    /// Whether a call has less unsent than a limit.
    ///
    /// On a full connection it may have nothing unsent, but it never waits for other streams.
    private func hasRoom(_ call: ServerCall, below limit: Int) -> Bool {
        call.outbound.byteCount < (self.isConnectionFull ? 1 : limit)
    }

    func isWritable(_ call: ServerCall) -> Bool {
        let hasRoom = self.hasRoom(call, below: self.options.streamSendBufferBytes)
        if !hasRoom { call.owesWritable = true }
        return hasRoom && !call.isAnswered
    }

    /// Settles how a call ends; what is queued goes out first.
    func end(_ call: ServerCall, _ failure: GRPCError?) {
        guard !call.isAnswered else { return }
        call.isAnswered = true
        call.onCancel = nil
        call.failure = failure
        // No status can follow half a message.
        guard call.outbound.missingBytes == 0 else {
            return self.cutOff(call, errorCode: Self.resetCode(call, failure))
        }
        call.outboundEnded = true
        if call.hasResponse {
            self.resumeData(call)
        } else {
            call.hasResponse = true
            self.submitTrailersOnly(call)
        }
    }

    /// Ends a call its handler has not ended, and lets the handler know.
    ///
    /// A status would have to wait behind what is unsent, so a call with unsent messages is reset.
    func giveUp(_ call: ServerCall, _ failure: GRPCError) {
        guard !call.isAnswered else { return }
        let onCancel = call.onCancel
        if !call.outbound.isEmpty {
            self.cutOff(call, errorCode: Self.resetCode(call, failure))
        } else {
            self.end(call, failure)
        }
        self.tellHandler(of: call, failure, onCancel)
    }

    /// Ends a read whose client does not take its output, so that the client sees Unavailable.
    ///
    /// The client may repeat the call by itself, so it must be one that changes nothing.
    func abandonRead(_ call: ServerCall, _ failure: GRPCError) {
        guard !call.outbound.isEmpty else { return self.giveUp(call, failure) }
        let onCancel = call.onCancel
        self.cutOff(call, errorCode: NGHTTP2_REFUSED_STREAM)
        self.tellHandler(of: call, failure, onCancel)
    }

    /// Resets a call and frees its output at once, because a full socket may never take the reset.
    func cutOff(_ call: ServerCall, errorCode: nghttp2_error_code) {
        call.isAnswered = true
        call.onCancel = nil
        call.onWritable = nil
        self.uncount(call)
        call.outbound.removeAll()
        call.observer = nil
        self.reset(call, errorCode: errorCode)
    }

    private func uncount(_ call: ServerCall) {
        self.count(0, for: call)
        if !call.isUnary { self.streamPendingBytes -= call.outbound.byteCount }
    }

    private func tellHandler(
        of call: ServerCall,
        _ failure: GRPCError,
        _ onCancel: (@Sendable () -> Void)?
    ) {
        onCancel?()
        call.bridge?.refuseSending(failure)
        call.bridge?.end(failure, discarding: true)
        call.task?.cancel()
        let handler = call.streamHandler
        call.streamHandler = nil
        handler?.closed(failure)
    }

    /// The HTTP/2 error that stands for a status which cannot be sent.
    ///
    /// Clients report REFUSED_STREAM as Unavailable and may repeat the call. So the answer to a write
    /// must never be ended with Unavailable or OutOfRange. A repeated read also learns if it is out of range.
    private static func resetCode(_ call: ServerCall, _ failure: GRPCError?) -> nghttp2_error_code {
        switch failure?.code {
        case .resourceExhausted?: NGHTTP2_ENHANCE_YOUR_CALM
        case .unavailable?, .outOfRange?:
            call.outbound.missingBytes > 0 ? NGHTTP2_REFUSED_STREAM : NGHTTP2_CANCEL
        default: NGHTTP2_CANCEL
        }
    }

    func forget(_ call: ServerCall) {
        self.uncount(call)
        let wasCut = !call.isAnswered || !call.outbound.isEmpty
        let failure =
            wasCut
            ? GRPCError(code: .cancelled, message: "the client cancelled the call or disconnected")
            : call.failure
        if wasCut, !call.isAnswered { call.onCancel?() }
        if let bridge = call.bridge {
            let words = GRPCError(code: .cancelled, message: "the call has ended")
            bridge.refuseSending(failure ?? words)
            bridge.end(failure ?? words, discarding: true)
            call.task?.cancel()
        }
        let handler = call.streamHandler
        call.streamHandler = nil
        handler?.closed(failure)
    }

    func noteSent(_ call: ServerCall, _ count: Int) {
        if call.isUnary {
            self.recount(call)
        } else {
            self.streamPendingBytes -= count
            call.bridge?.sent(count)
        }
        call.observer?.noteOutput(sentBytes: count, hasUnsent: call.outbound.byteCount > 0)
        guard call.owesWritable,
            self.hasRoom(call, below: self.options.streamSendBufferBytes / 2 + 1)
        else { return }
        call.owesWritable = false
        self.detachIfUnsent(call)
        // The handler will send, which must not happen inside nghttp2's own sending.
        let key = call.key
        self.loop.assumeIsolated().execute {
            if let call = self.call(key) { self.becameWritable(call) }
        }
    }

    private func becameWritable(_ call: ServerCall) {
        if call.isBackedUp {
            call.isBackedUp = false
            self.deliverHeld(call)
        }
        call.onWritable?()
        call.streamHandler?.becameWritable()
    }

    // Statuses on the wire.

    /// Submits the trailers of a call whose last message has been taken.
    func submitTrailers(_ call: ServerCall) {
        if call.failure == nil, call.responseTrailers.isEmpty {
            let fields = ResponseFields.shared.success
            nghttp2_submit_trailer(self.session, call.id, fields.baseAddress, fields.count)
            return
        }
        _ = HeaderField.withFields(ResponseFields.shared.none, Self.status(call)) { fields, count in
            nghttp2_submit_trailer(self.session, call.id, fields, count)
        }
    }

    private func submitTrailersOnly(_ call: ServerCall) {
        let fields = ResponseFields.shared.headers
        _ = HeaderField.withFields(fields, Self.status(call)) { fields, count in
            nghttp2_submit_response(self.session, call.id, fields, count, nil)
        }
        self.setNeedsFlush()
    }

    /// Ends a call whose metadata was too long to be sent, with a status that says so.
    func endWithoutMetadata(_ call: ServerCall, isTrailers: Bool) {
        call.isAnswered = true
        call.onCancel = nil
        call.outboundEnded = true
        call.responseTrailers = []
        call.failure = .sendingLongHeaders(limit: Self.headerBytesMax)
        if isTrailers { self.submitTrailers(call) } else { self.submitTrailersOnly(call) }
        self.setNeedsFlush()
    }

    /// Answers a request that is not gRPC, in HTTP's terms.
    func refuseHTTP(_ call: ServerCall, status: String) {
        call.isAnswered = true
        call.hasResponse = true
        let fields = [(name: ":status", value: Array(status.utf8))]
        _ = HeaderField.withFields(ResponseFields.shared.none, fields) { fields, count in
            nghttp2_submit_response(self.session, call.id, fields, count, nil)
        }
        self.setNeedsFlush()
    }

    private static func status(_ call: ServerCall) -> [(name: String, value: [UInt8])] {
        let code = call.failure?.code.rawValue ?? 0
        var fields = [(name: "grpc-status", value: Array("\(code)".utf8))]
        if let failure = call.failure {
            fields.append((name: "grpc-message", value: GRPCMessageText.encode(failure.message)))
            fields += Self.wire(failure.trailers)
        }
        return fields + Self.wire(call.responseTrailers)
    }

    private static func wire(_ metadata: GRPCMetadata) -> [(name: String, value: [UInt8])] {
        metadata.entries.map { (name: $0.name, value: GRPCMetadata.wireValue($0)) }
    }
}
