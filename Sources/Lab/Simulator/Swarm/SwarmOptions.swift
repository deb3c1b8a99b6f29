package import Faults
package import Workloads

/// Everything that a run draws from its seed before it begins: the cluster's shape, how its world
/// behaves, and what goes wrong how often.
///
/// Each run leaves many things out altogether: what always happens together hides what happens
/// apart (Groce et al., "Swarm Testing", ISSTA 2012).
package struct SwarmOptions: Sendable {
    package var seed: UInt64
    /// Which of the runs with these options it is: what happens in them differs, what was drawn not.
    package var run: UInt64 = 0

    // The cluster.
    /// How many voters it is founded with.
    package var voters = 3
    package var ticksPerSecond = 10
    package var electionTicks = 10
    package var heartbeatTicks = 1
    package var preVote = true
    package var snapshotCount: UInt64 = 10_000
    /// How many entries it keeps in memory behind that.
    package var snapshotCatchUp: UInt64 = 5_000
    package var snapshotsKept = 2
    package var segmentBytes = 65_536
    /// Ticks between commits of its database.
    package var commitTicks: UInt64 = 1
    /// Ticks between checkpoints of leases, 0 for none.
    package var leaseCheckpointTicks: UInt64 = 0
    /// Whether it begins as the restore of a backup.
    package var isRestored = false
    /// A low limit for the entries that wait for a member's disk, which the workload can reach; nil for none.
    package var backlogBytesMax: Int?
    /// Whether leaders hold writes for a group commit.
    package var groupsWrites = false
    /// Whether members refuse a membership change that endangers the quorum.
    var isReconfigurationStrict = true

    // The clients.
    package var workload = WorkloadOptions()
    package var clients = 8
    /// The operations a second that all of them begin together.
    package var rate = 100
    /// How long a client waits for an answer, in nanoseconds.
    package var clientTimeout: Int64 = 1_000_000_000
    /// Whether users log in; otherwise their certificates name them.
    package var usesTokens = false
    /// Whether members without a leader redirect, and clients then resend to the next member.
    package var redirects = false

    /// How many messages of a watch may wait for its client before the member's stream is full.
    package var watchWindow = 100
    /// How long a client takes to read a message of a watch, in nanoseconds.
    package var readTime: Int64 = 0
    /// Ticks between reports of progress to idle watches that ask for them.
    package var watchProgressTicks: UInt64 = 6_000
    /// The size from which messages of watches come in parts, if the watch allows it.
    package var watchFragmentBytes = 1_572_864

    // The network.
    /// The least time that a message is under way, in nanoseconds.
    package var latency: Int64 = 100_000
    /// How much longer it may be.
    package var jitter: Int64 = 200_000
    /// The steady latency between members on top of that, each way, in nanoseconds.
    ///
    /// `clientTimeout` and `recoveryTime` grow and shrink with it.
    package var distance: Int64 = 0 {
        didSet {
            // A change of users through a follower takes a read and a write, of four messages each.
            self.clientTimeout += 10 * (self.distance - oldValue)
            // Elections, catching up and changes of members each take several round trips.
            self.recoveryTime += 100 * (self.distance - oldValue)
        }
    }
    /// Whether each pair of members has a distance of its own, up to `distance`.
    package var variesDistance = false
    package var loss = 0.0
    /// How likely a message comes twice.
    package var repetition = 0.0
    /// How likely a message is late, and overtaken.
    package var reordering = 0.0
    /// How likely what is sent over a cut link waits for the link instead of being lost.
    package var cutHolds = 0.0
    /// The bytes a second of the links to the last voter, which also starts late; 0 for no limit.
    package var bandwidth = 0
    /// The bytes added to a snapshot on those links, for keys that the workload does not use.
    package var snapshotPadding = 0

    // The machines.
    /// How long a turn waits for its turn, in nanoseconds.
    package var turnDelay: Int64 = 50_000
    /// How long a sync takes, in nanoseconds.
    package var syncTime: Int64 = 1_000_000
    /// How long a commit of the database takes, in nanoseconds.
    package var commitTime: Int64 = 2_000_000
    /// How long a member that died stays dead at most, in nanoseconds.
    package var downTime: Int64 = 5_000_000_000
    /// Whether the founding members are of an older version, each until one of its starts.
    package var upgrades = false
    /// The most bytes of entries in one message to a follower; with 1 each entry has its own.
    package var appendBytesMax = 1 << 20

    // What goes wrong.
    /// How long faults happen, in nanoseconds.
    package var faultPhase: Int64 = 60_000_000_000
    /// How many operations there are to be before the faults end.
    package var operations = 5_000
    package var nemesis: Nemesis?
    /// The mean time between two unscheduled faults of each kind, in nanoseconds; 0 for never.
    package var unscheduledFaults: [Int64] = UnscheduledFaultKind.allCases.map { _ in 0 }
    /// How likely a fault waits for a member in a rare phase; see `TriggeredFault`.
    package var triggeredFault = 0.0
    /// Whether damage to synced data spares the voters; the operator then always keeps a learner.
    package var damagesLearners = false
    /// How likely the removal of a voter is when the cluster splits; see `RemovalPartition`.
    package var removalPartition = 0.0
    /// Whether followers lose power while they write membership changes.
    package var tearsReconfigurations = false
    /// Whether a bare majority has to recover without the others, also just after changes of the voters.
    package var losesMinority = false
    /// How likely a new leader dies after its first few effects.
    package var killNewLeader = 0.0
    /// How likely a leader is cut off, or stands still, until the others have another one.
    package var isolateLeader = 0.0
    /// How likely the operator promotes a learner when it could, instead of leaving it one.
    package var promotion = 0.7
    /// The mean time between two admin operations of each kind; 0 for never.
    package var adminOperations: [Int64] = AdminOperationKind.allCases.map { _ in 0 }

    // The end.
    /// How long a healed quorum may take until it answers, in nanoseconds of simulated time.
    package var recoveryTime: Int64 = 30_000_000_000

    /// Whether the history also tells what processes, leaders, faults and messages did, for reports.
    package var recordsWorld = false
    /// Whether the world keeps its `Truth`, and the history has the lab's records of processes and faults.
    package var isMeasured = false

    /// Whether `candidate-configuration` is checked; without it, a scenario runs on to the second leader.
    var checksCandidates = true

    /// What the world lies about; nil but for tests of the checks.
    package var sabotage: Sabotage?

    var threatensLeaders: Bool { self.killNewLeader > 0 || self.isolateLeader > 0 }

    /// The options of a run in which nothing goes wrong.
    package init(calm seed: UInt64) {
        self.seed = seed
    }
}
