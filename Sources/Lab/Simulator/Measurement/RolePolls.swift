import Basics
import Faults
import Histories
import LabEvents
import ReplicaCore

/// The role commands with which the lab would observe the cluster as a system.
struct RolePolls {
    /// A command that has read a member's role, and has yet to exit.
    struct Poll {
        var node: Node
        var life: UInt32?
        var answer: RoleTracker.Answer
        var time: Range<Int64>
    }

    private var random: SeededRandom
    private let commandTimeMax: Int64
    private let failsOnFollowers: Bool
    private var tracker = RoleTracker()
    /// The life of each node at its last poll, by its index.
    private var lives: [Int: UInt32] = [:]
    private var events: [LabEvent] = []

    init(seed: UInt64) {
        var random = SeededRandom(seed: seed ^ 0x524F_4C45)
        self.commandTimeMax = random.pick([10, 10, 50, 300]) * 1_000_000
        self.failsOnFollowers = random.chance(0.25)
        self.random = random
    }

    mutating func begin(on node: Node, at now: Int64) -> Poll {
        let end = now + 1 + self.random.upTo(self.commandTimeMax)
        return Poll(node: node, life: node.life, answer: self.answer(of: node), time: now..<end)
    }

    mutating func finish(_ poll: Poll) {
        let node = poll.node
        let before = self.tracker
        if self.lives[node.index] != poll.life { self.tracker.take(.down, from: node.name) }
        self.lives[node.index] = poll.life
        let hasEnded = node.core == nil || node.life != poll.life
        self.tracker.take(
            hasEnded ? .down : poll.answer,
            from: node.name,
            askedAt: poll.time.lowerBound
        )
        guard before.leader != self.tracker.leader || before.term != self.tracker.term else {
            return
        }
        let now = poll.time.upperBound
        let event = LeaderEvent(
            member: self.tracker.leader ?? "",
            term: self.tracker.term,
            lag: self.tracker.changedAfter.map { now - $0 }
        )
        self.events.append(event.event(at: now))
    }

    /// The same run with the leaders of these polls, and without terms, revisions or a known quorum.
    func systemHistory(from original: History) -> History {
        var history = original
        history.header.removeAll { $0.name == HeaderKey.electionTimeout.rawValue }
        history.header.append(.init(HeaderKey.system.rawValue, "simulator"))
        let others = history.events.filter { $0.name != LeaderEvent.eventName }
        history.events = (others + self.events).sorted { $0.time < $1.time }
        for id in history.operations.indices {
            history.operations[id].term = 0
            history.operations[id].revision = 0
        }
        return history
    }

    private func answer(of node: Node) -> RoleTracker.Answer {
        guard let core = node.core else { return .down }
        if node.isPaused { return .silent }
        if core.isLeader { return .role("leader") }
        return self.failsOnFollowers ? .unknown : .role("follower")
    }
}
