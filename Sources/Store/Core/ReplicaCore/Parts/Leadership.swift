/// Whom this member has seen lead, and what it keeps while it leads itself.
struct Leadership {
    /// The leader that the shell was told of, and the tick at which one became known last.
    var told: UInt64 = 0
    var since: UInt64?
    /// The tick at which the last leader was lost.
    var lostAt: UInt64 = 0
    /// Whether the member alone has stood for election already.
    var hasCampaigned = false

    /// The term in which this member counts leases and looks after the cluster; 0 for none.
    var term: UInt64 = 0
    var checksLeases = false
    /// Whether a read confirms that this member leads.
    var isConfirming = false
    /// When the cluster's version is to be looked at again, and whether one was proposed in this term.
    var versionTick: UInt64 = 0
    var hasSetVersion = false
    /// When it is to be looked again whether a downgrade is complete.
    var downgradeTick: UInt64 = 0
    var revocations = Allowance()

    var transfer: Transfer?
    /// When the leader was asked last to hand over before it is removed.
    var handoverTick: UInt64?
    /// The last probe of a stall, and the last follower that was asked to take over because of one.
    var probe: SyncProbe?
    var lastSuccessor: UInt64 = 0
    var backoff = HandoverBackoff()
    /// From which tick a stalled backend may cause another transfer.
    var backendHandoverTick: UInt64 = 0
}

/// So many of something in each span of ticks.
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
    /// Who is to lead next; 0 while nobody is chosen.
    var target: UInt64
    var deadline: UInt64
    /// Whether any voter will do, because this member is about to stop.
    var isToAnybody = false
    /// The tick at which the target was chosen, or the wish came.
    var since: UInt64
    /// Who has answered this leader since the wish came, and not failed to take over.
    var answering: [UInt64] = []
}
