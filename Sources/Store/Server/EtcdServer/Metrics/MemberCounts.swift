import EtcdAPI
import GRPCTransport
import Platform
import Raft
import ReplicaCore

/// What the shell counts; it is the loop's alone, where `/metrics` is answered too: nothing is locked.
struct MemberCounts {
    /// In the order of `Method.all`.
    var methods = Method.all.map { MethodCounts($0.shape) }
    /// The messages of clients and to them.
    var receivedBytes = 0
    var sentBytes = 0

    var leaderChanges = 0
    var slowApplies = 0
    var promotions = 0
    /// By the error's message.
    var failedPromotions: [String: Int] = [:]
    /// By "livez" or "readyz", and the check's name.
    var healthChecks: [[String]: HealthCheckCounts] = [:]
    var healthy = 0
    var unhealthy = 0

    /// Iterations of the event loop that applied entries.
    var applies = Histogram(from: 100_000, count: 20)
    var logBytes = 0
    var logSyncs = Histogram(from: 1_000_000, count: 14)
    var commits = Histogram(from: 1_000_000, count: 14)
    var defragmentations = Histogram(from: 100_000_000, count: 13)
    var defragmenting = 0
    var hashes = Histogram(from: 10_000_000, count: 15)
    /// When the last compaction ended, in seconds since the epoch.
    var compactedAt = 0
    var compactions = Histogram(from: 100_000_000, count: 14)
    private var compactionBegan: Int64?
    /// By the peers' ids.
    var snapshots: [UInt64: SnapshotCounts] = [:]

    /// By the peers' ids.
    var roundTrips: [UInt64: Histogram] = [:]
    /// The last hundred of each, in nanoseconds.
    var lastRoundTrips: [UInt64: [Int64]] = [:]
    /// The peers whose answer to a probe is awaited.
    var probed: Set<UInt64> = []

    /// In seconds since the epoch.
    let startTime = MonotonicClock.wallSeconds()
    /// When the leader changed last, in nanoseconds since the epoch.
    var leaderSince = V2Service.wallTime

    /// Messages with entries; an array, since there are few peers and a message is not to be hashed.
    var appendsSent: [(to: UInt64, count: UInt64)] = []
    var appendsReceived: UInt64 = 0

    mutating func note(_ event: ReplicaEvent, isLeader: Bool) {
        switch event {
        case .leaderChanged(let leader, _):
            if leader != 0 { self.leaderChanges += 1 }
            self.leaderSince = V2Service.wallTime
        case .memberChanged(_, .promoted) where isLeader: self.promotions += 1
        case .compactionBegan: self.compactionBegan = self.compactionBegan ?? MonotonicClock.now()
        case .compactionFinished:
            self.compactedAt = Int(MonotonicClock.wallSeconds())
            guard let began = self.compactionBegan.take() else { return }
            self.compactions.add(MonotonicClock.now() - began)
        default: break
        }
    }

    mutating func snapshotEnded(to id: UInt64, succeeded: Bool) {
        self.snapshots[id, default: SnapshotCounts()].endSending(succeeded: succeeded)
    }

    mutating func noteSent(_ messages: [Message]) {
        for place in messages.indices where messages[place].type == .app {
            let to = messages[place].to
            if let known = self.appendsSent.firstIndex(where: { $0.to == to }) {
                self.appendsSent[known].count &+= 1
            } else {
                self.appendsSent.append((to, 1))
            }
        }
    }
}

struct HealthCheckCounts {
    private(set) var isPassing = false
    private(set) var passed = 0
    private(set) var failed = 0

    mutating func add(isPassing: Bool) {
        self.isPassing = isPassing
        if isPassing { self.passed += 1 } else { self.failed += 1 }
    }
}

/// The Raft snapshots exchanged with one peer.
struct SnapshotCounts {
    /// Nil unless one is being sent.
    var sending: (began: Int64, bytes: Int)?
    private(set) var sent = 0
    private(set) var failed = 0
    private(set) var sendTimes = Histogram(from: 100_000_000, count: 10)

    var receiving = 0
    private(set) var received = 0
    private(set) var receiveFailures = 0
    private(set) var receiveTimes = Histogram(from: 100_000_000, count: 10)

    mutating func endReceiving(began: Int64, succeeded: Bool) {
        self.receiving -= 1
        if succeeded { self.received += 1 } else { self.receiveFailures += 1 }
        if succeeded { self.receiveTimes.add(MonotonicClock.now() - began) }
    }

    mutating func endSending(succeeded: Bool) {
        let began = self.sending.take()?.began
        if succeeded { self.sent += 1 } else { self.failed += 1 }
        if succeeded, let began { self.sendTimes.add(MonotonicClock.now() - began) }
    }
}

/// The durations of calls, by their outcome.
struct CallDurations {
    private(set) var succeeded: Histogram
    private(set) var failed: Histogram

    init(_ empty: Histogram) { (self.succeeded, self.failed) = (empty, empty) }

    mutating func add(_ nanoseconds: Int64, isSuccess: Bool) {
        if isSuccess { self.succeeded.add(nanoseconds) } else { self.failed.add(nanoseconds) }
    }
}

struct MethodCounts {
    var started = 0
    var received = 0
    var sent = 0
    /// Stands apart from the others, since nearly every call counts here.
    private var succeeded = 0
    private var failed: [GRPCStatusCode: Int] = [:]
    /// From a call's beginning to its end, in the buckets that are Prometheus' own.
    var times = Histogram(
        bounds: [5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000].map { $0 * 1_000_000 }
    )

    private(set) var durations = CallDurations(Histogram(from: 1_000_000, count: 14))
    /// For the methods that have a metric with buckets of its own.
    private(set) var ownDurations: CallDurations?

    init(_ shape: RPCShape) {
        let own: [String: Histogram] = [
            RPC.range: Histogram(from: 100_000, count: 20),
            RPC.hashKV: Histogram(from: 10_000_000, count: 15),
            RPC.snapshot: Histogram(from: 10_000_000, count: 17),
        ]
        self.ownDurations = own[shape.path].map(CallDurations.init)
    }

    func ended(with code: GRPCStatusCode) -> Int {
        code == .ok ? self.succeeded : self.failed[code] ?? 0
    }

    mutating func end(with code: GRPCStatusCode, after nanoseconds: Int64) {
        if code == .ok { self.succeeded &+= 1 } else { self.failed[code, default: 0] += 1 }
        self.durations.add(nanoseconds, isSuccess: code == .ok)
        self.ownDurations?.add(nanoseconds, isSuccess: code == .ok)
    }
}
