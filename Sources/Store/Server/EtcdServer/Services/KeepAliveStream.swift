import EtcdAPI
import GRPCTransport
import NIOCore
import ReplicaCore

/// A stream of keep-alives: each is answered when the leader's leadership is confirmed.
///
/// Responses keep the order of the requests, although forwarded renewals finish in any order.
final class KeepAliveStream: StreamHandler {
    private let member: Member
    private let stream: any StreamSink
    private var leaderBound: UInt64?
    private var receivedCount = 0
    private var answeredCount = 0
    /// The results that wait for an earlier one, by the number of their request.
    private var results: [Int: Result<[UInt8], GRPCError>] = [:]
    private var unanswered: Int { self.receivedCount - self.answeredCount }
    private var hasEnded = false

    /// How many may be unanswered before the client has to wait.
    private static let unansweredMax = 1_000

    init(_ member: Member, _ stream: any StreamSink) {
        self.member = member
        self.stream = stream
        self.leaderBound = member.bindToLeader(stream)
    }

    func received(_ message: ByteBuffer) {
        let request: LeaseKeepAliveRequest
        do throws(GRPCError) {
            request = try message.message()
        } catch {
            self.stream.fail(error)
            return
        }
        let number = self.receivedCount
        self.receivedCount += 1
        if self.unanswered >= Self.unansweredMax { self.stream.pauseReading() }
        self.member.askLeader(.keepAlive(request), by: self.member.caller(self.stream.context)) {
            self.results[number] = $0.mapError(self.member.status)
            while let result = self.results.removeValue(forKey: self.answeredCount) {
                self.answer(result)
            }
        }
    }

    private func answer(_ result: Result<[UInt8], GRPCError>) {
        switch result {
        case .success(let bytes): self.stream.send(ByteBuffer(bytes: bytes))
        case .failure(let error): self.stream.fail(error)
        }
        self.answeredCount += 1
        if self.unanswered == Self.unansweredMax / 2 { self.stream.resumeReading() }
        self.finishIfDone()
    }

    func requestsEnded() {
        self.hasEnded = true
        self.finishIfDone()
    }

    private func finishIfDone() {
        if self.hasEnded, self.unanswered == 0 { self.stream.succeed() }
    }

    func closed(_ error: GRPCError?) {
        self.member.unbindFromLeader(self.leaderBound)
    }
}
