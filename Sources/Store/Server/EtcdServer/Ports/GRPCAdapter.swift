import EtcdAPI
import GRPCTransport
import NIOCore

/// Makes calls of what comes by gRPC.
enum GRPCAdapter {
    static func methods(of member: NIOLoopBound<any MemberAccess>) -> [GRPCMethod] {
        Method.all.map { method in
            guard case .stream = method.serving else {
                return .deferredUnary(method.shape.path) { request, responder in
                    if let refusal = Self.refusal(of: responder.context, by: member.value) {
                        return responder.fail(refusal)
                    }
                    member.value.call(method, request, responder.context, .grpc(responder.call))
                }
            }
            return .stream(method.shape.path) { stream in
                guard let refusal = Self.refusal(of: stream.context, by: member.value) else {
                    return member.value.open(method, stream)
                }
                stream.fail(refusal)
                return RefusedStream()
            }
        }
    }

    private static func refusal(
        of context: GRPCCallContext,
        by member: any MemberAccess
    ) -> GRPCError? {
        guard let origin = context.metadata.first("origin") else { return nil }
        return member.originCheck.refusal(of: origin, from: context.peer).map {
            GRPCError(code: .permissionDenied, message: $0)
        }
    }
}

private final class RefusedStream: StreamHandler {
    func received(_ message: ByteBuffer) {}
    func requestsEnded() {}
}

extension ServerCallReference: PieceSink {}

extension GRPCServerStream: StreamSink {
    func succeed() { self.finish() }
    func hold(_ share: ResponseShare) { self.call.hold(share) }
}
