import CNGHTTP2
package import NIOCore

/// An ordinary HTTP request on a gRPC connection, and its response; for the event loop only.
///
/// Its handler receives pieces of the body in place of messages.
package struct HTTP2Exchange {
    package typealias Accept = (HTTP2Exchange) -> any GRPCServerStreamHandler

    package let method: String
    /// With the query.
    package let path: String
    /// Without the pseudo-headers.
    package let headers: [(String, String)]
    fileprivate let handler: ServerHandler
    fileprivate let key: StreamKey

    /// Nil once the response has ended, or the stream.
    private var call: ServerCall? {
        self.handler.call(self.key).flatMap { $0.isAnswered ? nil : $0 }
    }

    /// After this was false, the handler's `becameWritable` is called.
    package var isWritable: Bool { self.call.map(self.handler.isWritable) ?? false }

    /// Sends the head of the response, or of an interim response.
    package func begin(status: Int, headers: [(name: String, value: String)]) {
        guard let call = self.call, !call.hasResponse else { return }
        call.hasResponse = status >= 200
        let session = self.handler.session
        var provider = HTTP2Callbacks.provider(self.handler.userData(call))
        let fields = ([(name: ":status", value: "\(status)")] + headers).map {
            (name: $0.name.lowercased(), value: Array($0.value.utf8))
        }
        _ = HeaderField.withFields(UnsafeBufferPointer(start: nil, count: 0), fields) {
            status >= 200
                ? nghttp2_submit_response(session, call.id, $0, $1, &provider)
                : nghttp2_submit_headers(session, 0, call.id, nil, $0, $1, nil)
        }
        self.handler.setNeedsFlush()
    }

    /// Resets the stream instead if the client has left far too much of other responses unread.
    package func write(_ piece: ByteBuffer) {
        guard let call = self.call else { return }
        // Requests that were taken below the limit may all be answered later.
        let otherBytes = self.handler.streamPendingBytes - call.outbound.byteCount
        guard otherBytes < 2 * self.handler.unreadBytesMax else { return self.abort() }
        self.handler.streamPendingBytes += piece.readableBytes
        call.outbound.appendUnframed(piece)
        // A client that does not read is not read either.
        if !self.handler.isWritable(call) { call.isBackedUp = true }
        self.handler.resumeData(call)
    }

    package func end() {
        guard let call = self.call, call.hasResponse else { return self.abort() }
        self.handler.end(call, nil)
    }

    /// Resets the stream, which tells the client that the response is incomplete.
    package func abort() {
        guard let call = self.call else { return }
        self.handler.cutOff(call, errorCode: NGHTTP2_INTERNAL_ERROR)
    }

    package func pauseReading() { self.call?.isReadingPaused = true }

    package func resumeReading() {
        if let call = self.call { self.handler.resumeReading(call) }
    }
}

extension ServerHandler {
    /// A response may be written whole, so a client that asks and does not read needs a limit.
    fileprivate var unreadBytesMax: Int { 8 * self.options.connectionSendBufferBytes }

    private var takesExchanges: Bool { self.streamPendingBytes < self.unreadBytesMax }

    /// Tells a handler that its requests have ended.
    ///
    /// An exchange, which responds to that, waits for room.
    func deliverEnd(_ call: ServerCall) {
        guard !call.isExchange || self.takesExchanges else {
            return self.waitingExchanges.append(call.key)
        }
        call.streamHandler?.requestsEnded()
    }

    /// Continues the exchanges that waited for the connection's output to shrink.
    func resumeExchanges() {
        var count = 0
        while count < self.waitingExchanges.count, self.takesExchanges {
            if let call = self.call(self.waitingExchanges[count]) { self.takeEnd(call) }
            count += 1
        }
        if count > 0 { self.waitingExchanges.removeFirst(count) }
    }

    /// Hands over a request that is not gRPC.
    func beginExchange(_ call: ServerCall, _ accept: HTTP2Exchange.Accept) {
        guard !call.hasLongHeaders else { return self.refuseHTTP(call, status: "431") }
        guard self.takesExchanges else {
            call.isAnswered = true
            return self.reset(call, errorCode: NGHTTP2_REFUSED_STREAM)
        }
        call.isExchange = true
        call.streamHandler = accept(
            HTTP2Exchange(
                method: call.isPost ? "POST" : call.otherMethod,
                path: call.unknownPath,
                headers: call.httpHeaders,
                handler: self,
                key: call.key
            )
        )
    }
}
