/// The leader changes that this member has observed, and its own state as leader.
struct Leadership {
    /// The leader last reported to the server, and the tick at which a leader last became known.
    var told: UInt64 = 0
    var since: UInt64?
    /// The tick at which the last leader was lost.
    var lostAt: UInt64 = 0
    /// Whether this member has already campaigned early as the only voter.
    var hasCampaigned = false

    /// The term in which this member is the leader and has applied its no-op entry; otherwise 0.
    ///
    /// Only then does it expire leases and manage the cluster version.
    var term: UInt64 = 0
    var checksLeases = false
    /// Whether an internal ReadIndex request to confirm leadership is pending.
    var isConfirming = false
    /// The tick of the next cluster version check, and whether a version was proposed in this term.
    var versionTick: UInt64 = 0
    var hasSetVersion = false
    /// The tick of the next check for a completed downgrade.
    var downgradeTick: UInt64 = 0
    var revocations = Allowance()

    var transfer: Transfer?
    /// The tick of the last request to transfer leadership away from a leader that is to be
    /// removed.
    var handoverTick: UInt64?
    /// The latest probe sent because of a stall, and the latest transferee chosen because of one.
    var probe: SyncProbe?
    var lastSuccessor: UInt64 = 0
    var backoff = HandoverBackoff()
    /// From which tick a stalled backend may cause another transfer.
    var backendHandoverTick: UInt64 = 0
}

/// A fixed-window rate limiter.
struct Allowance {
    private var rest = 0
    private var renewal: UInt64 = 0

    mutating func left(of all: Int, every ticks: UInt64, at now: UInt64) -> Int {
        if self.renewal <= now { (self.rest, self.renewal) = (all, now + ticks) }
        return self.rest
    }

    mutating func spend(_ count: Int) { self.rest -= count }
}

struct Transfer {
    var token: UInt64
    /// The transferee; 0 until one is chosen.
    var target: UInt64
    var deadline: UInt64
    /// Whether any voter will do, because this member is about to stop.
    var isToAnybody = false
    /// The tick at which the target was chosen or, before that, the transfer was requested.
    var since: UInt64
    /// Possible transferees: peers that have responded since the request, and have not failed to
    /// take over.
    var answering: [UInt64] = []
    /// How long a quorum took to confirm a ReadIndex request; nil until it has since the request.
    var roundTripTicks: UInt64?
}
