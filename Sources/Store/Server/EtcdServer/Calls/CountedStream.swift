import GRPCTransport
import NIOCore

/// Stands between a port and the member's end of a stream, and counts what passes.
final class CountedStream: StreamOutlet, StreamHandler {
    /// Nil while the stream is not admitted, and once it is over.
    var handler: (any StreamHandler)?
    private let member: Member
    private let method: Int
    private let began: Int64
    private let outlet: any StreamOutlet
    /// What came while the handler was not to hear it, with nil for the end of the requests.
    private var held: [ByteBuffer?]?

    private var retainedToken: String?

    init(_ member: Member, _ method: Method, _ outlet: any StreamOutlet) {
        self.member = member
        self.method = method.number
        self.began = member.now
        self.outlet = outlet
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
        self.outlet.pauseReading()
    }

    func release() {
        for message in self.held.take() ?? [] { self.pass(message) }
        self.outlet.resumeReading()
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

    var context: CallContext { self.outlet.context }
    var isWritable: Bool { self.outlet.isWritable }

    func send(_ message: ByteBuffer) {
        self.member.countSent(bytes: message.readableBytes, self.method)
        self.outlet.send(message)
    }

    func send(_ message: ResponseBytes) {
        self.member.countSent(bytes: message.count, self.method)
        self.outlet.send(message)
    }

    func send(_ start: ByteBuffer, _ rest: SharedBytes) {
        self.member.countSent(bytes: start.readableBytes + rest.count, self.method)
        self.outlet.send(start, rest)
    }

    func succeed() { self.outlet.succeed() }
    func fail(_ error: GRPCError) { self.outlet.fail(error) }
    func pauseReading() { self.outlet.pauseReading() }
    func resumeReading() { self.outlet.resumeReading() }
    func hold(_ share: ResponseShare) { self.outlet.hold(share) }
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
