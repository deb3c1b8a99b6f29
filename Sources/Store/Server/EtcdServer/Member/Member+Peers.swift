import Basics
import HTTP
import NIOCore
import PeerTransport
import Platform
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
                    "peer is unreachable",
                    .id("remote-peer-id", member.id),
                    .text("error", "\(error)")
                )
            }
        }
        self.transport?.setPeers(peers)
    }

    func received(_ message: Message) {
        if self.bootstrapState != nil, self.holds(message) { return }
        self.beginTurn()
        if message.type == .app { self.counts.appendsReceived &+= 1 }
        self.commitNotices.noteReceived(message)
        self.core.receive(message)
        self.scheduleTurn()
    }

    /// Sends the messages of this turn.
    func sendMessages() {
        if !self.core.isLeader, !self.hasClients(), !self.core.hasPendingRequests {
            CommitNotices.waive(in: &self.effects.messages)
        }
        self.commitNotices.hold(from: &self.effects.messages, at: self.now)
        // A removed member is disconnected in this turn.
        if self.effects.membershipChanged { self.effects.messages += self.commitNotices.release() }
        self.send(self.effects.messages)
        guard self.commitNotices.isHolding, !self.hasNoticeTimer else { return }
        self.hasNoticeTimer = true
        self.loop.assumeIsolated().scheduleTask(in: .nanoseconds(CommitNotices.holdMax)) {
            self.hasNoticeTimer = false
            self.send(self.commitNotices.release())
        }
    }

    private func send(_ messages: [Message]) {
        guard !messages.isEmpty else { return }
        self.transport?.send(messages)
        self.counts.noteSent(messages)
    }

    func unreachable(_ id: UInt64) {
        self.beginTurn()
        self.core.peerUnreachable(id)
        self.scheduleTurn()
    }

    func snapshotSent(to id: UInt64, succeeded: Bool) {
        let sending = self.counts.snapshots[id]?.sending
        self.counts.snapshotEnded(to: id, succeeded: succeeded)
        if succeeded {
            let took = sending.map { MonotonicClock.now() - $0.began } ?? 0
            self.logger.info(
                "sent database snapshot",
                .id("remote-peer-id", id),
                .number("bytes", sending?.bytes ?? 0),
                .took(took)
            )
        } else {
            self.logger.warn("failed to send database snapshot", .id("remote-peer-id", id))
        }
        self.core.snapshotSent(to: id, succeeded: succeeded)
        self.scheduleTurn()
    }

    func isRemoved(_ id: UInt64) -> Bool {
        self.core.refuses(id)
    }

    func wasRemoved(accordingTo id: UInt64) {
        if self.refusers.insert(id).inserted {
            self.logRemoval(
                "peer \(String(id, radix: 16)) reports the removal; shutting down without "
                    + "serving clients"
            )
        }
        self.beginTurn()
        self.core.peerRefused(id)
        self.scheduleTurn()
    }

    func observed(_ event: PeerEvent) {
        self.log(event)
        switch event {
        case .streamOpened(let id, let kind, .reading):
            self.readStreams[id, default: 0] += 1
            if self.readStreams[id] == 1 {
                self.core.peerConnected(id)
                self.logger.info("peer became active", .id("peer-id", id))
            }
            // Both of a peer's streams open together; one question is enough.
            if kind == .message { self.askVersion(of: id) }
            self.foundIfComplete()
        case .streamClosed(let id, _, .reading, let reason):
            self.readStreams[id, default: 1] -= 1
            guard self.readStreams[id] == 0 else { return }
            self.core.peerDisconnected(id)
            self.core.peerVersion(id, nil)
            self.logger.warn(
                "peer became inactive (message send to peer failed)",
                .id("peer-id", id),
                .text("error", reason)
            )
        case .streamOpened: self.foundIfComplete()
        case .streamClosed, .dialFailed, .postFailed, .refused, .dropped: break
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

    func askVersion(of id: UInt64) {
        let bound = NIOLoopBound(self, eventLoop: self.loop)
        self.get("/version", from: id).whenSuccess { response in
            guard response.status == 200, let versions = VersionAnswer(parsing: response.body)
            else { return }
            bound.value.core.peerVersion(id, versions.server)
            bound.value.core.peerAbility(id, V2Ability(versions, response))
            bound.value.scheduleTurn()
        }
    }

    /// Asks a peer at each of its URLs until one answers.
    func get(
        _ path: String,
        from id: UInt64,
        body: [UInt8] = [],
        timeout: TimeAmount? = nil
    ) -> EventLoopFuture<HTTPResponse> {
        let timeout = timeout ?? self.configuration.peerRequestTimeout
        return HTTPClient.first(of: self.urls(of: id), on: self.loop) {
            [tls = self.configuration.peerTLS, loop = self.loop] url in
            HTTPClient.get(url, path: path, body: body, tls: tls, timeout: timeout, on: loop)
        }
    }

    func urls(of id: UInt64) -> [MemberURL] { self.transport?.urls(of: id) ?? [] }

    func answer(_ request: HTTPRequest, _ answer: @escaping HTTPAnswer) {
        HTTPRoute.serve(request, of: HTTPRoute.peers, by: self, answer)
    }
}
