import Basics
import EtcdAPI
import GRPCTransport
import Listening
import NIOCore

/// A stream that came as JSON: requests are objects that follow each other, answers are lines.
///
/// The status is that of the first line, and is sent with it.
final class GatewayStream: HTTPReader, StreamOutlet {
    let context: CallContext
    private let gateway: Gateway
    private let route: GatewayRoute
    private let reply: HTTPReply
    private var handler: (any StreamHandler)?
    private var splitter = JSONSplitter()
    private var hasRequest = false
    private var alarm: Scheduled<Void>?
    /// How many answers are being written beside the loop.
    private var unwritten = 0
    private var isOver = false
    private var failure: GRPCError?

    init(
        _ gateway: Gateway,
        _ route: GatewayRoute,
        _ method: Method,
        _ context: CallContext,
        _ reply: HTTPReply
    ) {
        self.gateway = gateway
        self.route = route
        self.context = context
        self.reply = reply
        self.alarm = gateway.alarm(for: context, self.fail)
        self.handler = gateway.member.open(method, self)
    }

    // Requests.

    func received(_ piece: ByteBuffer) {
        do throws(GRPCError) {
            for byte in piece.readableBytesView where !self.isOver {
                if let text = try self.split(byte) { try self.take(text) }
            }
            try self.gateway.check(textBytes: self.splitter.begun.count)
        } catch {
            self.refuse(error)
        }
    }

    private func split(_ byte: UInt8) throws(GRPCError) -> [UInt8]? {
        do throws(JSONError) {
            return try self.splitter.take(byte)
        } catch {
            throw .unreadable(self.route.request, error)
        }
    }

    private func take(_ text: [UInt8]) throws(GRPCError) {
        self.hasRequest = true
        self.handler?.received(try self.gateway.request(text, self.route.request))
    }

    func bodyEnded() {
        guard !self.isOver else { return }
        let rest = self.splitter.begun
        do throws(GRPCError) {
            // An object that has not ended is refused by its reader.
            if !rest.isEmpty || !self.hasRequest && !self.route.shape.clientStreams {
                try self.take(rest)
            }
            if !self.isOver { self.handler?.requestsEnded() }
        } catch {
            self.refuse(error)
        }
    }

    /// A call of one request becomes a stream when that has been read, and is refused as any other call
    /// until then.
    private func refuse(_ error: GRPCError) {
        let hasAnswers = self.reply.hasBegun || self.unwritten > 0
        if !self.route.shape.clientStreams, !hasAnswers {
            self.reply.send(self.gateway.dialect.response(to: error))
        }
        self.fail(error)
    }

    func pauseReading() { self.reply.pauseReading(true) }
    func resumeReading() { self.reply.pauseReading(false) }

    // Answers.

    var isWritable: Bool { !self.isOver && self.unwritten == 0 && self.reply.isWritable }

    func becameWritable() {
        if self.isWritable { self.handler?.becameWritable() }
    }

    func send(_ message: ByteBuffer) {
        guard !self.isOver else { return }
        var isLater = false
        self.unwritten += 1
        self.gateway.write(message, self.route.response, isLine: true, follows: self.unwritten > 1)
        { text in
            self.unwritten -= 1
            switch text {
            case .success(let line): self.write(line, status: 200)
            case .failure(let error): self.fail(error)
            }
            guard isLater else { return }
            if self.isOver { self.endIfWritten() } else { self.becameWritable() }
        }
        isLater = true
    }

    private func write(_ line: [UInt8], status: Int) {
        self.reply.begin(self.gateway.dialect.response([], status: status))
        self.reply.write(line)
    }

    // The end.

    func succeed() { self.end(nil) }
    func fail(_ error: GRPCError) { self.end(error) }
    func closed() { self.end(.callerLeft) }

    private func end(_ failure: GRPCError?) {
        guard !self.isOver else { return }
        self.isOver = true
        self.failure = failure
        self.alarm?.cancel()
        self.endIfWritten()
        // The handler may be the one who ends it, and is not to be called back meanwhile.
        self.gateway.member.loop.assumeIsolated().execute {
            self.handler?.closed(failure)
            self.handler = nil
        }
    }

    private func endIfWritten() {
        guard self.unwritten == 0 else { return }
        let dialect = self.gateway.dialect
        let line = self.failure.map(dialect.line(of:)) ?? []
        // The gateway of 3.6 names a type of content with the first line.
        if line.isEmpty, dialect == .from36 { self.reply.begin(.empty(200)) }
        self.write(line, status: dialect.status(of: self.failure?.code ?? .ok))
        self.reply.end()
    }
}
