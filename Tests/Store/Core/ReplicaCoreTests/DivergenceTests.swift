import Basics
import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Simulator
import Testing

/// Members whose files are not what they left: older copies, logs without their databases.
@Suite struct DivergenceTests {
    private func put(_ count: Int, _ simulation: Simulation, through id: UInt64) throws {
        for number in 0..<count {
            let request = PutRequest(key: Array("k\(number)".utf8), value: [1])
            _ = try simulation.answer(id, .put(request), as: PutResponse.self)
        }
    }

    @Test(arguments: 1...4)
    func `a follower put back to an older copy ends before it says anything`(seed: UInt64) throws {
        let simulation = try Simulation(3, seed: seed)
        let leader = try simulation.waitForQuiet()
        let follower = try #require(simulation.members.first { $0.id != leader })
        simulation.crash(follower.id)
        let older = follower.files
        try simulation.start(follower.id)
        try self.put(5, simulation, through: leader)
        #expect(try simulation.waitForAgreement())
        simulation.crash(follower.id)
        follower.files = older

        try simulation.start(follower.id)
        #expect(try simulation.run { follower.stopReason != nil })
        guard case .diverged(.lacksAcknowledged)? = follower.stopReason else {
            Issue.record("another reason: \(String(describing: follower.stopReason))")
            return
        }
        try self.put(1, simulation, through: leader)
    }

    @Test(arguments: 1...4)
    func `a member ahead of its cluster answers no linearizable read`(seed: UInt64) throws {
        let simulation = try Simulation(3, seed: seed)
        let old = try simulation.waitForQuiet()
        let others = simulation.members.map(\.id).filter { $0 != old }
        let (copied, lagging) = (others[0], others[1])
        simulation.crash(copied)
        let older = simulation[copied].files
        try simulation.start(copied)
        #expect(try simulation.waitForAgreement())
        simulation.crash(lagging)
        try self.put(5, simulation, through: old)
        simulation.crash(copied)
        simulation.crash(old)

        simulation[copied].files = older
        try simulation.start(copied)
        try simulation.start(lagging)
        _ = try simulation.waitForLeader()
        try simulation.start(old)
        var outcome: Outcome?
        simulation.ask(old, .readBarrier) { outcome = $0 }
        #expect(try simulation.run { simulation[old].stopReason != nil })
        guard case .diverged(.contradictsCommitted)? = simulation[old].stopReason else {
            Issue.record("another reason: \(String(describing: simulation[old].stopReason))")
            return
        }
        if case .message? = outcome { Issue.record("it answered") }
    }

    @Test(arguments: 1...4)
    func `so does one whose log begins behind what the others have`(seed: UInt64) throws {
        var settings = Simulation.Settings()
        settings.snapshotCount = 5
        let simulation = try Simulation(3, seed: seed, settings)
        let old = try simulation.waitForQuiet()
        let others = simulation.members.map(\.id).filter { $0 != old }
        let older = try self.copies(of: others, simulation)
        simulation.crash(others[1])
        try self.put(40, simulation, through: old)
        simulation.crash(others[0])
        simulation.crash(old)

        simulation[others[0]].files = older[0]
        for id in others { try simulation.start(id) }
        _ = try simulation.waitForLeader()
        try simulation.start(old)
        #expect(try simulation.run { simulation[old].stopReason != nil })
        guard case .diverged(.contradictsCommitted)? = simulation[old].stopReason else {
            Issue.record("another reason: \(String(describing: simulation[old].stopReason))")
            return
        }
    }

    /// Whoever has witnessed a term elects nobody whose log is of an earlier one.
    @Test func `a snapshot says in which term its rows were written, whatever they say`() throws {
        var settings = Simulation.Settings()
        settings.snapshotCount = 1
        let simulation = try Simulation(1, seed: 5, settings)
        let id = try simulation.waitForQuiet()
        try self.put(5, simulation, through: id)
        try simulation.run(turns: 500)
        simulation.crash(id)
        let (key, term) = (Array("term".utf8), [0, 0, 0, 0, 0, 0, 0, 70] as [UInt8])
        simulation[id].files.rows.put(.meta, key.span, term.span)

        try simulation.start(id)
        try self.put(1, simulation, through: id)
    }

    /// What members have now, without an election.
    private func copies(
        of ids: [UInt64],
        _ simulation: Simulation
    ) throws -> [(disk: SimulatedDisk, rows: MemoryBackend)] {
        for id in ids { simulation.crash(id) }
        let copies = ids.map { simulation[$0].files }
        for id in ids { try simulation.start(id) }
        #expect(try simulation.waitForAgreement())
        return copies
    }

    /// The copy and the member that was down know nothing of the term in which the third one led, and elect
    /// it again unless their votes split.
    @Test(arguments: 1...4 as ClosedRange<UInt64>, [1_000_000, 5] as [UInt64])
    func `two histories of one term are told apart`(seed: UInt64, snapshotCount: UInt64) throws {
        var settings = Simulation.Settings()
        settings.snapshotCount = snapshotCount
        let simulation = try Simulation(3, seed: seed, settings)
        let lagging = try simulation.waitForQuiet()
        let others = simulation.members.map(\.id).filter { $0 != lagging }
        let older = try self.copies(of: others, simulation)
        simulation.crash(lagging)
        let old = try simulation.waitForLeader()
        try self.put(40, simulation, through: old)
        for id in others { simulation.crash(id) }

        let copied = others[0] == old ? 1 : 0
        simulation[others[copied]].files = older[copied]
        for id in [others[copied], lagging] { try simulation.start(id) }
        let new = try simulation.waitForLeader()
        try self.put(5, simulation, through: new)
        try simulation.start(old)
        #expect(try simulation.run { simulation[old].core?.leader == new })
        var outcome: Outcome?
        simulation.ask(old, .readBarrier) { outcome = $0 }
        #expect(try simulation.run { simulation[old].stopReason != nil })
        guard case .diverged(.contradictsCommitted)? = simulation[old].stopReason else {
            Issue.record("another reason: \(String(describing: simulation[old].stopReason))")
            return
        }
        if case .message? = outcome { Issue.record("it answered") }
        try self.put(1, simulation, through: new)
    }

    /// Three members that are down, and what the first had earlier.
    ///
    /// The first has every acknowledged write. The second has the last ones in its database, and its log
    /// lost them; the third was down meanwhile.
    private func withLogBehindDatabase(
        _ seed: UInt64
    ) throws -> (simulation: Simulation, older: (disk: SimulatedDisk, rows: MemoryBackend)) {
        var settings = Simulation.Settings()
        settings.snapshotCount = 5
        settings.snapshotCatchUp = 1_000
        let simulation = try Simulation(3, seed: seed, settings)
        try self.put(20, simulation, through: try simulation.waitForQuiet())
        #expect(try simulation.waitForAgreement())
        for id in [1, 2] as [UInt64] { simulation.crash(id) }
        let (older, log) = (simulation[1].files, simulation[2].files.disk)
        for id in [1, 2] as [UInt64] { try simulation.start(id) }
        #expect(try simulation.waitForAgreement())
        simulation.crash(3)
        try self.put(5, simulation, through: try simulation.waitForLeader())
        #expect(try simulation.waitForAgreement())
        try simulation.run(turns: 100)
        for id in [1, 2] as [UInt64] { simulation.crash(id) }
        simulation[2].files.disk = log
        return (simulation, older)
    }

    @Test(arguments: 1...4)
    func `nobody leads without what a database has whose log lost it`(seed: UInt64) throws {
        let (simulation, _) = try self.withLogBehindDatabase(seed)
        for id in [2, 3] as [UInt64] { try simulation.start(id) }
        #expect(try !simulation.run { simulation.leader != nil })
        try simulation.start(1)
        #expect(try simulation.waitForAgreement())
        #expect(try simulation.hashes().count == 1)
        #expect(simulation.members.allSatisfy { $0.stopReason == nil })
    }

    @Test(arguments: 1...4)
    func `rows that the cluster does not have are found out, or replaced by a snapshot`(
        seed: UInt64
    ) throws {
        let (simulation, older) = try self.withLogBehindDatabase(seed)
        simulation[1].files = older
        for id in [1, 3] as [UInt64] { try simulation.start(id) }
        try self.put(20, simulation, through: try simulation.waitForLeader())
        try simulation.start(2)
        #expect(try simulation.run { simulation[2].stopReason != nil || simulation.hasConverged })
        guard let reason = simulation[2].stopReason else {
            return #expect(try simulation.hashes().count == 1)
        }
        guard case .diverged(.contradictsCommitted) = reason else {
            Issue.record("another reason: \(reason)")
            return
        }
    }

    @Test(arguments: 1...4)
    func `the database of another cluster beside a log is found out`(seed: UInt64) throws {
        let simulation = try Simulation(3, seed: seed)
        let other = try Simulation(3, seed: seed, firstID: 11)
        let leader = try simulation.waitForQuiet()
        _ = try other.waitForQuiet()
        try self.put(20, simulation, through: leader)
        #expect(try simulation.waitForAgreement())
        let member = try #require(simulation.members.first { $0.id != leader })
        simulation.crash(member.id)
        other.crash(11)
        member.files.rows = other[11].files.rows
        #expect(MemberRows.consistentIndex(member.files.rows) > 0)

        try simulation.start(member.id)
        #expect(try simulation.run { member.stopReason != nil })
        guard case .databaseMismatch? = member.stopReason else {
            Issue.record("another reason: \(String(describing: member.stopReason))")
            return
        }
    }

    @Test func `a database whose log is gone is refused`() throws {
        let simulation = try Simulation(1, seed: 1)
        let member = simulation.members[0]
        let new = member.files
        try self.put(20, simulation, through: try simulation.waitForQuiet())
        simulation.crash(member.id)
        let kept = member.files.rows
        #expect(MemberRows.consistentIndex(kept) > 0)
        member.files = (new.disk, kept)
        #expect(throws: ReplicaStartError.self) { try simulation.start(member.id) }
    }
}
