import EtcdAPI
import Raft
import ReplicaCore
import WorkloadMessages

/// A node's term and leader after its last turn.
struct Allegiance {
    var term: UInt64 = 0
    var leader: UInt64 = 0
    /// The last term in which it knew a leader, and its life then.
    var lastLed: (term: UInt64, life: UInt32?) = (0, nil)
}

/// Keeps `World.truth`, in runs that have one. The voters are the founders.
extension World {
    func recordTruth(after event: Event) {
        switch event {
        case .turn(let nodeIndex, _):
            let node = self.nodes[Int(nodeIndex)]
            guard let core = node.core else { return }
            self.truth?.record(revision: core.revision, of: node.name, at: self.now)
            guard node.allegiance.term != core.term || node.allegiance.leader != core.leader else {
                return
            }
            (node.allegiance.term, node.allegiance.leader) = (core.term, core.leader)
            if core.leader != 0 { node.allegiance.lastLed = (core.term, node.life) }
            self.recordTruth()
        case .connect, .expire, .fault, .heal, .unscheduledFault, .look: self.recordTruth()
        default: break
        }
    }

    func recordTruth() {
        guard self.truth != nil else { return }
        var state = Truth.State()
        state.hasStoppedMember = self.nodes.contains { !$0.isAwake || $0.isEnding }
        state.hasQuorum = self.nodes.contains { node in
            self.canVote(node) && self.isMajority { self.canVote($0) && self.reaches(node, $0) }
        }
        for node in self.nodes {
            let isRefusing = !node.isUp && self.clientCuts[node.index] == 0
            state.services[node.name] = isRefusing ? .refusing : .blocked
        }
        for node in self.nodes {
            guard let core = node.core, core.isLeader, node.isAwake else { continue }
            let leader = Truth.Leader(member: node.name, term: Int64(core.term))
            self.truth?.winners.insert(leader)
            let reached = self.nodes.filter { $0.isAwake && self.reaches(node, $0) }
            if reached.count * 2 > self.nodes.count { self.set(.degraded, of: reached, in: &state) }
            let followers = reached.count { self.follows($0, node) }
            let possible = reached.count { self.follows($0, node) || self.awaits($0, node) }
            guard possible * 2 > self.nodes.count else { continue }
            let isFollowed = followers * 2 > self.nodes.count
            if !isFollowed || !self.hasWorkingDisk(node) { state.isLeaderInDoubt = true }
            guard isFollowed else { continue }
            state.leader = leader
            let unhindered = self.nodes.filter {
                $0.core?.leader == node.id && self.follows($0, node) && self.isHealthy($0)
                    && ($0 === node || self.isClear(node, $0))
            }
            state.canCommit =
                unhindered.count * 2 > self.nodes.count && self.isHealthy(node)
                && self.clientCuts[node.index] == 0
            if state.canCommit { self.set(.serving, of: unhindered, in: &state) }
            state.isHealthy =
                unhindered.count == self.nodes.count && self.clientCuts.allSatisfy { $0 == 0 }
        }
        self.truth?.record(state, at: self.now)
    }

    /// A member that is cut off from its clients stays blocked.
    private func set(_ service: Truth.Service, of nodes: [Node], in state: inout Truth.State) {
        for node in nodes where self.clientCuts[node.index] == 0 {
            state.services[node.name] = service
        }
    }

    private func isMajority(where counts: (Node) -> Bool) -> Bool {
        self.nodes.count(where: counts) * 2 > self.nodes.count
    }

    private func canVote(_ node: Node) -> Bool {
        node.isAwake && !node.isEnding && self.hasWorkingDisk(node)
    }

    private func hasWorkingDisk(_ node: Node) -> Bool {
        !self.isStalled(node) && self.now >= node.fullUntil
    }

    private func reaches(_ one: Node, _ other: Node) -> Bool {
        one === other || self.network.isWhole(one.index, other.index)
    }

    /// A vote counts until the winner's first message arrives, so a term has a leader from its election on.
    private func follows(_ node: Node, _ leader: Node) -> Bool {
        guard node.isAwake, let core = node.core, core.term == leader.core?.term else {
            return false
        }
        return core.leader == leader.id
            || core.leader == 0 && node.allegiance.lastLed.term < core.term
    }

    /// Whether a member has known no leader since it started, and would accept this one.
    private func awaits(_ node: Node, _ leader: Node) -> Bool {
        guard let core = node.core, let term = leader.core?.term else { return false }
        return core.leader == 0 && core.term <= term && node.allegiance.lastLed.life != node.life
    }

    /// Records the end of a call; `response` is nil if it failed.
    func recordAttempt(_ call: Call, response: LoadResponse?) {
        guard self.truth != nil else { return }
        var request = Truth.Request(
            member: self.nodes[call.node].name,
            isCanary: false,
            onlyReads: call.message.onlyReads,
            time: call.sent..<self.now,
            result: .failed
        )
        switch call.asker {
        case .client(let number): request.member = self.nodes[self.clients[number].node].name
        case .canary: request.isCanary = true
        case .setup, .login, .adminOperation, .final, .required: return
        }
        if let response { request.result = response.changesStore ? .changedStore : .changedNothing }
        self.truth?.record(request)
    }
}

extension LoadResponse {
    fileprivate var changesStore: Bool {
        switch self {
        case .put: true
        case .deleteRange(let response): response.deleted > 0
        case .txn(let response):
            response.responses.contains {
                switch $0.response {
                case .responsePut: true
                case .responseDeleteRange(let deletion): deletion.deleted > 0
                default: false
                }
            }
        case .range, .compact: false
        }
    }
}
