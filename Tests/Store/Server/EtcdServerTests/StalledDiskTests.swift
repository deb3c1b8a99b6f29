import EtcdAPI
import EtcdClient
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct StalledDiskTests {
    @Test func `a leader whose syncs hang is unhealthy and hands over, and leases go on`()
        async throws
    {
        let fixture = try await ternd(3)
        let leader = try await EtcdMember.leader(of: fixture.members)
        let others = fixture.members.filter { $0 !== leader }
        let follower = others[0]
        let lease = try await follower.asking { try await $0.leaseGrant(.init(ttl: 600)).id }
        let strace = [
            try #require(Executables.find("strace"), "run scripts/prepare"), "-fqqo/dev/null",
            "-p\(try #require(leader.pid))", "-etrace=fsync,fdatasync",
            "-einject=fsync,fdatasync:delay_enter=600s",
        ]
        try await withProcess(strace, output: "\(leader.logPath).strace") {
            // A write that the handover interrupts fails.
            let hasHandedOver = try await eventually {
                _ = try? await follower.etcdctl.run(["put", "other", "x"])
                return try await leader.status().leader != leader.status().header?.memberID
            }
            try #require(hasHandedOver)
            #expect(
                try await eventually {
                    askHTTP(leader.clientPort, "GET /health").contains("WAL STALLED")
                }
            )
            #expect(askHTTP(leader.clientPort, "GET /readyz").contains("WAL write stalled"))
            #expect(askHTTP(leader.clientPort, "GET /livez") == "200 ok\n")
            _ = try await EtcdMember.leader(of: others)
            for member in [follower, leader] {
                let id = String(lease, radix: 16)
                let answer = try await member.etcdctl.run(["lease", "keep-alive", "--once", id])
                #expect(answer.contains("keepalived with TTL(600)"))
            }
            let short = try await follower.asking { try await $0.leaseGrant(.init(ttl: 2)).id }
            let hasExpired = try await eventually {
                try await follower.asking { try await $0.leaseTimeToLive(.init(id: short)).ttl }
                    == -1
            }
            #expect(hasExpired)
        }
        #expect(
            try await eventually { askHTTP(leader.clientPort, "GET /health").hasPrefix("200 ") }
        )
    }
}
