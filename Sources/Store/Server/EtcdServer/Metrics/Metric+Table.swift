import Access
import Backends
import EtcdAPI
import MVCC
import PeerTransport
import Platform
import ReplicaCore
import StorePlatform

/// Names, kinds, labels and buckets are etcd's, its gauges that end in `_total` included.
extension Metric {
    static let all: [Metric] = [
        Self.server, Self.requests, Self.keyspace, Self.disk, Self.network, Self.snapshots,
        Self.calls, Self.responses, Self.process,
    ].flatMap(\.self)

    private static let server: [Metric] = [
        Metric(
            .gauge,
            "etcd_server_id",
            "The ID of this member, as a label.",
            each: { [Series([("server_id", String($0.core.id, radix: 16))], 1)] }
        ),
        Metric(
            .gauge,
            "etcd_server_version",
            "The reported etcd version, as a label.",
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
        Metric(.gauge, "etcd_server_is_leader", "1 while this member is the leader.") {
            $0.core.isLeader ? 1 : 0
        },
        Metric(.gauge, "etcd_server_is_learner", "1 while this member is a learner.") {
            $0.core.isLearner ? 1 : 0
        },
        Metric(.counter, "etcd_server_leader_changes_seen_total", "Leader changes seen.") {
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
        Metric(.gauge, "etcd_server_proposals_pending", "Pending proposals.") {
            $0.core.proposalCounts.pending
        },
        Metric(
            .counter,
            "etcd_server_slow_read_indexes_total",
            "ReadIndex requests sent while an earlier one was unanswered."
        ) { $0.core.counts.slowReadRounds },
        Metric(
            .counter,
            "etcd_server_read_indexes_failed_total",
            "ReadIndex requests that failed because the leader was lost."
        ) { $0.core.counts.failedReadRounds },
        Metric(
            .counter,
            "etcd_server_heartbeat_send_failures_total",
            "Times that this leader stalled for more than two heartbeat intervals."
        ) { $0.core.counts.lateHeartbeats },
        Metric(
            .counter,
            "etcd_server_learner_promote_successes",
            "Learners promoted while this member was the leader."
        ) { $0.counts.promotions },
        Metric(.counter, "etcd_server_proposals_failed_total", "Failed proposals.") {
            $0.core.proposalCounts.failed
        },
        Metric(.counter, "etcd_server_slow_apply_total", "Event loop iterations with a slow apply.")
        {
            $0.counts.slowApplies
        },
        Metric(.gauge, "etcd_server_quota_backend_bytes", "The backend quota, in bytes.") {
            Int($0.configuration.quotaBytes)
        },
        Metric(.counter, "etcd_server_health_success", "Successful /health checks.") {
            $0.counts.healthy
        },
        Metric(.counter, "etcd_server_health_failures", "Failed /health checks.") {
            $0.counts.unhealthy
        },
        Metric(
            .gauge,
            "etcd_server_healthcheck",
            "1 if the last run of a check of /livez or /readyz passed.",
            each: { $0.healthCheckSeries { [Series($0, $1.isPassing ? 1 : 0)] } }
        ),
        Metric(
            .counter,
            "etcd_server_healthchecks_total",
            "Runs of the checks of /livez and /readyz, by result.",
            each: {
                $0.healthCheckSeries { labels, counts in
                    [("error", counts.failed), ("success", counts.passed)].map {
                        Series([labels[0], ("status", $0.0), labels[1]], $0.1)
                    }
                }
            }
        ),
        Metric(
            .gauge,
            "etcd_server_feature_enabled",
            "1 if a feature gate is on and has an effect.",
            each: {
                $0.configuration.features.map {
                    Series([("name", $0.name), ("stage", $0.stage)], $0.isOn ? 1 : 0)
                }
            }
        ),
        Metric(
            .counter,
            "etcd_server_learner_promote_failures",
            "Failed promotions that clients asked this member for.",
            each: {
                $0.counts.failedPromotions.sorted { $0.key < $1.key }.map {
                    Series([("Reason", $0.key)], $0.value)
                }
            }
        ),
        Metric(
            .gauge,
            "etcd_server_snapshot_apply_in_progress_total",
            "1 while a received snapshot is installed."
        ) { $0.core.isInstallingSnapshot ? 1 : 0 },
        Metric(
            .gauge,
            "etcd_debugging_server_alarms",
            "1 for each active alarm.",
            each: { $0.alarmSeries }
        ),
    ]

    private static let requests: [Metric] = [
        Metric(
            .counter,
            "etcd_server_client_requests_total",
            "Calls of clients.",
            each: { $0.clientRequestSeries }
        ),
        Metric(
            .histogram,
            "etcd_server_request_duration_seconds",
            "Time to answer a request, by its type.",
            each: { $0.requestDurationSeries }
        ),
        Metric(
            .histogram,
            "etcd_server_range_duration_seconds",
            "Time to answer a Range request.",
            each: { $0.ownDurations(of: RPC.range)?.series([]) ?? [] }
        ),
        Metric(
            .histogram,
            "etcd_server_apply_duration_seconds",
            "Time to apply the entries of one event loop iteration.",
            each: {
                [
                    Series(
                        [("op", "Batch"), ("success", "true"), ("version", "v3")],
                        $0.counts.applies
                    )
                ]
            }
        ),
        Metric(
            .histogram,
            "etcd_mvcc_hash_rev_duration_seconds",
            "Time to answer a HashKV request.",
            each: { $0.ownDurations(of: RPC.hashKV).map { [Series([], $0.succeeded)] } ?? [] }
        ),
        Metric(
            .histogram,
            "etcd_disk_backend_snapshot_duration_seconds",
            "Time to stream a backup to a client.",
            each: { $0.ownDurations(of: RPC.snapshot).map { [Series([], $0.succeeded)] } ?? [] }
        ),
    ]

    private static let keyspace: [Metric] = [
        Metric(.counter, "etcd_mvcc_range_total", "Range requests served.") {
            $0.core.keyspace.counts.ranges
        },
        Metric(.counter, "etcd_mvcc_put_total", "Keys put.") { $0.core.keyspace.counts.puts },
        Metric(.counter, "etcd_mvcc_delete_total", "Deletions.") {
            $0.core.keyspace.counts.deletions
        },
        Metric(.counter, "etcd_mvcc_txn_total", "Transactions with several operations.") {
            $0.core.keyspace.counts.transactions
        },
        Metric(
            .gauge,
            "etcd_debugging_mvcc_total_put_size_in_bytes",
            "Total size of the keys and values put."
        ) { $0.core.keyspace.counts.putBytes },
        Metric(.counter, "etcd_debugging_mvcc_events_total", "Events sent to watchers.") {
            $0.core.keyspace.counts.events
        },
        Metric(
            .gauge,
            "etcd_debugging_mvcc_db_compaction_last",
            "End time of the last compaction, in seconds since the epoch."
        ) { $0.counts.compactedAt },
        Metric(
            .histogram,
            "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
            "Time to finish a compaction.",
            each: { [Series([], $0.counts.compactions, unit: 1_000_000)] }
        ),
        Metric(
            .counter,
            "etcd_debugging_mvcc_db_compaction_keys_total",
            "Revisions of keys deleted by compactions."
        ) { $0.core.keyspace.counts.compactedRows },
        Metric(.gauge, "etcd_debugging_mvcc_keys_total", "Current number of keys.") {
            $0.core.keyspace.keyCount
        },
        Metric(.gauge, "etcd_debugging_auth_revision", "The auth store revision.") {
            Int(clamping: $0.core.accounts.revision)
        },
        Metric(.gauge, "etcd_debugging_mvcc_current_revision", "The current revision.") {
            Int($0.core.revision)
        },
        Metric(
            .gauge,
            "etcd_debugging_mvcc_compact_revision",
            "The revision of the last compaction."
        ) { Int($0.core.keyspace.compactRevision) },
        Metric(.gauge, "etcd_debugging_mvcc_watch_stream_total", "Open watch streams.") {
            $0.watchStreams.count
        },
        Metric(.gauge, "etcd_debugging_mvcc_watcher_total", "Watchers.") {
            $0.core.keyspace.watcherCounts.all
        },
        Metric(.gauge, "etcd_debugging_mvcc_slow_watcher_total", "Slow (unsynced) watchers.") {
            $0.core.keyspace.watcherCounts.behind
        },
        Metric(.counter, "etcd_debugging_lease_renewed_total", "Leases renewed by this leader.") {
            $0.core.counts.leasesRenewed
        },
        Metric(
            .counter,
            "etcd_debugging_server_lease_expired_total",
            "Leases expired by this leader."
        ) { $0.core.counts.leasesExpired },
        Metric(.counter, "etcd_debugging_lease_granted_total", "Leases granted.") {
            $0.core.keyspace.counts.leasesGranted
        },
        Metric(.counter, "etcd_debugging_lease_revoked_total", "Leases revoked or expired.") {
            $0.core.keyspace.counts.leasesRevoked
        },
    ]

    private static let disk: [Metric] = [
        Metric(.gauge, "etcd_mvcc_db_total_size_in_bytes", "Size of the backend file, in bytes.") {
            $0.database.sizeOnDisk
        },
        Metric(
            .gauge,
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "Bytes of the backend file in use."
        ) { $0.database.sizeInUse },
        Metric(.gauge, "etcd_disk_wal_write_bytes_total", "Bytes written to the WAL.") {
            $0.counts.logBytes
        },
        Metric(
            .histogram,
            "etcd_disk_wal_fsync_duration_seconds",
            "Time to write and sync a WAL batch.",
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
        Metric(.gauge, "etcd_disk_defrag_inflight", "1 during defragmentation.") {
            min(1, $0.counts.defragmenting)
        },
    ]

    private static let network: [Metric] = [
        Metric(
            .counter,
            "etcd_network_client_grpc_received_bytes_total",
            "Bytes received from clients."
        ) { $0.counts.receivedBytes },
        Metric(
            .counter,
            "etcd_network_client_grpc_sent_bytes_total",
            "Bytes sent to clients."
        ) { $0.counts.sentBytes },
        Metric(
            .counter,
            "etcd_network_peer_sent_bytes_total",
            "Bytes sent to a peer.",
            each: { $0.peerSeries("To", \.sentBytes) }
        ),
        Metric(
            .counter,
            "etcd_network_peer_received_bytes_total",
            "Bytes received on a peer's streams.",
            each: { $0.peerSeries("From", \.receivedBytes) }
        ),
        Metric(
            .counter,
            "etcd_network_peer_sent_failures_total",
            "Messages that could not be sent to a peer.",
            each: { $0.peerSeries("To", \.failures) }
        ),
        Metric(
            .histogram,
            "etcd_network_peer_round_trip_time_seconds",
            "Round-trip time to a peer, including the dial.",
            each: { $0.roundTripSeries }
        ),
        Metric(
            .gauge,
            "etcd_network_known_peers",
            "1 for each member of the cluster.",
            each: { $0.knownPeerSeries }
        ),
        Metric(
            .gauge,
            "etcd_network_active_peers",
            "1 while a stream from the peer is active.",
            each: { $0.linkSeries { isActive, _ in isActive ? 1 : 0 } }
        ),
        Metric(
            .counter,
            "etcd_network_disconnected_peers_total",
            "Peer disconnections.",
            each: { $0.linkSeries { $1.disconnections } }
        ),
    ]

    private static let snapshots: [Metric] = [
        Metric(
            .counter,
            "etcd_network_snapshot_send_success",
            "Snapshots sent to a peer.",
            each: { $0.snapshotSeries("To") { Series($0, $1.sent) } }
        ),
        Metric(
            .counter,
            "etcd_network_snapshot_send_failures",
            "Snapshots that could not be sent to a peer.",
            each: { $0.snapshotSeries("To") { Series($0, $1.failed) } }
        ),
        Metric(
            .gauge,
            "etcd_network_snapshot_send_inflights_total",
            "1 while a snapshot is sent to a peer.",
            each: { $0.snapshotSeries("To") { Series($0, $1.sending == nil ? 0 : 1) } }
        ),
        Metric(
            .histogram,
            "etcd_network_snapshot_send_total_duration_seconds",
            "Time to send a snapshot to a peer.",
            each: { $0.snapshotSeries("To") { Series($0, $1.sendTimes) } }
        ),
        Metric(
            .counter,
            "etcd_network_snapshot_receive_success",
            "Snapshots received from a peer.",
            each: { $0.snapshotSeries("From") { Series($0, $1.received) } }
        ),
        Metric(
            .counter,
            "etcd_network_snapshot_receive_failures",
            "Snapshots that could not be received from a peer.",
            each: { $0.snapshotSeries("From") { Series($0, $1.receiveFailures) } }
        ),
        Metric(
            .gauge,
            "etcd_network_snapshot_receive_inflights_total",
            "Snapshots that are being received from a peer.",
            each: { $0.snapshotSeries("From") { Series($0, $1.receiving) } }
        ),
        Metric(
            .histogram,
            "etcd_network_snapshot_receive_total_duration_seconds",
            "Time to receive and save a snapshot from a peer.",
            each: { $0.snapshotSeries("From") { Series($0, $1.receiveTimes) } }
        ),
    ]

    private static let calls: [Metric] = [
        Metric(
            .counter,
            "grpc_server_started_total",
            "RPCs started.",
            each: { $0.methodSeries { [Series($0, $1.started)] } }
        ),
        Metric(
            .counter,
            "grpc_server_handled_total",
            "RPCs completed, by status.",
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
            "Responses sent.",
            each: { $0.methodSeries { [Series($0, $1.sent)] } }
        ),
        Metric(
            .histogram,
            "grpc_server_handling_seconds",
            "RPC latency.",
            each: { $0.configuration.timesCalls ? $0.methodSeries { [Series($0, $1.times)] } : [] }
        ),
    ]

    /// etcd has none of these.
    private static let responses: [Metric] = [
        Metric(.gauge, "tern_response_budget_bytes", "The memory budget for unsent responses.") {
            $0.budget.bytesMax
        },
        Metric(.gauge, "tern_response_budget_used_bytes", "The part of that budget in use.") {
            $0.budget.usedBytes
        },
        Metric(.gauge, "tern_response_budget_waiting_calls", "Calls that wait for room.") {
            $0.budget.waitingCount
        },
        Metric(
            .counter,
            "tern_response_budget_ended_reads_total",
            "Stalled responses and watch streams that were ended to make room."
        ) { $0.budget.endedCount },
    ]

    private static let process: [Metric] = [
        Metric(
            .counter,
            "process_cpu_seconds_total",
            "CPU time.",
            each: { _ in [Series(seconds: Double(OwnUsage.processorTime) / 1e9)] }
        ),
        Metric(
            .gauge,
            "process_start_time_seconds",
            "Start time of the process, in seconds since the epoch.",
            each: { [Series(seconds: $0.counts.startTime)] }
        ),
        Metric(.gauge, "process_resident_memory_bytes", "Resident memory size.") { _ in
            OwnMemory().resident
        },
        Metric(.gauge, "process_virtual_memory_bytes", "Virtual memory size.") { _ in
            OwnMemory().virtual
        },
        Metric(.gauge, "process_open_fds", "Open file descriptors.") { _ in OwnUsage.openFiles },
        Metric(.gauge, "process_max_fds", "Maximum number of open file descriptors.") { _ in
            Int(clamping: OwnUsage.openFilesMax)
        },
        Metric(.gauge, "os_fd_used", "Open file descriptors.") { _ in OwnUsage.openFiles },
        Metric(.gauge, "os_fd_limit", "Maximum number of open file descriptors.") { _ in
            Int(clamping: OwnUsage.openFilesMax)
        },
    ]
}
