package import Basics
package import DataDirectories
import NIOCore
import TLS

package struct ServerConfiguration: Sendable {
    /// The version of etcd whose behaviour is shown where versions differ.
    package typealias Compatibility = EmulatedRelease

    /// Whether a member without data founds a cluster or joins one.
    package enum ClusterState: Sendable {
        case new, existing
    }

    package enum AutoCompaction: Sendable, Equatable {
        case off
        /// Keep this many nanoseconds.
        case periodic(Int64)
        /// Keep this many revisions.
        case revision(Int64)
    }

    /// The member's name; its place in the initial cluster.
    package var name: String
    package var dataDirectory: String
    /// Where the log is kept instead of the data directory, if anywhere.
    package var walDirectory: String?

    package var listenPeerURLs: [MemberURL]
    package var listenClientURLs: [MemberURL]
    /// Where HTTP is served instead of the client URLs, which then are gRPC's alone.
    package var listenClientHTTPURLs: [MemberURL]
    /// Where else to answer what probes ask.
    package var listenMetricsURLs: [MemberURL]
    /// How peers reach the member; goes into its id.
    package var advertisePeerURLs: [MemberURL]
    /// Whether somebody wrote them down; a restart may leave them to their default.
    package var arePeerURLsWritten: Bool
    package var advertiseClientURLs: [MemberURL]

    package var initialCluster: InitialCluster
    /// What gives a member without data another initial cluster than itself alone.
    var discovery: Discovery?
    package var clusterState: ClusterState
    /// The word that goes into all ids.
    package var clusterToken: String
    /// Whether to found a cluster of one from the data at hand.
    package var forcesNewCluster: Bool

    package var heartbeatMilliseconds: Int
    package var electionMilliseconds: Int
    /// Whether a start skips most of its first election timeout.
    package var advancesElectionTicks: Bool
    package var preVotes: Bool
    package var redirectsWithoutLeader: Bool
    /// 0 if the consensus thread serves the clients.
    package var clientThreads: Int
    /// The size of each pool for handshakes, passwords and tokens.
    var poolThreads: Int { max(1, self.clientThreads) }
    /// Whether a change of members that could lose the quorum is refused.
    package var checksReconfiguration: Bool
    package var learnersMax: Int

    /// Applied entries between snapshots.
    package var snapshotCount: UInt64
    /// Entries kept in memory behind a snapshot.
    package var snapshotCatchUpEntries: UInt64
    /// Snapshot files kept; 0 for all.
    package var snapshotFilesMax: Int
    /// WAL files kept; 0 for all that a snapshot file needs.
    package var walFilesMax: Int
    /// The reclaimable MiB from which the database is defragmented at startup; 0 for never.
    package var bootstrapDefragMegabytes: Int
    /// The most nanoseconds between two checks for an automatic defragmentation; nil for none.
    package var autoDefragInterval: Int64?
    /// Bytes of the database beyond which writes are refused; negative for no limit.
    package var quotaBytes: Int64
    /// Nanoseconds between database commits, and changes in one.
    package var commitInterval: Int64
    package var commitChangesMax: Int

    package var transactionOperationsMax: Int
    package var requestBytesMax: Int
    /// Most streams of one client connection.
    package var streamsMax: UInt32
    /// Least nanoseconds between a client's pings.
    package var keepaliveMinimum: Int64
    /// Nanoseconds of silence after which a client is pinged; 0 for never.
    package var keepaliveInterval: Int64
    /// Nanoseconds to wait for the answer to a ping.
    package var keepaliveTimeout: Int64
    package var reusesPort: Bool
    package var servesGateway: Bool
    package var servesV2: Bool
    package var origins: AllowedOrigins
    /// The names under which HTTP is served; nil for all.
    package var hosts: [String]?
    /// Nanoseconds a peer's connection may be silent.
    package var peerReadTimeout: Int64
    /// Nanoseconds a write to a peer's connection may take.
    package var peerWriteTimeout: Int64
    package var compactionBatchRows: Int
    /// Nanoseconds between the batches of a compaction; 0 for none.
    package var compactionPause: Int64
    /// Nanoseconds of silence after which a watch that asked for it is told the revision.
    package var watchProgressInterval: Int64
    /// Nanoseconds between looks whether a downgrade is complete; 0 for none.
    package var downgradeCheckInterval: Int64
    /// Nanoseconds between a leader's checkpoints of a lease; 0 for none.
    package var leaseCheckpointInterval: Int64
    package var logins: LoginConfiguration
    package var autoCompaction: AutoCompaction
    package var corruptionChecks: CorruptionChecks
    /// Nanoseconds beyond which a turn that applies entries is told of in the log.
    package var slowApply: Int64
    /// Nanoseconds beyond which a call with one answer is told of in the log.
    package var slowCall: Int64
    var features: [FeatureGates.State]
    /// Whether the metrics say how long calls take.
    package var timesCalls: Bool

    var clientEncryption: Encryption
    var peerEncryption: Encryption
    /// What `peerEncryption` comes to; nil until the start has read the files.
    var peerTLS: TLSContext?

    package var logging: LoggingConfiguration
    package var compatibility: Compatibility

    /// The set flags that have no effect so far, each with a sentence.
    package var remarks: [String]

    /// The longest message that is read: somewhat more than is proposed, so that it is the store that refuses.
    var messageBytesMax: Int { self.requestBytesMax + 512 * 1024 }

    /// Milliseconds a proposal is waited for: 5 s and two elections, as in etcd.
    package var requestTimeoutMilliseconds: Int { 5_000 + 2 * self.electionMilliseconds }

    /// Milliseconds that another member has to answer: a second and an election, as in etcd.
    var peerTimeoutMilliseconds: Int { 1_000 + self.electionMilliseconds }

    /// Milliseconds that the most distant peer needs to answer on a new connection.
    ///
    /// TCP, TLS, the request and the leader's quorum each take up to two thirds of the election timeout.
    var distantAnswerMilliseconds: Int { 1_000 + 3 * self.electionMilliseconds }

    /// How long a request to a peer's port is waited for: at least as long as a client's.
    var peerRequestTimeout: TimeAmount {
        .milliseconds(Int64(max(self.requestTimeoutMilliseconds, self.distantAnswerMilliseconds)))
    }

    package var electionTicks: Int { self.electionMilliseconds / self.heartbeatMilliseconds }
}

extension ServerConfiguration.Compatibility {
    /// The version reported to clients and peers.
    package var serverVersion: String { self.rawValue }

    package var clusterVersion: String {
        switch self {
        case .v35: "3.5.0"
        case .v36: "3.6.0"
        case .v37: "3.7.0"
        }
    }

    /// The version's own number of entries between snapshots.
    var snapshotCount: UInt64 {
        switch self {
        case .v35: 100_000
        case .v36, .v37: 10_000
        }
    }
}
