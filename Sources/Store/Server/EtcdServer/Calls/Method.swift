import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import ReplicaCore

/// How the member serves one RPC; `Method.all` is the table of them.
final class Method: Sendable {
    /// Decodes the request, has the call admitted, and sees to it that the member replies, once.
    typealias Unary = @Sendable (Member, ByteBuffer, Call) throws(GRPCError) -> Void

    enum Serving: Sendable {
        case unary(Unary)
        case stream(servesLearner: Bool, @Sendable (Member, any StreamSink) -> any StreamHandler)
    }

    /// Its place in `all`.
    let number: Int
    let shape: RPCShape
    let serving: Serving

    /// Every RPC of the API, those included that are only refused.
    static let all: [Method] = RPC.all.enumerated().map { number, shape in
        Method(number, shape, Serving.table[shape.path] ?? .notProvided(shape))
    }

    static func at(_ path: String) -> Method {
        guard let method = Self.all.first(where: { $0.shape.path == path }) else {
            preconditionFailure("\(path) is not an RPC of the API")
        }
        return method
    }

    func served(by serving: Serving) -> Method { Method(self.number, self.shape, serving) }

    private init(_ number: Int, _ shape: RPCShape, _ serving: Serving) {
        self.number = number
        self.shape = shape
        self.serving = serving
    }
}

extension Method.Serving {
    /// A request that the core answers by itself.
    static func core<Request: WireMessage>(
        _ wrap: @escaping @Sendable (Request) -> ReplicaRequest,
        servesLearner: @escaping @Sendable (Request) -> Bool = { _ in false }
    ) -> Self {
        .shell(servesLearner: servesLearner) { member, request, call in
            member.ask(wrap(request), for: call)
        }
    }

    static func shell<Request: WireMessage>(
        servesLearner: @escaping @Sendable (Request) -> Bool = { _ in false },
        _ body: @escaping @Sendable (Member, Request, Call) -> Void
    ) -> Self {
        .unary { (member, bytes, call) throws(GRPCError) in
            let request: Request = try bytes.message()
            try member.admit(
                demandsLeader: call.demandsLeader,
                isRedirectable: call.isRedirectable,
                servesLearner: servesLearner(request)
            )
            body(member, request, call)
        }
    }

    fileprivate static func notProvided(_ shape: RPCShape) -> Self {
        .unary { (_, _, _) throws(GRPCError) in
            throw GRPCError(code: .unimplemented, message: "\(shape.name) is not provided by ternd")
        }
    }
}

extension ByteBuffer {
    /// The message in the buffer, decoded where it lies.
    func message<Message: WireMessage>() throws(GRPCError) -> Message {
        do throws(WireError) {
            return try Message(decoding: self.readableBytesUInt8Span)
        } catch {
            throw GRPCError(
                code: .internal,
                message: "grpc: error unmarshalling request: \(error.description)"
            )
        }
    }
}
