import GRPCTransport
import NIOCore

/// Stands between a port and the member's end of a stream, and counts what passes.
final class CountedStream: StreamSink, StreamHandler {
    /// Nil while the stream is not admitted, and once it is over.
    var handler: (any StreamHandler)?
    private let member: Member
    private let method: Int
    private let began: Int64
    private let sink: any StreamSink
    /// What came while the handler was not to hear it, with nil for the end of the requests.
    private var held: [ByteBuffer?]?

    private var retainedToken: String?

    init(_ member: Member, _ method: Method, _ sink: any StreamSink) {
        self.member = member
        self.method = method.number
        self.began = member.now
        self.sink = sink
        member.counts.methods[method.number].started += 1
    }

    /// Has the member remember the check of the stream's token for as long as the stream is open.
    func retainToken() {
        guard self.handler != nil, let verifier = self.member.tokenVerifier,
            let token = self.context.token
        else { return }
        verifier.retain(token)
        self.retainedToken = token
    }

    /// Keeps requests from the handler until `release`.
    func hold() {
        self.held = []
        self.sink.pauseReading()
    }

    func release() {
        for message in self.held.take() ?? [] { self.pass(message) }
        self.sink.resumeReading()
    }

    private func pass(_ message: ByteBuffer?) {
        if self.held?.append(message) != nil { return }
        if let message { self.handler?.received(message) } else { self.handler?.requestsEnded() }
    }

    // From the port.

    func received(_ message: ByteBuffer) {
        self.member.countReceived(message, self.method)
        self.pass(message)
    }

    func requestsEnded() { self.pass(nil) }
    func becameWritable() { self.handler?.becameWritable() }

    func closed(_ error: GRPCError?) {
        self.member.countEnd(error?.code ?? .ok, self.method, began: self.began)
        self.handler?.closed(error)
        self.handler = nil
        if let token = self.retainedToken.take() { self.member.tokenVerifier?.release(token) }
    }

    // To the port.

    var context: CallContext { self.sink.context }
    var isWritable: Bool { self.sink.isWritable }

    func send(_ message: ByteBuffer) {
        self.member.countSent(bytes: message.readableBytes, self.method)
        self.sink.send(message)
    }

    func send(_ message: ResponseBytes) {
        self.member.countSent(bytes: message.count, self.method)
        self.sink.send(message)
    }

    func send(_ start: ByteBuffer, _ rest: SharedBytes) {
        self.member.countSent(bytes: start.readableBytes + rest.count, self.method)
        self.sink.send(start, rest)
    }

    func succeed() { self.sink.succeed() }
    func fail(_ error: GRPCError) { self.sink.fail(error) }
    func pauseReading() { self.sink.pauseReading() }
    func resumeReading() { self.sink.resumeReading() }
    func hold(_ share: ResponseShare) { self.sink.hold(share) }
}

extension Member {
    func countReceived(_ message: ByteBuffer, _ method: Int) {
        self.counts.methods[method].received &+= 1
        self.counts.receivedBytes &+= message.readableBytes
    }

    func countSent(bytes: Int, _ method: Int) {
        self.counts.methods[method].sent &+= 1
        self.counts.sentBytes &+= bytes
    }

    func countEnd(_ code: GRPCStatusCode, _ method: Int, began: Int64) {
        self.counts.methods[method].end(with: code, after: self.now - began)
        if self.configuration.timesCalls { self.counts.methods[method].times.add(self.now - began) }
    }
}
