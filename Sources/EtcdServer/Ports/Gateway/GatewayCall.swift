import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

/// A call with one answer that came as JSON.
final class GatewayCall: HTTPReader, CallOutlet {
    let context: CallContext
    private(set) var isOpen = true
    private let gateway: Gateway
    private let route: GatewayRoute
    private let method: Method
    private let reply: HTTPReply
    private var body: [UInt8] = []
    private var alarm: Scheduled<Void>?
    private var cancelled: (() -> Void)?

    init(
        _ gateway: Gateway,
        _ route: GatewayRoute,
        _ method: Method,
        _ context: CallContext,
        _ reply: HTTPReply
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
        guard self.isOpen else { return }
        do throws(GRPCError) {
            try self.gateway.check(textBytes: self.body.count + piece.readableBytes)
            self.body += piece.readableBytesView
        } catch {
            self.finish(.failure(error))
        }
    }

    func bodyEnded() {
        guard self.isOpen else { return }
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
        guard self.body.prefix(2).contains(where: { $0 == 0 || $0 >= 0xEF }) else {
            return self.body
        }
        do throws(UndecodableText) {
            return Array(try SavedText.decode(self.body).utf8)
        } catch {
            throw .unreadable(self.route.request, "\(error)")
        }
    }

    func becameWritable() {}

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

    func finish(_ result: Result<ByteBuffer, GRPCError>) {
        guard self.isOpen else { return }
        self.isOpen = false
        self.cancelled = nil
        self.body = []
        self.alarm?.cancel()
        switch result {
        case .success(let answer): self.gateway.write(answer, self.route.response, self.respond)
        case .failure(let error): self.respond(.failure(error))
        }
    }

    private func respond(_ result: Result<[UInt8], GRPCError>) {
        switch result {
        case .success(let text): self.reply.send(self.gateway.dialect.response(text))
        case .failure(let error): self.reply.send(self.gateway.dialect.response(to: error))
        }
    }
}
