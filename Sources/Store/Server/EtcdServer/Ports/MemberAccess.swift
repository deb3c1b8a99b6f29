import GRPCTransport
import NIOCore

/// The member as a client's connection sees it, from the connection's event loop.
///
/// On the consensus thread it is the `Member` itself, and on a client thread a `MemberProxy`.
protocol MemberAccess: AnyObject {
    /// Runs on the consensus thread.
    typealias HTTPHandler = @Sendable (Member, HTTPReply) -> any HTTPReader

    var configuration: ServerConfiguration { get }
    var originCheck: OriginCheck { get }
    /// The connection's loop, and its pacer.
    var loop: any EventLoop { get }
    var pacer: LoopPacer { get }

    /// Called with each new connection, before its protocol's handlers are added.
    func prepare(_ channel: any Channel) throws
    func call(
        _ method: Method,
        _ request: ByteBuffer,
        _ context: CallContext,
        _ responder: CallResponder
    )
    func open(_ method: Method, _ sink: any StreamSink) -> any StreamHandler
    func serve(_ reply: HTTPReply, by handler: @escaping HTTPHandler) -> any HTTPReader
}

extension Member: MemberAccess {
    func prepare(_ channel: any Channel) {}

    func serve(_ reply: HTTPReply, by handler: @escaping HTTPHandler) -> any HTTPReader {
        handler(self, reply)
    }
}
