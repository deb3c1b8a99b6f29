import Basics
import EtcdAPI
import GRPCTransport
import HTTP
import NIOCore
import StoreBasics

/// A stream that came as JSON: requests are objects that follow each other, answers are lines.
///
/// The status is that of the first line, and is sent with it.
final class GatewayStream: HTTPReader, StreamSink {
    let context: CallContext
    private let gateway: Gateway
    private let route: GatewayRoute
    private let reply: any ResponseWriter
    private var handler: (any StreamHandler)?
    private var decoder = TextDecoder()
    private var splitter = JSONSplitter()
    private var hasRequest = false
    private var hasBodyEnded = false
    private var alarm: Scheduled<Void>?
    private let output: GatewayOutput
    private var hasAnswers = false
    private var isOver = false

    init(
        _ gateway: Gateway,
        _ route: GatewayRoute,
        _ method: Method,
        _ context: CallContext,
        _ reply: any ResponseWriter
    ) {
        self.gateway = gateway
        self.route = route
        self.context = context
        self.reply = reply
        self.output = GatewayOutput(gateway, route.response, reply, hasLines: true)
        self.output.onWritable = { [weak self] in
            if self?.isOver == false { self?.handler?.becameWritable() }
        }
        self.alarm = gateway.alarm(for: context, self.fail)
        self.handler = gateway.member.open(method, self)
    }

    // Requests.

    func received(_ piece: ByteBuffer) {
        guard !self.hasBodyEnded else { return }
        do throws(GRPCError) {
            try self.read(piece, isAtEnd: false)
            try self.gateway.check(textBytes: self.splitter.begun.count)
        } catch {
            self.refuse(error)
        }
    }

    private func read(_ piece: ByteBuffer, isAtEnd: Bool) throws(GRPCError) {
        for byte in try self.decode(piece, isAtEnd: isAtEnd) where !self.isOver {
            if let text = try self.split(byte) { try self.take(text) }
        }
    }

    private func decode(_ piece: ByteBuffer, isAtEnd: Bool) throws(GRPCError) -> [UInt8] {
        do throws(UndecodableText) {
            return try self.decoder.decode(Array(piece.readableBytesView), isAtEnd: isAtEnd)
        } catch {
            throw .unreadable(self.route.request, error)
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

    func messageEnded() {
        guard self.route.shape.clientStreams else { return self.bodyEnded() }
        // The decoder holds a first byte back until it knows that no other follows.
        do throws(GRPCError) {
            try self.read(ByteBuffer(), isAtEnd: true)
        } catch {
            self.refuse(error)
        }
    }

    func bodyEnded() {
        guard !self.isOver, !self.hasBodyEnded else { return }
        self.hasBodyEnded = true
        do throws(GRPCError) {
            try self.read(ByteBuffer(), isAtEnd: true)
            let rest = self.splitter.begun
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
        if !self.route.shape.clientStreams, !self.hasAnswers {
            self.reply.send(self.gateway.dialect.response(to: error))
        }
        self.fail(error)
    }

    func pauseReading() { self.reply.pauseReading(true) }
    func resumeReading() { self.reply.pauseReading(false) }

    // Answers.

    var isWritable: Bool { !self.isOver && self.output.isWritable }

    func becameWritable() { self.output.resume() }

    func hold(_ share: ResponseShare) {
        guard !self.isOver else { return }
        self.output.share = share
        share.onEnd(on: self.gateway.member.loop) { [weak self] in self?.reply.abort() }
    }

    func send(_ message: ByteBuffer) {
        guard self.beginAnswer() else { return }
        self.output.send(message)
    }

    func send(_ start: ByteBuffer, _ rest: SharedBytes) {
        guard self.beginAnswer() else { return }
        self.output.send(start, endingWith: rest.blocks)
    }

    /// Returns false when the stream is over.
    private func beginAnswer() -> Bool {
        guard !self.isOver else { return false }
        if !self.hasAnswers { self.reply.begin(self.gateway.dialect.response([])) }
        self.hasAnswers = true
        return true
    }

    // The end.

    func succeed() { self.end(nil) }
    func fail(_ error: GRPCError) { self.end(error) }
    func closed() { self.end(.callerLeft) }

    private func end(_ failure: GRPCError?) {
        guard !self.isOver else { return }
        self.isOver = true
        self.alarm?.cancel()
        self.output.then { [reply = self.reply, dialect = self.gateway.dialect] in
            let line = failure.map(dialect.line(of:)) ?? []
            // The gateway of 3.6 names a type of content with the first line.
            if line.isEmpty, dialect == .from36 { reply.begin(.empty(200)) }
            reply.begin(dialect.response([], status: dialect.status(of: failure?.code ?? .ok)))
            reply.write(line)
        }
        self.output.end()
        // The handler may be the one who ends it, and is not to be called back meanwhile.
        self.gateway.member.loop.assumeIsolated().execute {
            self.handler?.closed(failure)
            self.handler = nil
        }
    }
}
