public import NIOCore

/// Follows one stream on the server's event loop; every method is called there and must not block.
public protocol GRPCServerStreamHandler: AnyObject {
    /// A message came; the client is granted its bytes again when this returns, unless reading was
    /// paused.
    func received(_ message: ByteBuffer)

    /// The client sends no more; the server still may.
    func requestsEnded()

    /// A stream that was full has room again.
    func becameWritable()

    /// The stream is over, with nil if the server ended it with OK; called once, last.
    func closed(_ error: GRPCError?)
}

extension GRPCServerStreamHandler {
    public func becameWritable() {}
    public func closed(_ error: GRPCError?) {}
}

/// The server's end of one stream; usable from any thread where not said otherwise.
public struct GRPCServerStream: Sendable {
    public let context: GRPCCallContext
    package let call: ServerCallReference

    public var eventLoop: any EventLoop { self.call.loop }

    /// Whether another message should be sent now; for the event loop only.
    ///
    /// False while more than the stream's buffer limit is unsent, or anything at all on a connection
    /// whose output is full. A handler that was told false hears `becameWritable`. Nothing that is sent
    /// regardless is refused, but on a full connection the stream's further requests are held back.
    public var isWritable: Bool { self.call.isWritable }

    public func sendHeaders(_ metadata: GRPCMetadata) {
        self.call.withCall { $0.startResponse($1, headers: metadata) }
    }

    public func send(_ message: ByteBuffer) {
        self.call.withCall { $0.send($1, message) }
    }

    /// Sends one message that consists of `start` and `rest`.
    package func send(_ start: ByteBuffer, _ rest: SharedBytes) {
        self.call.withCall { $0.send($1, start, rest) }
    }

    /// Ends the call with OK once everything queued is sent.
    public func finish(trailers: GRPCMetadata = []) {
        self.call.withCall { handler, call in
            call.responseTrailers = trailers
            handler.end(call, nil)
        }
    }

    /// Ends the call with an error, after what is queued.
    public func fail(_ error: GRPCError) {
        self.call.withCall { $0.end($1, error) }
    }

    /// Holds messages back; the client's window closes as they arrive.
    public func pauseReading() {
        self.call.withCall { _, call in call.isReadingPaused = true }
    }

    /// Takes messages again, those held back first.
    public func resumeReading() {
        self.call.withCall { $0.resumeReading($1) }
    }
}
