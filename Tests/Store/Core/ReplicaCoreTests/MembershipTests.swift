import Basics
import EtcdAPI
import ReplicaCore
import Simulator
import Storage
import Testing

@Suite struct MembershipTests {
    @Test func `members make their names and the version known`() throws {
        let simulation = try Simulation(3, seed: 3)
        let isKnown = try simulation.run {
            simulation.members.compactMap(\.core).allSatisfy { core in
                core.cluster.members.map(\.name) == ["m1", "m2", "m3"]
                    && core.cluster.version?.description == "3.6.0"
            } && simulation.members.allSatisfy { $0.events.contains(.published) }
        }
        #expect(isKnown)
    }

    @Test(arguments: [UInt64(11), 12, 13])
    func `a member that comes back under another name or address says so though nobody writes`(
        seed: UInt64
    ) throws {
        let simulation = try Simulation(3, seed: seed)
        let restarted = try simulation.waitForQuiet() % 3 + 1
        // All that was applied is in the rows, so that the next start finds nothing new in its log.
        _ = try simulation.call(restarted, .commitBarrier)
        simulation.crash(restarted)
        simulation[restarted].options.published = ("renamed", ["http://127.0.0.9:2379"])
        try simulation.start(restarted)
        let isKnown = try simulation.run(400) {
            simulation.members.allSatisfy { member in
                let told = member.core?.cluster.member(restarted)
                return told?.name == "renamed" && told?.clientURLs == ["http://127.0.0.9:2379"]
            }
        }
        #expect(isKnown)
    }

    @Test func `a learner joins, is promoted, and an old member goes, under load`() throws {
        var settings = Simulation.Settings()
        settings.snapshotCount = 40
        settings.snapshotCatchUp = 5
        let simulation = try Simulation(3, seed: 5, settings)
        let workload = Workload(simulation)
        func load(_ turns: Int) throws {
            for _ in 0..<turns {
                workload.write()
                if simulation.random.chance(0.2) { workload.read() }
                try simulation.step()
            }
        }
        let leader = try simulation.waitForLeader()
        // Members have to have been connected for five seconds.
        try load(240)
        let added = try simulation.answer(
            leader,
            .memberAdd(
                MemberAddRequest(peerURLs: ["http://127.0.0.4:2380"], isLearner: true),
                id: 4
            ),
            as: MemberAddResponse.self
        )
        #expect(added.member?.id == 4)
        #expect(added.member?.isLearner == true)
        #expect(added.members.count == 4)
        #expect(added.header?.revision == 0)

        try simulation.join(4)
        try load(100)
        // A member of etcd's learns the members from the snapshot's file, not from the database.
        let disk = simulation[leader].disk
        let snapshots = try disk.files(in: .snap).filter { "\($0)".hasSuffix(".snap") }
        let newest = try #require(snapshots.max { "\($0)" < "\($1)" })
        let snapshot = String(decoding: try disk.contents(of: newest), as: UTF8.self)
        #expect(snapshot.contains("127.0.0.4:2380"))
        let learnerPut = try simulation.call(4, .put(PutRequest(key: [1], value: [])))
        #expect(learnerPut == .failed(.notSupportedForLearner))
        // It opens its port to clients only when this is answered.
        guard case .message = try simulation.call(4, .readBarrier) else {
            Issue.record("a learner never serves")
            return
        }
        var promoted: Outcome?
        for _ in 0..<20 where promoted == nil {
            let outcome = try simulation.call(leader, .memberPromote(.init(id: 4)))
            if case .message = outcome { promoted = outcome } else { try load(20) }
        }
        #expect(promoted != nil, "never promoted")
        #expect(
            simulation[4].events.contains {
                if case .snapshotInstalled = $0 { true } else { false }
            }
        )

        // The old leader goes, and the others go on.
        _ = try simulation.call(leader, .memberRemove(.init(id: leader)))
        let isGone = try simulation.run {
            simulation[leader].core?.cluster.isRemoved(leader) ?? false
        }
        #expect(isGone)
        simulation.crash(leader)
        try load(200)
        #expect(try simulation.waitForAgreement())
        #expect(try simulation.hashes().count == 1)
        for core in simulation.members.compactMap(\.core) {
            #expect(workload.check(core) == [])
            #expect(core.cluster.members.count == 3)
            #expect(core.cluster.isRemoved(leader))
        }
    }

    @Test func `two of three voters elect a leader when all crashed after a promotion`() throws {
        let simulation = try Simulation(2, seed: 1)
        let leader = try simulation.waitForQuiet()
        try simulation.run(turns: 240)
        let addition = MemberAddRequest(peerURLs: ["http://127.0.0.3:2380"], isLearner: true)
        _ = try simulation.answer(leader, .memberAdd(addition, id: 3), as: MemberAddResponse.self)
        try simulation.join(3)
        _ = try simulation.waitForQuiet()
        for member in simulation.members { member.backendStands = true }
        try simulation.run(turns: 20)
        // This write's commit hangs, so the promotion cannot reach a backend.
        _ = try simulation.answer(leader, .put(PutRequest(key: [1])), as: PutResponse.self)
        try simulation.run(turns: 20)
        _ = try simulation.answer(
            leader,
            .memberPromote(.init(id: 3)),
            as: MemberPromoteResponse.self
        )
        try simulation.run(turns: 20)
        for member in simulation.members { simulation.crash(member.id) }
        for id in [3 - leader, 3] { try simulation.start(id) }
        #expect(try simulation.run { simulation.leader != nil })
    }

    @Test func `a change that is not allowed is refused by everybody alike`() throws {
        let simulation = try Simulation(3, seed: 6)
        let leader = try simulation.waitForLeader()
        try simulation.run(turns: 240)
        let again = try simulation.call(
            leader,
            .memberAdd(MemberAddRequest(peerURLs: ["http://127.0.0.2:2380"]), id: 9)
        )
        #expect(again == .failed(.peerURLExist))
        #expect(try simulation.waitForAgreement())
        let unknown = try simulation.call(leader, .memberRemove(.init(id: 99)))
        #expect(unknown == .failed(.memberNotFound))
        for core in simulation.members.compactMap(\.core) {
            #expect(core.cluster.members.count == 3)
            #expect(core.configuration == #"{"voters":[1,2,3],"auto_leave":false}"#)
        }
    }

    /// Only the removed one may know that the change is committed, and the others need its word.
    @Test(arguments: [true, false])
    func `a removed member goes on until most of the others refuse it, or one does for long`(
        isAnswered: Bool
    ) throws {
        let simulation = try Simulation(3, seed: 8)
        let leader = try simulation.waitForLeader()
        let other = leader % 3 + 1
        try simulation.run(turns: 240)
        _ = try simulation.call(leader, .memberRemove(.init(id: other)))
        #expect(try simulation.run { simulation[other].core?.cluster.isRemoved(other) ?? false })
        try simulation.run(turns: 40)
        #expect(simulation[other].stopReason == nil)
        simulation[other].core?.peerRefused(leader)
        try simulation.run(turns: 200)
        #expect(simulation[other].stopReason == nil)
        if !isAnswered { try simulation.run(turns: 240) }
        simulation[other].core?.peerRefused(isAnswered ? 6 - leader - other : leader)
        try simulation.run(turns: 1)
        #expect(simulation[other].stopReason == .removed)
    }

    /// A learner that has gone on alone is no voter for those it left behind.
    @Test func `a member that no voter refuses serves nobody, and ends after a while`() throws {
        let simulation = try Simulation(3, seed: 8)
        let leader = try simulation.waitForQuiet()
        simulation[leader].core?.peerRefused(9)
        guard case .failed(.stopped) = try simulation.call(leader, .put(PutRequest(key: [1])))
        else {
            Issue.record("it took a write")
            return
        }
        try simulation.run(turns: 440)
        simulation[leader].core?.peerRefused(9)
        try simulation.run(turns: 1)
        #expect(simulation[leader].stopReason == .removed)
    }

    /// The removed one ends then, and nobody could say again that its vote is not needed.
    @Test func `a removed member is refused only by who will remember it`() throws {
        for seed: UInt64 in 30..<36 {
            let simulation = try Simulation(2, seed: seed)
            let leader = try simulation.waitForLeader()
            let other = 3 - leader
            try simulation.run(turns: 240)
            simulation.ask(leader, .memberRemove(.init(id: other))) { _ in }
            #expect(try simulation.run { simulation[leader].core?.refuses(other) ?? false })
            simulation.crash(other)
            simulation.crash(leader)
            try simulation.start(leader)
            let answer = try simulation.call(leader, .put(PutRequest(key: [1], value: [1])))
            guard case .message = answer else {
                Issue.record("seed \(seed): \(answer)")
                continue
            }
        }
    }

    /// The removed one may end before it told anybody, and nobody is left who could.
    @Test(arguments: [true, false])
    func `of two members either can be removed by either, and the other goes on alone`(
        asksLeader: Bool
    ) throws {
        for seed: UInt64 in 20..<26 {
            let simulation = try Simulation(2, seed: seed)
            let leader = try simulation.waitForLeader()
            let other = 3 - leader
            try simulation.run(turns: 240)
            simulation.ask(asksLeader ? leader : other, .memberRemove(.init(id: leader))) { _ in }
            #expect(
                try simulation.run { simulation[leader].core?.cluster.isRemoved(leader) ?? false }
            )
            simulation.crash(leader)
            let answer = try simulation.call(other, .put(PutRequest(key: [1], value: [1])))
            guard case .message = answer else {
                Issue.record("seed \(seed): \(answer)")
                continue
            }
        }
    }

    /// The database may have applied entries whose commit the log never noted.
    @Test(arguments: [20, 90]) func `a member goes on alone when the others are lost`(
        snapshotCount: UInt64
    ) throws {
        var settings = Simulation.Settings()
        settings.snapshotCount = snapshotCount
        let simulation = try Simulation(3, seed: snapshotCount, settings)
        let workload = Workload(simulation)
        _ = try simulation.waitForQuiet()
        for _ in 0..<60 {
            workload.write()
            try simulation.step()
        }
        #expect(try simulation.waitForAgreement())
        for member in simulation.members { simulation.crash(member.id) }
        // What the lost leader had sent would have the member follow it.
        try simulation.run(turns: simulation.settings.delayMax)
        try simulation.start(2, alone: true)
        let put = try simulation.answer(2, .put(PutRequest(key: [1])), as: PutResponse.self)
        #expect(put.header?.memberID == 2)
        var core = try #require(simulation[2].core)
        #expect(core.members.map(\.id) == [2])
        #expect(workload.check(core) == [])
        // It stays so.
        simulation.crash(2)
        try simulation.start(2)
        #expect(try simulation.waitForAgreement())
        core = try #require(simulation[2].core)
        #expect(core.members.map(\.id) == [2])
        #expect(workload.check(core) == [])
        #expect(core.value([1]) != nil)
    }

    @Test func `leadership moves to the member that was named`() throws {
        let simulation = try Simulation(3, seed: 9)
        let leader = try simulation.waitForLeader()
        let target = leader % 3 + 1
        let outcome = try simulation.call(leader, .moveLeader(.init(targetID: target)))
        #expect(outcome == .message([]))
        #expect(simulation[target].core?.isLeader == true)
        let refused = try simulation.call(leader, .moveLeader(.init(targetID: target)))
        #expect(refused == .failed(.notLeader))
        let unknown = try simulation.call(target, .moveLeader(.init(targetID: 77)))
        #expect(unknown == .failed(.badLeaderTransferee))
        #expect(try simulation.call(target, .handOver) == .message([]))
        #expect(try simulation.run { simulation.leader.map { $0.id != target } ?? false })
    }
}
