public import NIOCore

/// Answers one unary call, from any thread; only the first answer counts.
///
/// Two words and the context: nothing is allocated for it. An answer to a call that is over, by
/// cancellation or deadline, is dropped.
public struct GRPCResponder: Sendable {
    public let context: GRPCCallContext
    /// The responder without its context, for whoever keeps many of them.
    package let call: ServerCallReference

    public func succeed(_ response: ByteBuffer, trailers: GRPCMetadata = []) {
        self.call.succeed(response, trailers: trailers)
    }

    /// Ends the call with an error; its origin is not looked at.
    public func fail(_ error: GRPCError) { self.call.fail(error) }

    /// Has `body` called on the event loop if the call is over before it is answered.
    public func onCancel(_ body: @escaping @Sendable () -> Void) { self.call.onCancel(body) }
}

/// A call of a server's connection, as other threads hold it.
package struct ServerCallReference: Sendable {
    let handler: NIOLoopBound<ServerHandler>
    package let loop: any EventLoop
    let key: StreamKey

    // For the event loop only.

    /// Whether somebody still waits for the answer.
    package var isOpen: Bool { self.handler.value.call(self.key)?.isAnswered == false }
    package var peer: String { self.handler.value.peer }

    package var isWritable: Bool {
        let handler = self.handler.value
        return handler.call(self.key).map(handler.isWritable) ?? false
    }

    /// Begins a response of a known length, whose bytes follow by `send`; the last of them ends the call.
    ///
    /// `onWritable` is called when there is room after `isWritable` was false.
    package func begin(length: Int, onWritable: @escaping () -> Void) {
        let handler = self.handler.value
        guard let call = handler.call(self.key) else { return }
        handler.beginAnswer(call, length: length, onWritable: onWritable)
    }

    package func send(_ piece: ByteBuffer) {
        let handler = self.handler.value
        if let call = handler.call(self.key) { handler.continueAnswer(call, with: piece) }
    }

    package func observe(by observer: any OutputObserver) {
        let handler = self.handler.value
        if let call = handler.call(self.key) { handler.observe(call, by: observer) }
    }

    // For any thread.

    /// Ends a call that changes nothing, and discards what it has not sent, even if it was answered.
    package func abandonRead(_ error: GRPCError) { self.withCall { $0.abandonRead($1, error) } }

    package func succeed(_ response: ByteBuffer, trailers: GRPCMetadata = []) {
        // On the loop no closure need be made, which a busy server would notice.
        guard self.loop.inEventLoop else {
            self.withCall { $0.answer($1, with: response, trailers: trailers) }
            return
        }
        let handler = self.handler.value
        if let call = handler.call(self.key) {
            handler.answer(call, with: response, trailers: trailers)
        }
    }

    package func fail(_ error: GRPCError) {
        self.withCall { $0.end($1, error) }
    }

    package func onCancel(_ body: @escaping @Sendable () -> Void) {
        self.withCall { _, call in
            call.onCancel = body
        } orElse: {
            body()
        }
    }

    /// Runs `body` on the event loop, at once when already there, if the call is still open.
    func withCall(
        _ body: @escaping @Sendable (ServerHandler, ServerCall) -> Void,
        orElse gone: @escaping @Sendable () -> Void = {}
    ) {
        if self.loop.inEventLoop {
            self.run(body, gone)
        } else {
            self.loop.execute { self.run(body, gone) }
        }
    }

    private func run(_ body: (ServerHandler, ServerCall) -> Void, _ gone: () -> Void) {
        let handler = self.handler.value
        guard let call = handler.call(self.key) else {
            gone()
            return
        }
        body(handler, call)
    }
}
