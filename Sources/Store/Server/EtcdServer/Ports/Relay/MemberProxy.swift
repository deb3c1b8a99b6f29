import GRPCTransport
import NIOCore

/// Stands for the member on a client thread, and relays each request to the consensus thread.
final class MemberProxy: MemberAccess {
    let configuration: ServerConfiguration
    let pacer: LoopPacer
    private let link: MemberLink

    var loop: any EventLoop { self.link.clientLoop }
    var originCheck: OriginCheck { self.link.originCheck }

    init(_ link: MemberLink, _ configuration: ServerConfiguration, pacer: LoopPacer) {
        self.link = link
        self.configuration = configuration
        self.pacer = pacer
    }

    func prepare(_ channel: any Channel) throws {
        try channel.syncOptions?.setOption(.allowRemoteHalfClosure, value: true)
        try channel.pipeline.syncOperations.addHandler(RelayedConnection(self.link))
    }

    func call(
        _ method: Method,
        _ request: ByteBuffer,
        _ context: CallContext,
        _ responder: CallResponder
    ) {
        RelayedCall(method, request, context, responder, self.link).start()
    }

    func open(_ method: Method, _ sink: any StreamSink) -> any StreamHandler {
        RelayedStream(method, sink, self.link)
    }

    func serve(_ reply: HTTPReply, by handler: @escaping HTTPHandler) -> any HTTPReader {
        RelayedExchange(reply, self.link, handler)
    }
}

extension CallContext {
    /// Counts against a queue, because a client chooses it.
    var metadataBytes: Int {
        self.metadata.entries.reduce(0) { $0 + $1.name.utf8.count + $1.value.count }
    }
}
