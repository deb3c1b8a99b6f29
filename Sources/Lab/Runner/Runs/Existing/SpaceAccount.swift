package import EtcdAPI

/// Decides how much a run may write into a cluster that others use.
package struct SpaceAccount: Sendable {
    package enum Limit: Equatable, Sendable {
        case budget(Int)
        case quota(size: Int, quota: Int)
        /// The cluster already refuses writes.
        case alarm
    }

    /// The budget where an endpoint does not report its quota.
    package static let usualBudget = 64 << 20
    /// etcd's default, which is assumed before 3.6 unless the user gives a budget.
    private static let usualQuota = 2 << 30
    /// How long a write may be missing from the reported size: `ternd` commits its backend every 5 s.
    private static let commitTime: Int64 = 6_000_000_000

    /// Nil if only the quota limits the run.
    package let budget: Int?
    /// The limit that was reached.
    package private(set) var limit: Limit?
    package private(set) var revision: Int64 = 0
    private var members: [UInt64: (size: Int, quota: Int)] = [:]
    private let assumesQuota: Bool
    private var written = 0
    /// The part of `written` that the reported sizes include.
    private var committed = 0
    private var totals: [(time: Int64, written: Int)] = []

    /// `statuses` has nil for an endpoint or a member that gives none.
    package init(_ statuses: [StatusResponse?], budget: Int?) {
        // A negative quota means that there is none.
        let knowsQuota = statuses.allSatisfy { $0?.dbSizeQuota ?? 0 != 0 }
        self.budget = budget ?? (knowsQuota ? nil : Self.usualBudget)
        self.assumesQuota = budget == nil
        for case let status? in statuses { self.take(status, at: 0) }
    }

    package mutating func take(_ status: StatusResponse, at time: Int64) {
        self.revision = max(self.revision, status.header?.revision ?? 0)
        let isAssumed =
            self.assumesQuota && status.dbSizeQuota == 0 && status.dbSize <= Self.usualQuota
        self.members[status.header?.memberID ?? 0] = (
            Int(status.dbSize), isAssumed ? Self.usualQuota : Int(status.dbSizeQuota)
        )
        self.totals.append((time, self.written))
        while let oldest = self.totals.first, time - oldest.time >= Self.commitTime {
            self.committed = self.totals.removeFirst().written
        }
        if status.errors.contains(where: { $0.contains("NOSPACE") }) { self.noteAlarm() }
        _ = self.admit(0)
    }

    package mutating func noteAlarm() { self.limit = .alarm }

    /// Counts a write; false if it must not be sent.
    package mutating func admit(_ bytes: Int) -> Bool {
        guard self.limit == nil else { return false }
        self.written += bytes
        if let budget = self.budget, self.written > budget { self.limit = .budget(budget) }
        // The pages of a B+tree may be half empty. A tenth of the quota is left to the other clients.
        let growth = 2 * (self.written - self.committed)
        for (size, quota) in self.members.values where quota > 0 && size > quota / 10 * 9 - growth {
            self.limit = .quota(size: size, quota: quota)
        }
        return self.limit == nil
    }
}
