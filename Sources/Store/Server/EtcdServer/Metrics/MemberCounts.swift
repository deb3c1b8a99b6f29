import GRPCTransport
import Platform
import Raft

/// What the shell counts; it is the loop's alone, where `/metrics` is answered too: nothing is locked.
struct MemberCounts {
    /// In the order of `Method.all`.
    var methods = [MethodCounts](repeating: MethodCounts(), count: Method.all.count)
    /// The messages of clients and to them.
    var receivedBytes = 0
    var sentBytes = 0

    var leaderChanges = 0
    var slowApplies = 0
    var promotions = 0
    var healthy = 0
    var unhealthy = 0

    var logBytes = 0
    var logSyncs = Histogram(from: 1_000_000, count: 14)
    var commits = Histogram(from: 1_000_000, count: 14)
    var defragmentations = Histogram(from: 100_000_000, count: 13)
    var defragmenting = 0
    var hashes = Histogram(from: 10_000_000, count: 15)
    /// When the last compaction ended, in seconds since the epoch.
    var compactedAt = 0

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

    func ended(with code: GRPCStatusCode) -> Int {
        code == .ok ? self.succeeded : self.failed[code] ?? 0
    }

    mutating func end(with code: GRPCStatusCode) {
        if code == .ok { self.succeeded &+= 1 } else { self.failed[code, default: 0] += 1 }
    }
}
