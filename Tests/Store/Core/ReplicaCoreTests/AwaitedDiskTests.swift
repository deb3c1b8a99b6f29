import EtcdAPI
import MVCC
import ReplicaCore
import Testing

@Suite struct AwaitedDiskTests {
    /// A cluster whose disks all hang in the sync of one put, and its leader.
    private static func syncing(members: Int) throws -> (Simulation, ReplicaCore<MemoryBackend>) {
        let simulation = try Simulation(members, seed: 1)
        let leader = try simulation.waitForQuiet()
        for member in simulation.members { member.diskStands = true }
        try Self.put(simulation, at: leader)
        return (simulation, try #require(simulation[leader].core))
    }

    private static func put(_ simulation: Simulation, at id: UInt64) throws {
        simulation.ask(id, .put(PutRequest(key: [1], value: [2]))) { _ in }
        try simulation.run(turns: 10)
    }

    @Test func `a leader waits for its sync only once a follower has the entry`() throws {
        let (simulation, leader) = try Self.syncing(members: 3)
        let follower = try #require(simulation.members.first { $0.id != leader.id })
        #expect(!leader.awaitsDisk)
        #expect(follower.core?.awaitsDisk == true)
        follower.diskStands = false
        #expect(try simulation.run(50) { leader.awaitsDisk })
    }

    @Test func `a leader waits for its sync if another write is queued behind it`() throws {
        let (simulation, leader) = try Self.syncing(members: 3)
        try Self.put(simulation, at: leader.id)
        #expect(leader.awaitsDisk)
    }

    @Test func `the only voter waits for its sync`() throws {
        #expect(try Self.syncing(members: 1).1.awaitsDisk)
    }
}
