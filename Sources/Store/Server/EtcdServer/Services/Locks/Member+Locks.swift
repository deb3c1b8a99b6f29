import Access
import Basics
import EtcdAPI
import EtcdClient
import GRPCTransport
import ReplicaCore

/// The services Lock and Election, which ask of the keyspace what any client could.
extension Member {
    func lock(_ request: LockRequest, _ call: Call) {
        LockWaiter(self, call, name: request.name, lease: request.lease, .lock).begin()
    }

    func unlock(_ request: UnlockRequest, _ call: Call) {
        self.ask(.deleteRange(DeleteRangeRequest(key: request.key)), call) {
            (answer: DeleteRangeResponse) in
            self.reply(to: call, with: UnlockResponse(header: answer.header))
        }
    }

    func campaign(_ request: CampaignRequest, _ call: Call) {
        LockWaiter(self, call, name: request.name, lease: request.lease, .lead(request.value))
            .begin()
    }

    func proclaim(_ request: ProclaimRequest, _ call: Call) {
        guard let leader = request.leader else { return self.refuse(call, .leaderMissing) }
        self.ask(.txn(.proclaiming(request.value, by: leader)), call) { (answer: TxnResponse) in
            guard answer.succeeded else { return self.refuse(call, .notElected) }
            self.reply(to: call, with: ProclaimResponse(header: answer.header))
        }
    }

    func leader(_ request: LeaderRequest, _ call: Call) {
        self.ask(.range(WaitQueue(name: request.name).first), call) { (answer: RangeResponse) in
            guard let leader = answer.kvs.first else { return self.refuse(call, .nobodyElected) }
            self.reply(to: call, with: LeaderResponse(header: answer.header, kv: leader))
        }
    }

    func resign(_ request: ResignRequest, _ call: Call) {
        guard let leader = request.leader else { return self.refuse(call, .leaderMissing) }
        self.ask(.txn(.resigning(leader)), call) { (answer: TxnResponse) in
            self.reply(to: call, with: ResignResponse(header: answer.header))
        }
    }

    private func ask<Answer: WireMessage>(
        _ request: ReplicaRequest,
        _ call: Call,
        _ body: @escaping (Answer) -> Void
    ) {
        self.askAsClient(
            request,
            by: call.caller,
            isRedirectable: call.isRedirectable,
            failed: { self.refuse(call, $0) },
            body
        )
    }

    /// Asks the core on behalf of one of these services, whose errors have the store's words and no code.
    ///
    /// A shutdown keeps its code. So do the errors that make a client resend its call, unless it `hasWritten`.
    func askAsClient<Answer: WireMessage>(
        _ request: ReplicaRequest,
        by caller: Caller,
        isRedirectable: Bool = false,
        hasWritten: Bool = false,
        failed: @escaping (GRPCError) -> Void,
        _ body: @escaping (Answer) -> Void
    ) {
        self.ask(request, by: caller, isRedirectable: isRedirectable && !hasWritten) { outcome in
            switch outcome {
            case .message(let bytes):
                guard let answer = try? Answer(decoding: bytes) else {
                    return failed(
                        GRPCError(
                            code: .internal,
                            message: "the store returned a malformed response"
                        )
                    )
                }
                body(answer)
            case .failed(.redirected): failed(self.status(.redirected))
            case .failed(.stopped): failed(self.status(.stopped))
            case .failed(.notProposed) where !hasWritten: failed(self.status(.notProposed))
            case .failed(let error): failed(.unknown(error.message))
            case .forward: failed(.unknown(EtcdError.notLeader.message))
            }
        }
    }
}

extension GRPCError {
    static var sessionExpired: GRPCError { .unknown("mutex: session is expired") }
    static var notElected: GRPCError { .unknown("election: not leader") }
    fileprivate static var nobodyElected: GRPCError { .unknown("election: no leader") }
    fileprivate static var leaderMissing: GRPCError {
        .unknown(#""leader" field must be provided"#)
    }
}
