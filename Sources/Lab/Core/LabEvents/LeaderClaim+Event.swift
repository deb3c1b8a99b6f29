package import Faults
package import Histories

/// The event `claim` replaces earlier ones with the same member and `since`.
extension LeaderClaim: RunEvent {
    package static let eventName = "claim"

    package init?(_ event: LabEvent) {
        guard let member = event["member"], let since = event.instant("since"),
            let until = event.instant("until")
        else { return nil }
        self.init(
            member: member.escapingControls,
            service: event["service"]?.escapingControls ?? "",
            term: event.number("term"),
            since: since,
            until: until
        )
        self.hasEnded = event.flag("ended")
        self.after = event.instant("after")
        self.before = event.instant("before")
        self.followedAt = event.instant("followed")
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "service": self.service.isEmpty ? nil : self.service,
            "term": self.term,
            "since": self.since, "until": self.until, "ended": self.hasEnded,
            "after": self.after, "before": self.before, "followed": self.followedAt,
        ])
    }
}

extension History {
    /// The pause between two polls of a member's role, in nanoseconds.
    package var pollInterval: Int64 {
        self.hasEtcdAPI ? LeaderTracker.pollInterval : RoleTracker.pollInterval
    }

    /// The claims in the order of their events.
    package var recordedClaims: [LeaderClaim] {
        self.events(of: LeaderClaim.self).map { _, recorded in
            // An older history does not record other roles, so the poll before a claim counts as one.
            guard recorded.after == nil, recorded.followedAt == nil else { return recorded }
            var claim = recorded
            claim.followedAt = claim.since - 2 * self.pollInterval
            return claim
        }
    }
}

/// The event `failedPolls` replaces an earlier one with the same member and `since`.
extension FailedPolls: RunEvent {
    package static let eventName = "failedPolls"

    package init?(_ event: LabEvent) {
        guard let member = event["member"], let after = event.instant("after"),
            let since = event.instant("since")
        else { return nil }
        self.init(
            member: member.escapingControls,
            service: event["service"]?.escapingControls ?? "",
            after: after,
            since: since
        )
        self.until = event.instant("until")
        self.before = event.instant("before")
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "service": self.service.isEmpty ? nil : self.service,
            "after": self.after, "since": self.since, "until": self.until, "before": self.before,
        ])
    }
}

extension LabEvent {
    /// A time on the run's clock; nil if it is missing or out of range.
    fileprivate func instant(_ name: String) -> Int64? {
        guard let time: Int64 = self.number(name), History.times.contains(time) else { return nil }
        return time
    }
}
