import Basics
import EtcdAPI
import Listening
import NIOCore
import PeerTransport
import Raft
import ReplicaCore

extension Member: PeerTransportDelegate {
    func updatePeers() {
        var peers: [Peer] = []
        for member in self.core.members where member.id != self.core.id {
            do {
                let urls = try member.peerURLs.map { try MemberURL(peer: $0) }
                peers.append(Peer(id: member.id, urls: urls))
            } catch {
                self.logger.warn(
                    "a member cannot be reached",
                    .id("remote-peer-id", member.id),
                    .text("error", "\(error)")
                )
            }
        }
        self.transport?.setPeers(peers)
    }

    func received(_ message: Message) {
        if self.founding != nil, self.holds(message) { return }
        self.beginTurn()
        self.core.receive(message)
        self.scheduleTurn()
    }

    func unreachable(_ id: UInt64) {
        self.beginTurn()
        self.core.peerUnreachable(id)
        self.scheduleTurn()
    }

    func snapshotSent(to id: UInt64, succeeded: Bool) {
        self.core.snapshotSent(to: id, succeeded: succeeded)
        self.scheduleTurn()
    }

    func isRemoved(_ id: UInt64) -> Bool {
        self.core.refuses(id)
    }

    func wasRemoved(accordingTo id: UInt64) {
        if self.refusers.insert(id).inserted {
            self.logger.warn(
                "a peer says that this member was removed from the cluster; it serves no clients, and ends",
                .id("local-member-id", self.core.id),
                .id("remote-peer-id", id)
            )
        }
        self.beginTurn()
        self.core.peerRefused(id)
        self.scheduleTurn()
    }

    func observed(_ event: PeerEvent) {
        switch event {
        case .streamOpened(let id, let kind, .reading):
            self.readStreams[id, default: 0] += 1
            if self.readStreams[id] == 1 { self.core.peerConnected(id) }
            // Both of a peer's streams open together; one question is enough.
            if kind == .message { self.askVersion(of: id) }
            self.logger.info(event.description)
            self.foundIfComplete()
        case .streamClosed(let id, _, .reading, _):
            self.readStreams[id, default: 1] -= 1
            if self.readStreams[id] == 0 {
                self.core.peerDisconnected(id)
                self.core.peerVersion(id, nil)
            }
            self.logger.warn(event.description)
        case .streamOpened:
            self.logger.info(event.description)
            self.foundIfComplete()
        case .streamClosed, .dialFailed, .postFailed, .refused:
            self.logger.warn(event.description)
        case .dropped:
            // Once for every turn in which a peer is not there: the cause is told elsewhere.
            self.logger.debug(event.description)
        }
    }

    /// Has the first member of a cluster that was just founded stand for election as soon as all are
    /// there, instead of waiting for the election timeout.
    private func foundIfComplete() {
        guard self.configuration.advancesElectionTicks, self.core.leader == 0, self.core.term <= 1
        else { return }
        let others = self.core.members.map(\.id).filter { $0 != self.core.id }
        let isFirst = others.allSatisfy { $0 > self.core.id }
        guard isFirst, others.allSatisfy({ (self.readStreams[$0] ?? 0) == 2 }) else { return }
        self.core.campaign()
        self.scheduleTurn()
    }

    private func askVersion(of id: UInt64) {
        let bound = NIOLoopBound(self, eventLoop: self.loop)
        let loop = self.loop
        PeerHTTP.first(of: self.urls(of: id), on: loop) { url in
            PeerHTTP.get(url, path: "/version", timeout: .seconds(5), on: loop)
        }.whenSuccess { response in
            guard response.status == 200, let versions = VersionAnswer(parsing: response.body)
            else { return }
            bound.value.core.peerVersion(id, versions.server)
            bound.value.scheduleTurn()
        }
    }

    func urls(of id: UInt64) -> [MemberURL] { self.transport?.urls(of: id) ?? [] }

    func answer(_ request: PeerRequest, _ reply: PeerReply) {
        switch request.route {
        case .members: self.answerMembers(request, reply)
        case .version: reply(.json(self.versions.json))
        case .promote(let id): self.answerPromotion(of: id, reply)
        case .leases: self.answerKeepAlive(request, reply)
        case .leasesInternal: self.answerTimeToLive(request, reply)
        case .hashKV: self.answerHashKV(request, reply)
        case .downgradeEnabled: self.answerDowngrade(reply)
        }
    }

    private func answerMembers(_ request: PeerRequest, _ reply: PeerReply) {
        guard request.query.contains("linearizable=true") else {
            reply(.json(ClusterMember.encodeList(self.core.members)))
            return
        }
        self.ask(.readBarrier) { outcome in
            if case .message = outcome {
                reply(.json(ClusterMember.encodeList(self.core.members)))
            } else {
                reply(.text(503, "etcdserver: no leader"))
            }
        }
    }

    private func answerPromotion(of id: UInt64, _ reply: PeerReply) {
        self.ask(.memberPromote(MemberPromoteRequest(id: id))) { outcome in
            switch outcome {
            case .message: reply(.json(ClusterMember.encodeList(self.core.members)))
            case .failed(let error): reply(PeerRefusal.ofPromotion(error))
            case .forward: reply(PeerRefusal.ofPromotion(.notLeader))
            }
        }
    }

    private func answerKeepAlive(_ request: PeerRequest, _ reply: PeerReply) {
        guard let asked = try? LeaseKeepAliveRequest(decoding: request.body) else {
            reply(.text(400, "error unmarshalling request"))
            return
        }
        self.ask(.leaseKeepAlive(asked)) { outcome in
            switch outcome {
            case .message(let bytes):
                let ttl = (try? LeaseKeepAliveResponse(decoding: bytes))?.ttl ?? 0
                // A lease that is not there is told by status here, by a TTL of 0 to clients.
                guard ttl != 0 else { return reply(PeerRefusal.leaseNotFound) }
                reply(.protobuf(LeaseKeepAliveResponse(id: asked.id, ttl: ttl).encode()))
            case .failed(let error): reply(PeerRefusal.ofLease(error, notPrimary: 400))
            case .forward: reply(PeerRefusal.ofLease(.notLeader, notPrimary: 400))
            }
        }
    }

    private func answerTimeToLive(_ request: PeerRequest, _ reply: PeerReply) {
        guard let asked = try? LeaseInternalRequest(decoding: request.body),
            let question = asked.leaseTimeToLiveRequest
        else {
            reply(.text(400, "error unmarshalling request"))
            return
        }
        self.ask(.leaseTimeToLive(question)) { outcome in
            switch outcome {
            case .message(let bytes):
                guard var answer = try? LeaseTimeToLiveResponse(decoding: bytes), answer.ttl >= 0
                else { return reply(PeerRefusal.leaseNotFound) }
                // Whoever asked fills in its own; etcd relies on there being one.
                answer.header = ResponseHeader()
                reply(.protobuf(LeaseInternalResponse(leaseTimeToLiveResponse: answer).encode()))
            case .failed(let error): reply(PeerRefusal.ofLease(error, notPrimary: 500))
            case .forward: reply(PeerRefusal.ofLease(.notLeader, notPrimary: 500))
            }
        }
    }

    private func answerHashKV(_ request: PeerRequest, _ reply: PeerReply) {
        guard let revision = try? PeerHash.revision(decodingJSON: request.body) else {
            reply(.text(400, "error unmarshalling request"))
            return
        }
        self.ask(.hashKV(HashKVRequest(revision: revision))) { outcome in
            switch outcome {
            case .message(let bytes):
                let answer = (try? HashKVResponse(decoding: bytes)) ?? HashKVResponse()
                reply(.json(PeerHash.encodeJSON(answer)))
            case .failed(let error):
                // Clients are told the same with the server's name in front.
                reply(.text(400, error.message.replacing("etcdserver: ", with: "")))
            case .forward: reply(.text(500, EtcdError.notLeader.message))
            }
        }
    }

    private func answerDowngrade(_ reply: PeerReply) {
        self.ask(.readBarrier) { outcome in
            if case .failed(let error) = outcome {
                return reply(.text(500, "failed linearized read: \(error.message)"))
            }
            let isEnabled = self.core.cluster.downgrade.isEnabled
            // A member that joins reads it by Go's strconv, which takes no line feed.
            reply(
                HTTPResponse(
                    status: 200,
                    contentType: "text/plain",
                    body: Array("\(isEnabled)".utf8)
                )
            )
        }
    }
}
