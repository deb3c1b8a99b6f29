import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import ReplicaCore

/// A stream of gRPC's health protocol: the member serves unless it redirects its clients.
///
/// Only `Check` reports a stall.
final class HealthStream: StreamHandler {
    private let member: Member
    private let stream: any StreamSink

    init(_ member: Member, _ stream: any StreamSink) {
        self.member = member
        self.stream = stream
    }

    func received(_ message: ByteBuffer) {
        do throws(GRPCError) {
            let request: HealthCheckRequest = try message.message()
            guard request.service.isEmpty else { return self.send(.serviceUnknown) }
            self.member.healthStreams[ObjectIdentifier(self)] = self
            self.report()
        } catch {
            self.stream.fail(error)
        }
    }

    func report() { self.send(self.member.wasRedirecting ? .notServing : .serving) }

    private func send(_ status: HealthCheckResponse.ServingStatus) {
        self.stream.send(ByteBuffer(bytes: HealthCheckResponse(status: status).encode()))
    }

    func closed(_ error: GRPCError?) { self.member.healthStreams[ObjectIdentifier(self)] = nil }

    /// The protocol's client asks once and then listens.
    func requestsEnded() {}
}

extension Member {
    func healthCheck(_ request: HealthCheckRequest, _ call: Call) {
        guard request.service.isEmpty else {
            return self.refuse(call, GRPCError(code: .notFound, message: "unknown service"))
        }
        let serves = !self.core.isWALStalled && !self.core.isRedirecting
        self.reply(to: call, with: HealthCheckResponse(status: serves ? .serving : .notServing))
    }
}
