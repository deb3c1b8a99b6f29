import Access
import GRPCTransport
import NIOCore

/// What a port knows of a call besides its requests: who asks, with which metadata, and until when.
typealias CallContext = GRPCCallContext

/// A call with one answer, from its admission until the member replies, whatever port it came by.
///
/// It is copied several times on its way, so it keeps of its context only what costs no reference.
struct Call {
    /// Its method's place in `Method.all`.
    let method: Int
    /// When it came, on the member's clock.
    let began: Int64
    let deadline: NIODeadline
    let demandsLeader: Bool
    /// Whether its client would resend it to another member after a redirect.
    let isRedirectable: Bool
    /// Whether another member made it, which counts it, and looks for the leader if this one is none.
    let isPeers: Bool
    let client: ResponseAccount.Client
    let caller: Caller
    let responder: CallResponder
}

/// Sends the response to a unary call.
enum CallResponder {
    /// A case of its own, because an existential would cost every gRPC call an allocation.
    case grpc(ServerCallReference)
    case other(any CallSink)

    /// The caller's address.
    var peer: String {
        switch self {
        case .grpc(let call): call.peer
        case .other(let sink): sink.context.peer
        }
    }

    /// Whether somebody still waits for the answer.
    var isOpen: Bool {
        switch self {
        case .grpc(let call): call.isOpen
        case .other(let sink): sink.isOpen
        }
    }

    func succeed(_ answer: ResponseBytes) {
        switch self {
        case .grpc(let call): call.succeed(answer.fetch())
        case .other(let sink): sink.succeed(answer)
        }
    }

    /// Sends the response to an applied write, which holds a share of the budget until it has left.
    func succeed(_ answer: ResponseBytes, ofWriteWith share: ResponseShare) {
        switch self {
        case .grpc(let call): call.succeed(answer.fetch(), ofWriteWith: share)
        case .other(let sink): sink.succeed(answer, ofWriteWith: share)
        }
    }

    func fail(_ error: GRPCError) {
        switch self {
        case .grpc(let call): call.fail(error)
        case .other(let sink): sink.finish(.failure(error))
        }
    }

    /// Has the port hold a share of the budget until a read's response has left.
    func hold(_ share: ResponseShare) {
        switch self {
        case .grpc(let call): call.hold(share)
        case .other(let sink): sink.hold(share)
        }
    }

    /// Nil where the port takes an answer only whole.
    var pieces: (any PieceSink)? {
        switch self {
        case .grpc(let call): call
        case .other(let sink): sink.pieces
        }
    }

    /// Has `body` called if the caller leaves, or its time is over, before it has its answer.
    func onCancel(on loop: any EventLoop, _ body: @escaping () -> Void) {
        switch self {
        case .grpc(let call):
            let bound = NIOLoopBound(body, eventLoop: loop)
            call.onCancel { bound.value() }
        case .other(let sink): sink.onCancel(body)
        }
    }
}

/// Receives the response to a unary call for a port, and drops it if the caller has left.
protocol CallSink: AnyObject {
    var context: CallContext { get }
    var isOpen: Bool { get }
    var pieces: (any PieceSink)? { get }

    func finish(_ result: Result<ByteBuffer, GRPCError>)
    func succeed(_ response: ResponseBytes)
    func succeed(_ response: ResponseBytes, ofWriteWith share: ResponseShare)
    func onCancel(_ body: @escaping () -> Void)
    func hold(_ share: ResponseShare)
}

extension CallSink {
    var pieces: (any PieceSink)? { nil }

    func succeed(_ response: ResponseBytes) { self.finish(.success(response.fetch())) }

    /// Over HTTP an ended response is only cut short, which asks no client to repeat its request.
    func succeed(_ response: ResponseBytes, ofWriteWith share: ResponseShare) {
        self.hold(share)
        self.succeed(response)
    }
}

/// Receives the response to a unary call in pieces.
protocol PieceSink {
    var isWritable: Bool { get }

    /// `onWritable` is called when there is room after `isWritable` was false.
    func begin(length: Int, onWritable: @escaping () -> Void)
    /// The piece that completes the length ends the call.
    func send(_ piece: ByteBuffer)
    func send(_ piece: ResponseBytes)
}

extension PieceSink {
    func send(_ piece: ResponseBytes) { self.send(piece.fetch()) }
}

/// A port's end of a stream, with the meanings of `GRPCServerStream`.
protocol StreamSink {
    var context: CallContext { get }
    var isWritable: Bool { get }

    func send(_ message: ByteBuffer)
    func send(_ message: ResponseBytes)
    /// Sends one message in two parts; `start` and each block of `rest` consist of whole fields.
    func send(_ start: ByteBuffer, _ rest: SharedBytes)
    func succeed()
    func fail(_ error: GRPCError)
    func pauseReading()
    func resumeReading()
    /// Holds a share of the budget until the stream's output has left.
    func hold(_ share: ResponseShare)
}

extension StreamSink {
    func send(_ message: ResponseBytes) { self.send(message.fetch()) }
}

/// The member's end of a stream, which its port feeds.
typealias StreamHandler = GRPCServerStreamHandler

extension GRPCError {
    /// How a call ends that nobody waits for any more.
    static var callerLeft: GRPCError { GRPCError(code: .cancelled, message: "context canceled") }

    /// An error of Go's that etcd passes on as it is.
    static func unknown(_ message: String) -> GRPCError {
        GRPCError(code: .unknown, message: message)
    }
}
