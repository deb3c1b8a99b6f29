import EtcdAPI
import GRPCTransport
import NIOCore

/// Makes calls of what comes by gRPC.
enum GRPCAdapter {
    static func methods(of member: NIOLoopBound<any MemberAccess>) -> [GRPCMethod] {
        Method.all.map { method in
            guard case .stream = method.serving else {
                return .deferredUnary(method.shape.path) { request, responder in
                    member.value.call(method, request, responder.context, .grpc(responder.call))
                }
            }
            return .stream(method.shape.path) { member.value.open(method, $0) }
        }
    }
}

extension ServerCallReference: PieceOutlet {}

extension GRPCServerStream: StreamOutlet {
    func succeed() { self.finish() }
    func hold(_ share: ResponseShare) { self.call.hold(share) }
}
