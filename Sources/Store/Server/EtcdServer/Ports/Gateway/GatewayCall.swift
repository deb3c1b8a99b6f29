import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

/// A call with one answer that came as JSON.
final class GatewayCall: HTTPReader, CallSink, PieceSink {
    let context: CallContext
    private(set) var isOpen = true
    private let gateway: Gateway
    private let route: GatewayRoute
    private let method: Method
    private let reply: any ResponseWriter
    private var body: [UInt8] = []
    /// A WebSocket may deliver further messages, which are ignored.
    private var hasRequest = false
    private var alarm: Scheduled<Void>?
    private var cancelled: (() -> Void)?
    /// Nil unless the answer is long.
    private var output: GatewayOutput?
    /// Bytes that are yet to come of an answer in pieces.
    private var missingBytes = 0
    /// Passed on to the output, or released with a short response.
    private var share: ResponseShare?

    init(
        _ gateway: Gateway,
        _ route: GatewayRoute,
        _ method: Method,
        _ context: CallContext,
        _ reply: any ResponseWriter
    ) {
        self.gateway = gateway
        self.route = route
        self.method = method
        self.context = context
        self.reply = reply
        self.alarm = gateway.alarm(for: context, self.giveUp)
    }

    // The request.

    func received(_ piece: ByteBuffer) {
        guard self.isOpen, !self.hasRequest else { return }
        do throws(GRPCError) {
            try self.gateway.check(textBytes: self.body.count + piece.readableBytes)
            self.body += piece.readableBytesView
        } catch {
            self.finish(.failure(error))
        }
    }

    func bodyEnded() {
        guard self.isOpen, !self.hasRequest else { return }
        self.hasRequest = true
        do throws(GRPCError) {
            let request = try self.gateway.request(try self.takeText(), self.route.request)
            self.gateway.member.call(self.method, request, self.context, .other(self))
        } catch {
            self.finish(.failure(error))
        }
    }

    /// The body in UTF-8 without a mark; `curl -d @file` posts a file as an editor saved it.
    private func takeText() throws(GRPCError) -> [UInt8] {
        defer { self.body = [] }
        do throws(UndecodableText) {
            return try TextDecoder.decode(self.body)
        } catch {
            throw .unreadable(self.route.request, "\(error)")
        }
    }

    func becameWritable() { self.output?.resume() }

    func closed() { self.giveUp(.callerLeft) }

    private func giveUp(_ error: GRPCError) {
        let cancelled = self.cancelled
        self.finish(.failure(error))
        cancelled?()
    }

    // The answer.

    func onCancel(_ body: @escaping () -> Void) {
        if self.isOpen { self.cancelled = body } else { body() }
    }

    func hold(_ share: ResponseShare) {
        guard self.isOpen else { return }
        self.share = share
        share.onEnd(on: self.gateway.member.loop) { [weak self] in
            self?.reply.abort()
            self?.giveUp(.unreadResponse)
        }
    }

    func finish(_ result: Result<ByteBuffer, GRPCError>) {
        guard self.isOpen else { return }
        self.close()
        guard self.output == nil else { return self.reply.abort() }
        switch result {
        case .success(let answer):
            self.gateway.encoder.encode(answer, self.route.response, self.respond)
        case .failure(let error): self.respond(.failure(error))
        }
    }

    private func close() {
        self.isOpen = false
        self.cancelled = nil
        self.body = []
        self.alarm?.cancel()
    }

    private func respond(_ result: GatewayEncoder.Text) {
        defer { self.share = nil }
        switch result {
        case .success(let text) where text.count < GatewayOutput.stepBytes:
            self.reply.send(self.gateway.dialect.response(text))
        case .success(let text):
            let output = self.beginOutput(textBytes: text.count)
            output.send(text: text)
            output.end()
        case .failure(let error): self.reply.send(self.gateway.dialect.response(to: error))
        }
    }

    private func beginOutput(textBytes: Int?) -> GatewayOutput {
        self.reply.begin(self.gateway.dialect.response([]), length: textBytes)
        let output = GatewayOutput(self.gateway, self.route.response, self.reply, hasLines: false)
        output.share = self.share.take()
        self.output = output
        return output
    }

    // An answer in pieces.

    var pieces: (any PieceSink)? { self }

    var isWritable: Bool { self.output?.isWritable ?? false }

    func begin(length: Int, onWritable: @escaping () -> Void) {
        guard self.isOpen else { return }
        self.missingBytes = length
        self.beginOutput(textBytes: nil).onWritable = onWritable
    }

    func send(_ piece: ByteBuffer) {
        guard self.isOpen, let output = self.output else { return }
        self.missingBytes -= piece.readableBytes
        output.send(piece: piece, isLast: self.missingBytes == 0)
        guard self.missingBytes == 0 else { return }
        self.close()
        output.end()
    }
}
