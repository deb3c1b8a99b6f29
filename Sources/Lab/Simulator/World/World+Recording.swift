import LabEvents
import Faults
import Histories
import Raft
import ReplicaCore

/// What a report draws besides what clients saw: processes, leaders, faults, and every message between
/// members. The history tells it when `SwarmOptions.recordsWorld` is set.
extension World {
    private func record(_ name: String, _ fields: [(name: String, value: String)]) {
        self.history.events.append(
            LabEvent(
                time: self.now,
                name: name,
                fields: fields.map { LabEvent.Field($0.name, $0.value) }
            )
        )
    }

    func record(_ event: some RunEvent) {
        self.history.events.append(event.event(at: self.now))
    }

    /// Records what a member's process does now.
    func record(_ node: Node, _ state: MemberStateEvent.State) {
        guard self.options.recordsWorld || self.options.isMeasured else { return }
        self.record(MemberStateEvent(state, of: node.name))
        self.recordLeader()
        self.recordTruth()
    }

    /// Records that the exit which follows is planned.
    func recordSignal(to node: Node) {
        guard self.options.isMeasured else { return }
        node.isEnding = true
        self.record(node, .killed)
    }

    /// Tells who leads, and who votes as far as the leader knows, if that is somebody else than before.
    func recordLeader() {
        guard self.options.recordsWorld else { return }
        let leader = self.leader
        self.recordVoters(of: leader)
        let term = leader.flatMap { self.nodes[$0].core?.term } ?? self.recordedLeader.term
        let (nodeIndex, recordedTerm) = self.recordedLeader
        guard leader != nodeIndex || term != recordedTerm else { return }
        self.recordedLeader = (leader, term)
        self.record(LeaderEvent(member: leader.map { "n\($0 + 1)" } ?? "", term: term))
    }

    private func recordVoters(of leader: Int?) {
        guard let core = leader.flatMap({ self.nodes[$0].core }) else { return }
        let voters = core.configuration.confState.voters
        guard voters != self.recordedVoters else { return }
        self.recordedVoters = voters
        let names = voters.compactMap { self.nodeIndex(of: $0) }.map { self.nodes[$0].name }
        self.record(VotersEvent(members: names))
    }

    func record(fault number: Int, _ effect: FaultEffect, isOver: Bool) {
        guard self.options.recordsWorld || self.options.isMeasured, let fault = effect.fault else {
            return
        }
        let links = effect.cuts.map { "n\($0.from + 1)>n\($0.to + 1)" }
        let delays = effect.delays.map { "n\($0.from + 1)>n\($0.to + 1)" }
        let clients = Set(effect.clientCuts).sorted().map { "n\($0 + 1)>clients" }
        let nodes = (effect.struck + effect.restarts + effect.resumes).map { "n\($0 + 1)" }
        let record = FaultRecord(
            id: number + 1,
            fault: fault,
            resolved: nodes + links + delays + clients,
            requestedStart: effect.start,
            requestedEnd: isOver ? self.now : nil,
            effectiveStart: effect.start,
            effectiveEnd: isOver ? self.now : nil
        )
        self.record(FaultStateEvent(record, origin: 0))
    }

    /// Tells that a message came to its end: it arrived, or it never will.
    func record(_ flight: Flight, isLost: Bool) {
        guard self.options.recordsWorld else { return }
        let message = flight.message
        var fields = [
            ("from", "n\(flight.from + 1)"), ("to", "n\(flight.to + 1)"),
            ("sent", "\(flight.sent)"), ("kind", message.type.name), ("term", "\(message.term)"),
            ("index", "\(message.index)"),
        ]
        if !message.entries.isEmpty { fields.append(("entries", "\(message.entries.count)")) }
        if message.reject { fields.append(("answer", "no")) }
        if isLost { fields.append(("lost", "yes")) }
        self.record("message", fields)
    }
}

extension MessageType {
    fileprivate var name: String {
        switch self {
        case .prop: "proposal"
        case .app: "append"
        case .appResp: "append response"
        case .vote: "vote request"
        case .voteResp: "vote response"
        case .preVote: "pre-vote request"
        case .preVoteResp: "pre-vote response"
        case .snap: "snapshot"
        case .heartbeat: "heartbeat"
        case .heartbeatResp: "heartbeat response"
        case .transferLeader: "leader transfer"
        case .timeoutNow: "TimeoutNow"
        case .readIndex: "ReadIndex request"
        case .readIndexResp: "ReadIndex response"
        default: "type \(self.rawValue)"
        }
    }
}
