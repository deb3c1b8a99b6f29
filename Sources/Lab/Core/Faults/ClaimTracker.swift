/// Consecutive polls in which a member reported that it leads, with one term.
package struct LeaderClaim: Codable, Hashable, Sendable {
    package var member: String
    /// Empty for a store with etcd's API.
    package var service: String
    package var term: Int64?
    /// The end of the first poll and the start of the last, between which the member certainly claimed the role.
    ///
    /// After a single poll, `until` precedes `since`.
    package var since: Int64
    package var until: Int64
    /// Whether a later poll had another answer, or none.
    package var hasEnded = false
    /// The start of the last answered poll before it, and the end of the poll that ended it.
    ///
    /// Older histories have neither, and `before` is nil while the claim lasts.
    package var after: Int64?
    package var before: Int64?
    /// The start of the member's last earlier poll that showed another role; nil if none did.
    package var followedAt: Int64?

    package init(member: String, service: String, term: Int64?, since: Int64, until: Int64) {
        self.member = member
        self.service = service
        self.term = term
        self.since = since
        self.until = until
    }
}

/// Consecutive polls of a role that failed, after the member's process had answered one.
package struct FailedPolls: Codable, Hashable, Sendable {
    package var member: String
    /// Empty for a store with etcd's API.
    package var service: String
    /// The start of the last answered poll.
    package var after: Int64
    /// The start of the first failed poll.
    package var since: Int64
    /// The end of the last failed poll, and that of the next answered one; nil while polls fail.
    package var until: Int64?
    package var before: Int64?

    package init(member: String, service: String, after: Int64, since: Int64) {
        self.member = member
        self.service = service
        self.after = after
        self.since = since
    }
}

/// Joins the polls of each member into claims and failed polls.
///
/// It reports both at their start and their end, and a claim also once a second.
package struct ClaimTracker: Sendable {
    package enum Answer: Sendable, Equatable {
        case leads(term: Int64?)
        /// Any other role.
        case follows
        /// No process, or one of another cluster.
        case down
        case failed
    }

    package enum Report: Sendable, Equatable {
        case claim(LeaderClaim)
        case failedPolls(FailedPolls)
    }

    private struct Member {
        var claim: LeaderClaim?
        var reportedAt: Int64 = 0
        var failures: FailedPolls?
        /// The start of the last poll that did not fail.
        var answeredAt: Int64?
        var followedAt: Int64?
        /// A process that has not answered yet is still starting.
        var isUp = false
    }

    private static let reportInterval: Int64 = 1_000_000_000

    private var members: [String: Member] = [:]

    package init() {}

    /// Takes the answer of a poll that lasted from `start` to `end`.
    package mutating func take(
        _ answer: Answer,
        from member: String,
        of service: String,
        start: Int64,
        end: Int64
    ) -> [Report] {
        var state = self.members[member] ?? Member()
        defer { self.members[member] = state }
        var reports: [Report] = []
        if var claim = state.claim, answer != .leads(term: claim.term) {
            (claim.hasEnded, claim.before, state.claim) = (true, end, nil)
            reports.append(.claim(claim))
        }
        guard answer != .failed else {
            if state.failures == nil, state.isUp, let after = state.answeredAt {
                let first = FailedPolls(
                    member: member,
                    service: service,
                    after: after,
                    since: start
                )
                state.failures = first
                reports.append(.failedPolls(first))
            }
            state.failures?.until = end
            return reports
        }
        if var failures = state.failures {
            (failures.before, state.failures) = (end, nil)
            reports.append(.failedPolls(failures))
        }
        if case .leads(let term) = answer {
            var claim = LeaderClaim(
                member: member,
                service: service,
                term: term,
                since: end,
                until: start
            )
            (claim.after, claim.followedAt) = (state.answeredAt ?? start, state.followedAt)
            let isDue = state.claim == nil || end - state.reportedAt >= Self.reportInterval
            claim = state.claim ?? claim
            claim.until = start
            state.claim = claim
            if isDue {
                state.reportedAt = end
                reports.append(.claim(claim))
            }
        }
        if answer == .follows { state.followedAt = start }
        (state.answeredAt, state.isUp) = (start, answer != .down)
        return reports
    }
}
