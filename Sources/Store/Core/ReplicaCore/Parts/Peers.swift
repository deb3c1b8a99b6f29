/// What this member knows of the others besides what the log says.
struct Peers {
    /// Whom a joining member knows from others, until its own log tells.
    let firstMembers: [ClusterMember]
    /// The removed members whose removal is not durable here.
    var departing: [UInt64] = []
    /// When this member's name and URLs may be proposed (again); nil when the others know them.
    var publishTick: UInt64? = 0
    /// Since which tick v2 requests are withheld from each peer of unknown version.
    var withheldSince: [UInt64: UInt64] = [:]

    /// Whom this member reads from, and since which tick, in ascending order of ids.
    private var connections: [(id: UInt64, since: UInt64)] = []
    private var versions: [UInt64: ClusterVersion] = [:]
    /// Who refuses this member because it was removed, and since when the first does.
    private var refusers: [UInt64] = []
    private var refusedSince: UInt64 = 0
    /// Until which tick clients are turned away for the last refusal.
    private var refusedUntil: UInt64 = 0

    init(firstMembers: [ClusterMember]) {
        self.firstMembers = firstMembers
    }

    // Connections.

    mutating func connect(_ id: UInt64, at now: UInt64) {
        guard !self.connections.contains(where: { $0.id == id }) else { return }
        let place = self.connections.firstIndex { $0.id > id } ?? self.connections.count
        self.connections.insert((id, now), at: place)
        self.withheldSince[id] = nil
    }

    mutating func disconnect(_ id: UInt64) { self.connections.removeAll { $0.id == id } }

    /// Whether a peer has been read from without a break since a tick.
    func isRead(_ id: UInt64, since tick: UInt64) -> Bool {
        self.connections.contains { $0.id == id && $0.since <= tick }
    }

    /// Who has been read from for so many ticks, ascending.
    func read(for ticks: UInt64, at now: UInt64) -> [UInt64] {
        self.connections.filter { $0.since + ticks <= now }.map(\.id)
    }

    /// The version that a peer said it runs.
    subscript(versionOf id: UInt64) -> ClusterVersion? {
        get { self.versions[id] }
        set { self.versions[id] = newValue }
    }

    // This member's removal.

    /// Notes a refusal; returns whether most of the other voters have refused, or anybody has for `patience`.
    mutating func refused(
        by id: UInt64,
        of others: [UInt64],
        at now: UInt64,
        patience: UInt64
    ) -> Bool {
        self.refusedUntil = now + patience
        if self.refusers.isEmpty { self.refusedSince = now }
        if !self.refusers.contains(id) { self.refusers.append(id) }
        let count = others.count { self.refusers.contains($0) }
        return others.isEmpty || 2 * count > others.count
            || now - self.refusedSince >= patience
    }

    func isRefused(at now: UInt64) -> Bool { now < self.refusedUntil }
}
