import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import ReplicaCore

/// A stream of gRPC's health protocol: it says once that the member serves.
///
/// Only `Check` reports a stall.
final class HealthStream: StreamHandler {
    private let stream: any StreamOutlet

    init(_ stream: any StreamOutlet) {
        self.stream = stream
    }

    func received(_ message: ByteBuffer) {
        do throws(GRPCError) {
            let request: HealthCheckRequest = try message.message()
            let status: HealthCheckResponse.ServingStatus =
                request.service.isEmpty ? .serving : .serviceUnknown
            self.stream.send(ByteBuffer(bytes: HealthCheckResponse(status: status).encode()))
        } catch {
            self.stream.fail(error)
        }
    }

    /// The protocol's client asks once and then listens.
    func requestsEnded() {}
}

extension Member {
    func healthCheck(_ request: HealthCheckRequest, _ call: Call) {
        guard request.service.isEmpty else {
            return self.refuse(call, GRPCError(code: .notFound, message: "unknown service"))
        }
        let response = HealthCheckResponse(status: self.core.isWALStalled ? .notServing : .serving)
        self.reply(to: call, with: response)
    }
}
