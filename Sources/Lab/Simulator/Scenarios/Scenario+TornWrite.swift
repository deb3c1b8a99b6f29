import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Storage

extension Scenario {
    /// Three voters become five, and a follower keeps both changes but loses the commit of the first.
    ///
    /// With the founder that missed both, it is a majority of three. The others are a majority of five.
    static let tornCommit = Scenario(
        "torn-commit",
        "a follower lost its commit index in a torn write, and an outdated majority elected it"
    ) { seed in
        let stage = Stage([.reading, .reading, .reading], seed: seed) { options in
            options.faultPhase = 30 * Stage.second
            options.downTime = Stage.second / 2
            options.isReconfigurationStrict = false
            options.checksCandidates = false
            // Each entry is acknowledged alone, but entries that are sent together share a batch.
            (options.appendBytesMax, options.jitter) = (1, 0)
            // A backend commit would restore the commit index.
            options.commitTicks = 50
        }
        let world = stage.world
        stage.run(for: 8 * Stage.second)
        let leader = world.nodes[stage.waitForLeader()]
        let torn = world.nodes[(leader.index + 1) % 3]
        let outdated = world.nodes[(leader.index + 2) % 3]
        stage.partition(outdated, from: [leader.index, 3, 4])

        stage.requestVoter(4, at: leader)
        stage.wait(for: "a fourth voter") { leader.configuration?.allVoters.count == 4 }
        stage.requestVoter(5, at: leader)
        // This entry deletes nothing. It moves the end of the batch into another sector.
        let padding = DeleteRangeRequest(key: [UInt8](repeating: 1, count: sectorSize))
        leader.core?.request(CallTable.ending, .deleteRange(padding))
        // The commit of the first change would otherwise get a batch of its own.
        world.pause(torn, for: Stage.second / 200)
        torn.tearTime = world.now
        stage.wait(for: "the torn write") { !torn.isUp }
        stage.requireUncommittedChanges(2, in: torn)

        // It acknowledges the second change from its log. A full disk delays any later batch.
        torn.fullUntil = world.now + 2 * Stage.second
        stage.start(torn)
        stage.join(4)
        stage.wait(for: "a fifth voter") { leader.configuration?.allVoters.count == 5 }
        world.kill(torn, cutsPower: false)

        torn.fullUntil = 0
        stage.partition(torn, from: [leader.index, 3, 4])
        stage.join(5)
        stage.start(torn)
        for client in 0..<3 { stage.setHabit(client, .writing) }
        stage.run(for: 8 * Stage.second)
        stage.healPartitions()
        return stage.end()
    }
}

extension Stage {
    fileprivate func requestVoter(_ number: Int, at node: Node) {
        let request = MemberAddRequest(peerURLs: [World.peerURL(number)])
        node.core?.request(CallTable.ending, .memberAdd(request, id: UInt64(number)))
        self.world.planTurn(node)
    }

    fileprivate func join(_ number: Int) {
        self.world.join(number)
        self.start(self.world.nodes[number - 1])
    }

    /// Fails the run unless a node's WAL has this many membership changes after its commit index.
    fileprivate func requireUncommittedChanges(_ count: Int, in node: Node) {
        let found = (try? Recovery.open(node.disk)).map { log in
            log.entries.count { $0.index > log.state.commit && $0.changesConfiguration }
        }
        guard found != count else { return }
        self.world.fail(.progress, "the scenario did not leave \(count) uncommitted changes")
    }
}
