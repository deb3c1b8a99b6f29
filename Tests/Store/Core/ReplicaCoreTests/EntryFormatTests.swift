import Basics
import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Testing

@Suite struct EntryFormatTests {
    private static func countV2(_ entries: [Entry]) -> Int {
        entries.count { entry in
            guard entry.type == .normal, case .v2? = try? LoggedRequest(decoding: entry.data) else {
                return false
            }
            return true
        }
    }

    private static func report(_ version: String?, of ids: [UInt64], _ simulation: Simulation) {
        for member in simulation.members { for id in ids { member.core?.peerVersion(id, version) } }
    }

    @Test(arguments: [("3.4.23", true), ("3.5.16", true), ("3.6.14", false), ("3.7.1", false)])
    func `attributes and the cluster version wait for the format of the peers`(
        version: String,
        isV2: Bool
    ) throws {
        let simulation = try Simulation(3, seed: 1)
        Self.report(nil, of: [1, 2, 3], simulation)
        _ = try simulation.waitForLeader()
        try simulation.run(turns: 60)
        Self.report(version, of: [1, 2, 3], simulation)
        let core = try #require(simulation[simulation.waitForQuiet()].core)
        var entries: [Entry] = []
        core.copyLog(1..<core.stableIndex + 1, to: &entries)
        #expect(Self.countV2(entries) == (isV2 ? 4 : 0))
    }

    @Test(arguments: [("3.7.1", false), ("3.6.14", true), (nil, true)] as [(String?, Bool)])
    func `a late member gets v2 requests unless it runs etcd 3.7`(
        version: String?,
        getsV2: Bool
    ) throws {
        let simulation = try Simulation(3, seed: 2)
        simulation.crash(3)
        Self.report(nil, of: [3], simulation)
        try #require(try simulation.run { simulation[1].core?.cluster.version != nil })
        var count = 0
        simulation.onSend = { if $1.to == 3 { count += Self.countV2($1.entries) } }
        try simulation.start(3)
        Self.report(nil, of: [3], simulation)
        try simulation.run(turns: 30)
        Self.report(version, of: [3], simulation)
        #expect(try simulation.waitForAgreement())
        #expect((count > 0) == getsV2)
    }
}
