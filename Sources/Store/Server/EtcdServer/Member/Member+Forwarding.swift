import Access
import Basics
import EtcdAPI
import GRPCTransport
import HTTP
import NIOCore
import PeerTransport
import ReplicaCore

/// Requests that only the leader can answer, passed on over the peer protocol as etcd does.
extension Member {
    /// What comes of a request that was passed on: the encoded answer, or why there is none.
    typealias Forwarded = Result<[UInt8], EtcdError>

    /// How long a member waits before it tries another time, for a leader that can answer.
    private static let retryPause: TimeAmount = .milliseconds(50)

    func promote(_ request: MemberPromoteRequest, _ call: Call) {
        guard !call.isPeers else { return self.ask(.memberPromote(request), for: call) }
        self.askLeader(.promote(request), by: call.caller, isRedirectable: call.isRedirectable) {
            self.reply(to: call, $0.mapError(self.status))
        }
    }

    /// Which keys a lease has is known from the answer alone, so that is what the caller needs the right to.
    func timeToLive(_ request: LeaseTimeToLiveRequest, _ call: Call) {
        guard !call.isPeers else { return self.ask(.leaseTimeToLive(request), for: call) }
        self.askLeader(.timeToLive(request), by: call.caller, isRedirectable: call.isRedirectable) {
            answer in
            do throws(EtcdError) {
                let bytes = try answer.get()
                try self.core.rights(of: call.caller)?
                    .read(attached: {
                        ((try? LeaseTimeToLiveResponse(decoding: bytes))?.keys ?? [], nil)
                    })
                self.reply(to: call, .success(bytes))
            } catch {
                self.refuse(call, self.status(error))
            }
        }
    }

    /// Asks this member's core, the leader if that is another, and the one after it should that be necessary.
    func askLeader(
        _ request: ForwardedRequest,
        by caller: Caller,
        isRedirectable: Bool = false,
        _ body: @escaping (Forwarded) -> Void
    ) {
        let forwarding = PendingForward(
            request: request,
            caller: caller,
            deadline: .now() + self.configuration.peerRequestTimeout,
            isRedirectable: isRedirectable,
            isForVoter: self.isForVoter(request),
            body: body
        )
        self.attempt(forwarding)
    }

    private func attempt(_ forwarding: PendingForward) {
        // An attempt that was forwarded may have taken effect.
        let isRedirectable = forwarding.isRedirectable && !forwarding.isRepeated
        self.ask(forwarding.request.asked, by: forwarding.caller, isRedirectable: isRedirectable) {
            outcome in
            switch outcome {
            case .message(let bytes): forwarding.body(.success(bytes))
            case .failed(let error): self.finish(forwarding, .failure(error))
            case .forward(let leader): self.forward(forwarding, to: leader)
            }
        }
    }

    private func isForVoter(_ request: ForwardedRequest) -> Bool {
        guard case .promote(let asked) = request else { return false }
        return self.core.cluster.member(asked.id)?.isLearner == false
    }

    private func forward(_ forwarding: PendingForward, to leader: UInt64) {
        guard case .keepAlive(let asked) = forwarding.request else {
            return self.forwardAlone(forwarding, to: leader)
        }
        if self.renewals?.leader != leader {
            self.renewals = RenewalForwarder(
                leader: leader,
                urls: self.urls(of: leader),
                tls: self.configuration.peerTLS,
                slots: self.forwardSlots,
                on: self.loop
            )
        }
        self.renewals?.renew(asked.id, deadline: forwarding.deadline) { outcome in
            switch outcome {
            case .answered(let ttl): forwarding.body(self.renewed(asked.id, ttl: ttl))
            case .failed: self.retry(forwarding)
            case .unsupported: self.forwardAlone(forwarding, to: leader)
            }
        }
    }

    private func forwardAlone(_ forwarding: PendingForward, to leader: UInt64) {
        self.forwardSlots.acquire(for: leader) {
            guard .now() < forwarding.deadline else {
                self.forwardSlots.release(for: leader)
                return forwarding.body(.failure(.timeout))
            }
            self.post(forwarding, to: leader)
        }
    }

    private func post(_ forwarding: PendingForward, to leader: UInt64) {
        let (path, content) = forwarding.request.posted
        let (deadline, headers) = (forwarding.deadline, forwarding.headers)
        let bound = NIOLoopBound((self, forwarding), eventLoop: self.loop)
        let loop = self.loop
        let idle = self.reusableConnections(for: forwarding, to: leader)
        HTTPClient.first(of: self.urls(of: leader), on: loop) {
            [tls = self.configuration.peerTLS] url in
            let left = deadline - .now()
            return HTTPClient.post(
                url,
                path: path,
                body: content,
                headers: headers,
                tls: tls,
                timeout: left,
                on: loop,
                reusing: idle
            )
        }.hop(to: loop).whenComplete { result in
            let (member, forwarding) = bound.value
            member.forwardSlots.release(for: leader)
            if case .success(let response) = result,
                let answer = member.answer(forwarding.request, response)
            {
                member.finish(forwarding, answer)
            } else {
                member.retry(forwarding)
            }
        }
    }

    /// Queries of a lease's TTL share connections, which saves a TLS handshake for each.
    ///
    /// The connections last a second, so that they neither die unnoticed nor keep the leader's descriptors.
    private func reusableConnections(
        for forwarding: PendingForward,
        to leader: UInt64
    ) -> IdleConnections? {
        guard case .timeToLive = forwarding.request, !forwarding.isRepeated else { return nil }
        if let idle = self.leaderConnections[leader] { return idle }
        self.leaderConnections[leader] = IdleConnections(on: self.loop)
        self.loop.assumeIsolated().scheduleTask(in: .seconds(1)) {
            self.leaderConnections.removeValue(forKey: leader)?.close()
        }
        return self.leaderConnections[leader]
    }

    /// Asks the core again who leads, which may be this member by now.
    private func retry(_ forwarding: PendingForward) {
        guard .now() + Self.retryPause < forwarding.deadline, !self.isEnding else {
            return forwarding.body(.failure(self.isEnding ? .stopped : .timeout))
        }
        var forwarding = forwarding
        forwarding.isRepeated = true
        let bound = NIOLoopBound((self, forwarding), eventLoop: self.loop)
        self.loop.scheduleTask(in: Self.retryPause) {
            let (member, forwarding) = bound.value
            member.attempt(forwarding)
        }
    }

    /// Hands over the answer, unless an earlier attempt did what this one finds done: its own answer was
    /// lost.
    private func finish(_ forwarding: PendingForward, _ answer: Forwarded) {
        if case .failure(let error) = answer, forwarding.isContradicted(by: error) {
            return forwarding.body(.failure(.timeout))
        }
        guard case .failure(.memberNotLearner) = answer, forwarding.isRepeated,
            !forwarding.isForVoter
        else { return forwarding.body(answer) }
        // What the leader has applied is applied here once a read is answered.
        self.ask(.readBarrier) { outcome in
            guard case .message = outcome else { return forwarding.body(.failure(.timeout)) }
            forwarding.body(.success(self.promoted(self.core.members)))
        }
    }

    private func renewed(_ lease: Int64, ttl: Int64) -> Forwarded {
        .success(LeaseKeepAliveResponse(header: self.header, id: lease, ttl: ttl).encode())
    }

    private func promoted(_ members: [ClusterMember]) -> [UInt8] {
        MemberPromoteResponse(header: self.core.header, members: members.map(\.message)).encode()
    }

    /// What the leader's answer means for the client; nil when it was no leader's.
    private func answer(_ request: ForwardedRequest, _ response: HTTPResponse) -> Forwarded? {
        switch (request, response.status) {
        case (.keepAlive, 200):
            guard var kept = try? LeaseKeepAliveResponse(decoding: response.body) else { break }
            kept.header = self.header
            return .success(kept.encode())
        case (.keepAlive(let asked), 404): return self.renewed(asked.id, ttl: 0)
        case (.timeToLive, 200):
            guard let answer = try? LeaseInternalResponse(decoding: response.body),
                var left = answer.leaseTimeToLiveResponse
            else { break }
            left.header = self.header
            return .success(left.encode())
        case (.timeToLive(let asked), 404):
            return .success(
                LeaseTimeToLiveResponse(header: self.header, id: asked.id, ttl: -1).encode()
            )
        case (.promote, 200):
            guard let members = try? ClusterMember.decodeList(response.body) else { break }
            return .success(self.promoted(members))
        case (.promote, _): return PeerRefusal.promotion(response).map { .failure($0) }
        default: break
        }
        return nil
    }
}

/// A request that is being forwarded to the leader, with retries until one answers.
private struct PendingForward {
    let request: ForwardedRequest
    let caller: Caller
    let deadline: NIODeadline
    let isRedirectable: Bool
    /// Whether it is to promote a member that had a vote already when this was asked.
    let isForVoter: Bool
    /// Whether a leader may have done it without its answer coming through.
    var isRepeated = false
    let body: (Member.Forwarded) -> Void

    /// Whether the error tells a client to repeat a promotion that an earlier attempt may have made.
    func isContradicted(by error: EtcdError) -> Bool {
        guard self.isRepeated, case .promote = self.request else { return false }
        let repeated: [EtcdError] = [
            .notProposed, .noLeader, .tooManyRequests, .userEmpty, .invalidAuthToken,
        ]
        return repeated.contains(error)
    }

    /// The leader looks at who asks for a promotion, and leaves the rights to a lease to this member.
    var headers: [(name: String, value: String)] {
        switch (self.request, self.caller) {
        case (.promote, .token(let token)), (.promote, .signed(let token, _)):
            [("Authorization", token)]
        default: []
        }
    }
}

enum ForwardedRequest {
    case keepAlive(LeaseKeepAliveRequest)
    case timeToLive(LeaseTimeToLiveRequest)
    case promote(MemberPromoteRequest)
}

extension ForwardedRequest {
    fileprivate var posted: (path: String, body: [UInt8]) {
        switch self {
        case .keepAlive(let asked): ("/leases", asked.encode())
        case .timeToLive(let asked):
            ("/leases/internal", LeaseInternalRequest(leaseTimeToLiveRequest: asked).encode())
        case .promote(let asked): ("/members/promote/\(asked.id)", [])
        }
    }

    fileprivate var asked: ReplicaRequest {
        switch self {
        case .keepAlive(let asked): .leaseKeepAlive(asked)
        case .timeToLive(let asked): .leaseTimeToLive(asked)
        case .promote(let asked): .memberPromote(asked)
        }
    }
}
