import Access
import Basics
import EtcdAPI
import GRPCTransport
import HTTP
import NIOCore
import NIOHTTP1
import ReplicaCore

/// Makes a call of what a peer asks, mostly on behalf of a client, and answers as etcd's members expect it.
struct PeerAdapter {
    private let member: Member
    private let request: HTTPRequest
    private let answer: HTTPAnswer

    init(_ member: Member, _ request: HTTPRequest, _ answer: @escaping HTTPAnswer) {
        self.member = member
        self.request = request
        self.answer = answer
    }

    func members() {
        guard self.request.values("linearizable").contains("true") else {
            return self.answer(self.memberList)
        }
        self.afterRead { $0 == nil ? self.memberList : .text(503, EtcdError.noLeader.message) }
    }

    func promote() {
        guard let id = UInt64(self.request.parameter) else {
            return self.answer(.text(404, "member \(self.request.parameter) not found in cluster"))
        }
        self.call(.promotion, MemberPromoteRequest(id: id), refusal: PeerRefusal.ofPromotion) {
            (_: MemberPromoteResponse) in self.memberList
        }
    }

    func keepAlive() {
        let asked = try? LeaseKeepAliveRequest(decoding: self.request.body)
        self.call(.renewal, asked, refusal: { PeerRefusal.ofLease($0, notPrimary: 400) }) {
            (kept: LeaseKeepAliveResponse) in
            // A lease that is not there is told by status here, by a TTL of 0 to clients.
            guard kept.ttl != 0 else { return PeerRefusal.leaseNotFound }
            return .protobuf(LeaseKeepAliveResponse(id: kept.id, ttl: kept.ttl).encode())
        }
    }

    func keepAliveBatch() {
        guard let leases = RenewalBatch.decode(self.request.body), !leases.isEmpty else {
            return self.answer(.text(400, "error unmarshalling request"))
        }
        var ttls = leases.map { _ in RenewalBatch.notRenewed }
        var unanswered = leases.count
        let answer = self.answer
        for (place, lease) in leases.enumerated() {
            self.member.ask(.leaseKeepAlive(LeaseKeepAliveRequest(id: lease)), by: .member) {
                if case .message(let bytes) = $0,
                    let kept = try? LeaseKeepAliveResponse(decoding: bytes)
                {
                    ttls[place] = kept.ttl
                }
                unanswered -= 1
                if unanswered == 0 { answer(.protobuf(RenewalBatch.encode(ttls))) }
            }
        }
    }

    func timeToLive() {
        let asked = (try? LeaseInternalRequest(decoding: self.request.body))?.leaseTimeToLiveRequest
        self.call(.timeToLive, asked, refusal: { PeerRefusal.ofLease($0, notPrimary: 500) }) {
            (left: LeaseTimeToLiveResponse) in
            guard left.ttl >= 0 else { return PeerRefusal.leaseNotFound }
            var left = left
            // Whoever asked fills in its own; etcd relies on there being one.
            left.header = ResponseHeader()
            return .protobuf(LeaseInternalResponse(leaseTimeToLiveResponse: left).encode())
        }
    }

    func hash() {
        let cluster = self.request.headers.first(name: "X-Etcd-Cluster-ID") ?? ""
        guard ["", String(self.member.header.clusterID, radix: 16)].contains(cluster) else {
            return self.answer(.text(412, "cluster ID mismatch"))
        }
        let revision = try? PeerHash.revision(decodingJSON: self.request.body)
        self.call(.hash, revision.map(HashKVRequest.init), refusal: PeerRefusal.ofHash) {
            (hash: HashKVResponse) in .json(PeerHash.encodeJSON(hash))
        }
    }

    func downgrade() {
        self.afterRead { error in
            if let error { return .text(500, "failed linearized read: \(error.message)") }
            // A member that joins reads it by Go's strconv, which takes no line feed.
            let text = "\(self.member.core.cluster.downgrade.isEnabled)"
            return HTTPResponse(status: 200, contentType: "text/plain", body: Array(text.utf8))
        }
    }

    private var memberList: HTTPResponse {
        var response = HTTPResponse.json(ClusterMember.encodeList(self.member.core.members))
        if let hash = TokenHash.proven(by: self.member.core.id, self.member.configuration) {
            response.headers.append((TokenHash.header, hash))
        }
        if let origin = self.member.core.logOrigin {
            response.headers.append((LogOrigin.header, origin.rawValue))
        }
        return response
    }

    /// Answers once this member knows all that was agreed on before, or why it does not.
    private func afterRead(_ body: @escaping (EtcdError?) -> HTTPResponse) {
        self.member.ask(.readBarrier) { outcome in
            guard case .failed(let error) = outcome else { return self.answer(body(nil)) }
            self.answer(body(error))
        }
    }

    /// Has the member answer `asked`, which is nil where the body could not be read.
    private func call<Answer: WireMessage>(
        _ method: Method,
        _ asked: (some WireMessage)?,
        refusal: @escaping (EtcdError) -> HTTPResponse,
        _ body: @escaping (Answer) -> HTTPResponse
    ) {
        guard let asked else { return self.answer(.text(400, "error unmarshalling request")) }
        var metadata = GRPCMetadata()
        if let token = self.request.headers.first(name: "Authorization") {
            metadata.append("authorization", token)
        }
        let context = CallContext(
            path: method.shape.path,
            metadata: metadata,
            deadline: nil,
            peer: self.request.peer
        )
        let sink = PeerCall(context) { result in
            do throws(GRPCError) {
                self.answer(body(try result.get().message()))
            } catch {
                let known = EtcdError(code: error.code.rawValue, message: error.message)
                self.answer(known.map(refusal) ?? .text(500, error.message))
            }
        }
        let bytes = ByteBuffer(bytes: asked.encode())
        // Who reaches the peer port could say the same in raft's words; etcd asks for a token here alone.
        guard method === Method.promotion else {
            return self.member.call(method, bytes, context, .other(sink), ofPeerFor: .member)
        }
        self.member.checkToken(context) { [member = self.member] error in
            if let error { return sink.finish(.failure(member.status(error))) }
            member.call(method, bytes, context, .other(sink), ofPeerFor: member.caller(context))
        }
    }
}

/// The peer port tells nobody that a connection is gone: an answer is made in any case.
private final class PeerCall: CallSink {
    let context: CallContext
    let isOpen = true
    private let body: (Result<ByteBuffer, GRPCError>) -> Void

    init(_ context: CallContext, _ body: @escaping (Result<ByteBuffer, GRPCError>) -> Void) {
        self.context = context
        self.body = body
    }

    func finish(_ result: Result<ByteBuffer, GRPCError>) { self.body(result) }
    func onCancel(_ body: @escaping () -> Void) {}
    func hold(_ share: ResponseShare) {}
}

extension Method {
    fileprivate static let promotion = Method.at(RPC.memberPromote)
    fileprivate static let timeToLive = Method.at(RPC.leaseTimeToLive)
    fileprivate static let hash = Method.at(RPC.hashKV)
    /// One message of the stream, which is how peers pass it on.
    fileprivate static let renewal = Method.at(RPC.leaseKeepAlive)
        .served(by: .core(ReplicaRequest.leaseKeepAlive))
}
