import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Simulator
import Storage
import Testing

@Suite struct RetentionTests {
    @Test(arguments: [(true, 1 << 20), (true, 10_000), (false, 1 << 20)])
    func `large entries leave memory, unless a connected follower needs them and they fit`(
        isConnected: Bool,
        retainedBytesMax: Int
    ) throws {
        let simulation = try Simulation(
            3,
            seed: 1,
            .init(snapshotCatchUp: 5_000, retainedBytesMax: retainedBytesMax, logBytes: 4_000)
        )
        let leader = try simulation.waitForQuiet()
        let (core, follower) = (try #require(simulation[leader].core), leader % 3 + 1)
        let needed = core.lastIndex + 1
        if isConnected { simulation[follower].isPaused = true } else { simulation.crash(follower) }
        let put = PutRequest(key: [1], value: [UInt8](repeating: 1, count: 1_000))
        for _ in 0..<40 { _ = try simulation.answer(leader, .put(put), as: PutResponse.self) }
        if isConnected, retainedBytesMax > 40_000 {
            #expect(core.firstIndex <= needed)
        } else {
            #expect(core.lastIndex - core.firstIndex < 12)
        }
        if isConnected {
            simulation[follower].isPaused = false
        } else {
            try simulation.start(follower)
        }
        #expect(try simulation.waitForAgreement())
    }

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

    @Test(arguments: [1, 3])
    func `the WAL is bounded although every snapshot file stays`(segments: Int) throws {
        var settings = Simulation.Settings(logBytes: 4_000)
        settings.filesKept = (snapshots: .max, segments: segments)
        let simulation = try Simulation(1, seed: 1, settings)
        let leader = try simulation.waitForQuiet()
        let put = PutRequest(key: [1], value: [UInt8](repeating: 1, count: 1_000))
        for _ in 0..<100 { _ = try simulation.answer(leader, .put(put), as: PutResponse.self) }
        _ = try simulation.waitForQuiet()
        let disk = simulation[leader].disk
        #expect(try disk.files(in: .snap).count > 10)
        let found = disk.allFiles.count { if case .segment = $0 { true } else { false } }
        #expect((segments...segments + 2).contains(found))
        simulation.crash(leader)
        try simulation.start(leader)
        #expect(try simulation.run { simulation[leader].core?.revision == 101 })
    }

    @Test func `a new segment displaces an old one before the next snapshot`() throws {
        let kept = 4
        var settings = Simulation.Settings(logBytes: 4_000)
        settings.filesKept = (snapshots: .max, segments: kept)
        let simulation = try Simulation(1, seed: 1, settings)
        let leader = try simulation.waitForQuiet()
        let put = PutRequest(key: [1], value: [UInt8](repeating: 1, count: 1_000))
        func segmentCount() -> Int {
            simulation[leader].disk.allFiles.count { if case .segment = $0 { true } else { false } }
        }
        for _ in 0..<100 {
            _ = try simulation.answer(leader, .put(put), as: PutResponse.self)
            try #require(try simulation.run { segmentCount() <= kept })
        }
        #expect(segmentCount() == kept)
    }

    @Test(arguments: [3, Int.max])
    func `restarts change neither the number of snapshot files nor the WAL that they need`(
        snapshotsKept: Int
    ) throws {
        var settings = Simulation.Settings(logBytes: 4_000)
        settings.filesKept = (snapshots: snapshotsKept, segments: .max)
        let simulation = try Simulation(1, seed: 1, settings)
        let put = PutRequest(key: [1], value: [UInt8](repeating: 1, count: 1_000))
        for _ in 0..<5 {
            simulation.crash(1)
            try simulation.start(1)
            for _ in 0..<20 { _ = try simulation.answer(1, .put(put), as: PutResponse.self) }
            _ = try simulation.waitForQuiet()
        }
        var (snapshots, segments) = ([UInt64](), [UInt64]())
        for file in simulation[1].disk.allFiles {
            if case .snapshot(_, let index) = file { snapshots.append(index) }
            if case .segment(_, let index) = file { segments.append(index) }
        }
        #expect(min(snapshots.count, 10) == min(snapshotsKept, 10))
        #expect(try #require(segments.min()) <= #require(snapshots.min()))
    }

    @Test(arguments: [false, true])
    func `a member whose backend hangs falls behind, and the others go on`(leads: Bool) throws {
        let simulation = try Simulation(3, seed: 1, .init(backlogBytesMax: 40_000))
        let leader = try simulation.waitForQuiet()
        let (hung, writer) = (leads ? leader : leader % 3 + 1, (leader + 1) % 3 + 1)
        let core = try #require(simulation[hung].core)
        simulation[hung].backendStands = true
        let put = PutRequest(key: [1], value: [UInt8](repeating: 1, count: 1_000))
        var acknowledged = 0
        for _ in 0..<80 {
            simulation.ask(writer, .put(put)) { if case .message = $0 { acknowledged += 1 } }
            for _ in 0..<20 { try simulation.step() }
        }
        #expect(acknowledged > 70)
        #expect(!core.isLeader && core.lastIndex - core.durableIndex < 50)
        simulation[hung].backendStands = false
        #expect(try simulation.waitForAgreement())
    }

    @Test func `a follower whose backend hangs keeps no applied entries for it`() throws {
        let simulation = try Simulation(3, seed: 1, .init(logBytes: 4_000))
        let leader = try simulation.waitForQuiet()
        let hung = leader % 3 + 1
        let core = try #require(simulation[hung].core)
        simulation[hung].backendStands = true
        let put = PutRequest(key: [1], value: [UInt8](repeating: 1, count: 1_000))
        for _ in 0..<60 { _ = try simulation.answer(leader, .put(put), as: PutResponse.self) }
        #expect(core.appliedIndex - core.durableIndex > 50)
        #expect(core.lastIndex - core.firstIndex < 15)
        simulation.crash(hung)
        simulation[hung].backendStands = false
        try simulation.start(hung)
        #expect(try simulation.waitForAgreement())
        #expect(try simulation.hashes().count == 1)
    }

    @Test func `a follower whose WAL hangs accepts a bounded number of bytes`() throws {
        let simulation = try Simulation(3, seed: 1, .init(backlogBytesMax: 40_000))
        let leader = try simulation.waitForQuiet()
        let hung = leader % 3 + 1
        let core = try #require(simulation[hung].core)
        simulation[hung].diskStands = true
        let put = PutRequest(key: [1], value: [UInt8](repeating: 1, count: 10_000))
        for _ in 0..<30 { _ = try simulation.answer(leader, .put(put), as: PutResponse.self) }
        #expect((1...5).contains(core.lastIndex - core.stableIndex))
        simulation[hung].diskStands = false
        #expect(try simulation.waitForAgreement())
    }
}
