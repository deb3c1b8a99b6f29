import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Testing

@Suite struct RetentionTests {
    @Test(arguments: [true, false])
    func `the log after a snapshot is kept for its receiver, within a limit`(fits: Bool) throws {
        let simulation = try Simulation(
            3,
            seed: 1,
            .init(snapshotCount: 5, snapshotCatchUp: 2, retainedBytesMax: fits ? 1 << 20 : 1_000)
        )
        let leader = try simulation.waitForQuiet()
        let (core, follower) = (try #require(simulation[leader].core), leader % 3 + 1)
        func write() throws {
            // Deletions of a missing key do not grow the database, whose size raises the limit.
            let request = DeleteRangeRequest(key: [UInt8](repeating: 1, count: 1_000))
            for _ in 0..<30 {
                _ = try simulation.answer(
                    leader,
                    .deleteRange(request),
                    as: DeleteRangeResponse.self
                )
            }
        }
        simulation.crash(follower)
        try write()
        var sent: [UInt64] = []
        simulation.alters = { sent.append($0.snapshot?.metadata.index ?? 0) }
        try simulation.start(follower)
        try #require(try simulation.run { !sent.isEmpty })
        simulation[follower].isPaused = true
        try write()
        #expect((core.firstIndex <= sent[0] + 1) == fits)
        simulation[follower].isPaused = false
        #expect(try simulation.waitForAgreement())
        #expect((sent.count == 1) == fits)
        #expect(try simulation.run { core.lastIndex - core.firstIndex < 15 })
    }
}
