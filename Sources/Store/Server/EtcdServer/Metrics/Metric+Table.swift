import Access
import Backends
import MVCC
import PeerTransport
import Platform
import ReplicaCore
import StorePlatform

/// Names, kinds, labels and buckets are etcd's, its gauges that end in `_total` included.
extension Metric {
    static let all: [Metric] = [
        Self.server, Self.keyspace, Self.disk, Self.network, Self.calls, Self.process,
    ].flatMap(\.self)

    private static let server: [Metric] = [
        Metric(
            .gauge,
            "etcd_server_id",
            "This member's id, as a label.",
            each: { [Series([("server_id", String($0.core.id, radix: 16))], 1)] }
        ),
        Metric(
            .gauge,
            "etcd_server_version",
            "The version of etcd that is shown, as a label.",
            each: { [Series([("server_version", $0.versions.server)], 1)] }
        ),
        Metric(
            .gauge,
            "etcd_cluster_version",
            "The cluster's version, as a label.",
            each: {
                $0.core.cluster.version.map {
                    [Series([("cluster_version", "\($0.major).\($0.minor)")], 1)]
                } ?? []
            }
        ),
        Metric(.gauge, "etcd_server_has_leader", "1 while a leader is known.") {
            $0.core.leader == 0 ? 0 : 1
        },
        Metric(.gauge, "etcd_server_is_leader", "1 while this member leads.") {
            $0.core.isLeader ? 1 : 0
        },
        Metric(.gauge, "etcd_server_is_learner", "1 while this member has no vote.") {
            $0.core.isLearner ? 1 : 0
        },
        Metric(.counter, "etcd_server_leader_changes_seen_total", "Leaders that became known.") {
            $0.counts.leaderChanges
        },
        Metric(
            .gauge,
            "etcd_server_proposals_committed_total",
            "The last entry known to be committed."
        ) { Int(clamping: $0.core.commitIndex) },
        Metric(.gauge, "etcd_server_proposals_applied_total", "The last entry applied.") {
            Int(clamping: $0.core.appliedIndex)
        },
        Metric(.gauge, "etcd_server_proposals_pending", "Proposals that clients wait for.") {
            $0.core.proposalCounts.pending
        },
        Metric(
            .counter,
            "etcd_server_slow_read_indexes_total",
            "Rounds of reads that were asked for again."
        ) { $0.core.counts.slowReadRounds },
        Metric(
            .counter,
            "etcd_server_read_indexes_failed_total",
            "Rounds of reads that lost their leader."
        ) { $0.core.counts.failedReadRounds },
        Metric(
            .counter,
            "etcd_server_heartbeat_send_failures_total",
            "Times that this leader stood still for more than two heartbeats."
        ) { $0.core.counts.lateHeartbeats },
        Metric(
            .counter,
            "etcd_server_learner_promote_successes",
            "Learners promoted while this member led."
        ) { $0.counts.promotions },
        Metric(.counter, "etcd_server_proposals_failed_total", "Proposals that were given up.") {
            $0.core.proposalCounts.failed
        },
        Metric(.counter, "etcd_server_slow_apply_total", "Turns that applied for too long.") {
            $0.counts.slowApplies
        },
        Metric(.gauge, "etcd_server_quota_backend_bytes", "The quota of the database.") {
            Int($0.configuration.quotaBytes)
        },
        Metric(.counter, "etcd_server_health_success", "Good answers of /health.") {
            $0.counts.healthy
        },
        Metric(.counter, "etcd_server_health_failures", "Bad answers of /health.") {
            $0.counts.unhealthy
        },
        Metric(
            .gauge,
            "etcd_server_snapshot_apply_in_progress_total",
            "1 while a received snapshot is installed."
        ) { $0.core.isInstallingSnapshot ? 1 : 0 },
        Metric(
            .gauge,
            "etcd_debugging_server_alarms",
            "1 for each alarm that is up.",
            each: { $0.alarmSeries }
        ),
    ]

    private static let keyspace: [Metric] = [
        Metric(.counter, "etcd_mvcc_range_total", "Ranges read.") {
            $0.core.keyspace.counts.ranges
        },
        Metric(.counter, "etcd_mvcc_put_total", "Keys put.") { $0.core.keyspace.counts.puts },
        Metric(.counter, "etcd_mvcc_delete_total", "Deletions.") {
            $0.core.keyspace.counts.deletions
        },
        Metric(.counter, "etcd_mvcc_txn_total", "Transactions of several operations.") {
            $0.core.keyspace.counts.transactions
        },
        Metric(
            .gauge,
            "etcd_debugging_mvcc_total_put_size_in_bytes",
            "Keys and values that were put."
        ) { $0.core.keyspace.counts.putBytes },
        Metric(.counter, "etcd_debugging_mvcc_events_total", "Events told to watchers.") {
            $0.core.keyspace.counts.events
        },
        Metric(
            .gauge,
            "etcd_debugging_mvcc_db_compaction_last",
            "When the last compaction ended, in seconds since the epoch."
        ) { $0.counts.compactedAt },
        Metric(.gauge, "etcd_debugging_mvcc_keys_total", "Keys that live.") {
            $0.core.keyspace.keyCount
        },
        Metric(.gauge, "etcd_debugging_auth_revision", "The revision of users and roles.") {
            Int(clamping: $0.core.accounts.revision)
        },
        Metric(.gauge, "etcd_debugging_mvcc_current_revision", "The newest revision.") {
            Int($0.core.revision)
        },
        Metric(
            .gauge,
            "etcd_debugging_mvcc_compact_revision",
            "The revision of the last compaction."
        ) { Int($0.core.keyspace.compactRevision) },
        Metric(.gauge, "etcd_debugging_mvcc_watch_stream_total", "Open streams of watches.") {
            $0.watchStreams.count
        },
        Metric(.gauge, "etcd_debugging_mvcc_watcher_total", "Watchers.") {
            $0.core.keyspace.watcherCounts.all
        },
        Metric(.gauge, "etcd_debugging_mvcc_slow_watcher_total", "Watchers that are behind.") {
            $0.core.keyspace.watcherCounts.behind
        },
        Metric(.counter, "etcd_debugging_lease_renewed_total", "Leases renewed by this leader.") {
            $0.core.counts.leasesRenewed
        },
        Metric(
            .counter,
            "etcd_debugging_server_lease_expired_total",
            "Leases that this leader found to be over."
        ) { $0.core.counts.leasesExpired },
        Metric(.counter, "etcd_debugging_lease_granted_total", "Leases granted.") {
            $0.core.keyspace.counts.leasesGranted
        },
        Metric(.counter, "etcd_debugging_lease_revoked_total", "Leases revoked or expired.") {
            $0.core.keyspace.counts.leasesRevoked
        },
    ]

    private static let disk: [Metric] = [
        Metric(.gauge, "etcd_mvcc_db_total_size_in_bytes", "The size of the database's file.") {
            $0.database.sizeOnDisk
        },
        Metric(
            .gauge,
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "What of the database's file is in use."
        ) { $0.database.sizeInUse },
        Metric(.gauge, "etcd_disk_wal_write_bytes_total", "Bytes written to the log.") {
            $0.counts.logBytes
        },
        Metric(
            .histogram,
            "etcd_disk_wal_fsync_duration_seconds",
            "Time to write and sync a batch of the log.",
            each: { [Series([], $0.counts.logSyncs)] }
        ),
        Metric(
            .histogram,
            "etcd_disk_backend_commit_duration_seconds",
            "Time to commit to the database.",
            each: { [Series([], $0.counts.commits)] }
        ),
        Metric(
            .histogram,
            "etcd_mvcc_hash_duration_seconds",
            "Time to hash the database.",
            each: { [Series([], $0.counts.hashes)] }
        ),
        Metric(
            .histogram,
            "etcd_disk_backend_defrag_duration_seconds",
            "Time to defragment the database.",
            each: { [Series([], $0.counts.defragmentations)] }
        ),
        Metric(.gauge, "etcd_disk_defrag_inflight", "1 while the database is defragmented.") {
            min(1, $0.counts.defragmenting)
        },
    ]

    private static let network: [Metric] = [
        Metric(
            .counter,
            "etcd_network_client_grpc_received_bytes_total",
            "Bytes of clients' requests."
        ) { $0.counts.receivedBytes },
        Metric(
            .counter,
            "etcd_network_client_grpc_sent_bytes_total",
            "Bytes of answers to clients."
        ) { $0.counts.sentBytes },
        Metric(
            .counter,
            "etcd_network_peer_sent_bytes_total",
            "Bytes of messages to a peer.",
            each: { $0.peerSeries("To", \.sentBytes) }
        ),
        Metric(
            .counter,
            "etcd_network_peer_received_bytes_total",
            "Bytes of a peer's streams.",
            each: { $0.peerSeries("From", \.receivedBytes) }
        ),
        Metric(
            .counter,
            "etcd_network_peer_sent_failures_total",
            "Messages that did not get to a peer.",
            each: { $0.peerSeries("To", \.failures) }
        ),
        Metric(
            .histogram,
            "etcd_network_peer_round_trip_time_seconds",
            "Time to dial a peer and have its answer.",
            each: { $0.roundTripSeries }
        ),
        Metric(
            .gauge,
            "etcd_network_active_peers",
            "1 while a peer is read from.",
            each: { $0.linkSeries { isActive, _ in isActive ? 1 : 0 } }
        ),
        Metric(
            .counter,
            "etcd_network_disconnected_peers_total",
            "How often a peer was lost.",
            each: { $0.linkSeries { $1.disconnections } }
        ),
    ]

    private static let calls: [Metric] = [
        Metric(
            .counter,
            "grpc_server_started_total",
            "Calls begun.",
            each: { $0.methodSeries { [Series($0, $1.started)] } }
        ),
        Metric(
            .counter,
            "grpc_server_handled_total",
            "Calls ended, by their status.",
            each: { $0.statusSeries }
        ),
        Metric(
            .counter,
            "grpc_server_msg_received_total",
            "Requests received.",
            each: { $0.methodSeries { [Series($0, $1.received)] } }
        ),
        Metric(
            .counter,
            "grpc_server_msg_sent_total",
            "Answers sent.",
            each: { $0.methodSeries { [Series($0, $1.sent)] } }
        ),
        Metric(
            .histogram,
            "grpc_server_handling_seconds",
            "Time from a call's beginning to its end.",
            each: { $0.configuration.timesCalls ? $0.methodSeries { [Series($0, $1.times)] } : [] }
        ),
    ]

    private static let process: [Metric] = [
        Metric(
            .counter,
            "process_cpu_seconds_total",
            "Processor time.",
            each: { _ in [Series(seconds: Double(OwnUsage.processorTime) / 1e9)] }
        ),
        Metric(
            .gauge,
            "process_start_time_seconds",
            "When the member started, since the epoch.",
            each: { [Series(seconds: $0.counts.startTime)] }
        ),
        Metric(.gauge, "process_resident_memory_bytes", "Memory in use.") { _ in
            OwnUsage.memory.resident
        },
        Metric(.gauge, "process_virtual_memory_bytes", "Addresses in use.") { _ in
            OwnUsage.memory.virtual
        },
        Metric(.gauge, "process_open_fds", "Open files.") { _ in OwnUsage.openFiles },
        Metric(.gauge, "process_max_fds", "The most files that may be open.") { _ in
            Int(clamping: OwnUsage.openFilesMax)
        },
        Metric(.gauge, "os_fd_used", "Open files.") { _ in OwnUsage.openFiles },
        Metric(.gauge, "os_fd_limit", "The most files that may be open.") { _ in
            Int(clamping: OwnUsage.openFilesMax)
        },
    ]
}
