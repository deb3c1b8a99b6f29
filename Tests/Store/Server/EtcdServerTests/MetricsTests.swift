import EtcdAPI
import EtcdClient
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct MetricsTests {
    /// The sum of the series whose lines begin so.
    private static func sum(_ beginning: String, _ member: EtcdMember) -> Double? {
        let values = askHTTP(member.clientPort, "GET /metrics").split(separator: "\n")
            .filter { $0.hasPrefix(beginning) }.compactMap {
                $0.split(separator: " ").last.flatMap { Double($0) }
            }
        return values.isEmpty ? nil : values.reduce(0, +)
    }

    @Test func `calls are counted by method and status, whatever port they came by`() async throws {
        let fixture = try await ternd(flags: [
            "--metrics=extensive", "--feature-gates=InitialCorruptCheck=true",
        ])
        let member = fixture.members[0]
        try await member.etcdctl.run(["put", "a", "1"])
        _ = askHTTP(member.clientPort, "POST /v3/kv/put", body: #"{"key":"Yg=="}"#.utf8)
        _ = askHTTP(member.clientPort, "POST /v3/kv/put")
        try await member.etcdctl.run(["del", "none"])
        try await member.etcdctl.run(["get", "a"])
        try await member.etcdctl.run(["endpoint", "hashkv"])
        try await member.etcdctl.run(["compact", "2", "--physical"])
        _ = askHTTP(member.clientPort, "POST /v3/cluster/member/promote", body: #"{"ID":1}"#.utf8)
        _ = askHTTP(
            member.clientPort,
            "POST /v3/maintenance/alarm",
            body: #"{"action":1,"alarm":2}"#.utf8
        )
        for _ in 0..<2 { _ = askHTTP(member.clientPort, "GET /readyz") }
        let put = #"grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary""#
        let expected: [(String, Double)] = [
            ("grpc_server_started_total{\(put)}", 3),
            (#"grpc_server_handled_total{grpc_code="OK",\#(put)}"#, 2),
            (#"grpc_server_handled_total{grpc_code="InvalidArgument",\#(put)}"#, 1),
            (#"grpc_server_handling_seconds_bucket{\#(put),le="+Inf"}"#, 3),
            ("etcd_mvcc_put_total", 2), ("etcd_mvcc_delete_total", 1),
            ("etcd_debugging_mvcc_keys_total", 2),
            ("etcd_debugging_mvcc_current_revision", 3), ("etcd_server_is_leader", 1),
            (#"etcd_server_request_duration_seconds_count{success="true",type="Put"}"#, 2),
            (#"etcd_server_request_duration_seconds_count{success="false",type="Put"}"#, 1),
            (#"etcd_server_request_duration_seconds_count{success="true",type="Compaction"}"#, 1),
            ("etcd_mvcc_hash_rev_duration_seconds_count", 1), ("etcd_network_known_peers", 1),
            ("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count", 1),
            (#"etcd_server_learner_promote_failures{Reason="etcdserver: member not found"}"#, 1),
            (#"etcd_server_healthcheck{name="data_corruption",type="readyz"}"#, 0),
            (#"etcd_server_healthcheck{name="non_learner",type="readyz"}"#, 1),
            (#"etcd_server_healthchecks_total{name="data_corruption",status="error""#, 2),
            (#"etcd_server_feature_enabled{name="InitialCorruptCheck",stage="ALPHA"}"#, 1),
            ("etcd_server_feature_enabled", 1),
        ]
        for (series, value) in expected { #expect(Self.sum(series, member) == value, "\(series)") }
        #expect(
            Self.sum("etcd_server_client_requests_total", member)
                == Self.sum("grpc_server_started_total", member)
        )
        for name in ["range", "apply"] {
            #expect(Self.sum("etcd_server_\(name)_duration_seconds_count", member) ?? 0 >= 1)
        }
        #expect(Self.sum("etcd_disk_wal_fsync_duration_seconds_count", member) ?? 0 >= 2)
        #expect(askHTTP(member.clientPort, "GET /debug/vars").contains(#""raft.status":{"id":"#))
    }

    @Test func `what becomes of a lease and its key is counted`() async throws {
        let fixture = try await ternd()
        let member = fixture.members[0]
        try await member.asking { client in
            let watch = try await client.watch(WatchCreateRequest(key: [1]))
            let lease = try await client.leaseGrant(LeaseGrantRequest(ttl: 600)).id
            _ = try await client.put(PutRequest(key: [1], lease: lease))
            _ = try await watch.next()
            try await member.etcdctl.run([
                "lease", "keep-alive", "--once", String(lease, radix: 16),
            ])
            _ = try await client.leaseGrant(LeaseGrantRequest(ttl: 1))
        }
        #expect(Self.sum("etcd_debugging_mvcc_events_total", member) == 1)
        #expect(Self.sum("etcd_debugging_lease_renewed_total", member) == 1)
        #expect(
            try await eventually {
                Self.sum("etcd_debugging_server_lease_expired_total", member) ?? 0 > 0
            }
        )
    }

    @Test func `a member tells of its peers, and of what it gave up without them`() async throws {
        let fixture = try await ternd(2)
        let member = fixture.members[0]
        #expect(Self.sum("grpc_server_handling_seconds", member) == nil)
        for name in ["sent_bytes_total", "received_bytes_total", "round_trip_time_seconds_count"] {
            #expect(
                try await eventually { Self.sum("etcd_network_peer_\(name){", member) ?? 0 > 0 }
            )
        }
        fixture.members[1].kill()
        _ = askHTTP(member.clientPort, "POST /v3/kv/put", body: #"{"key":"Yg=="}"#.utf8)
        #expect(Self.sum("etcd_server_proposals_failed_total", member) == 1)
        #expect(Self.sum("etcd_network_active_peers", member) == 0)
        #expect(try await eventually { Self.sum("etcd_server_has_leader", member) == 0 })
        #expect(
            try Files.readText(member.logPath).contains(#""response type":"/etcdserverpb.KV/Put""#)
        )
    }
}
