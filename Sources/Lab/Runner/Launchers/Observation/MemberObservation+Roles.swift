import Faults

extension MemberObservation {
    /// The observation of a member whose client has failed to answer for its role.
    package init(member: String, clientError: any Error) {
        self = .unreachable(member, "its client does not report its role", isRefused: false)
        if let mishap = clientError as? ClientProcess.Mishap, case .malformed = mishap {
            self.clientDefect = "client of \(member) \(mishap.text(during: "role"))"
        }
    }

    /// Whether the member of a system reports the role of a leader.
    package var hasLeaderRole: Bool { self.role.map(RoleTracker.isLeader) ?? false }
}

extension [MemberObservation] {
    /// Why the roles of one service's members are not settled; nil if they are, or if nobody can tell.
    ///
    /// Several leaders before any fault may be those of shards; later they are a split brain.
    /// `noun` is what the sentence calls a member.
    package func roleProblem(noun: String, hasOneLeader: Bool, isBeforeLoad: Bool) -> String? {
        let leaders = self.filter(\.hasLeaderRole).map(\.member)
        let claim = "\(noun) has the role leader, primary or master"
        if leaders.isEmpty {
            guard let defect = self.compactMap(\.clientDefect).first else { return "no \(claim)" }
            // That member may lead, and the defect has made the run Inconclusive already.
            return isBeforeLoad ? "the \(defect)" : nil
        }
        guard leaders.count > 1, hasOneLeader else { return nil }
        let advice = "; if each leads a shard, give the service the key leaders: several"
        return
            "more than one \(claim) (\(leaders.joined(separator: ", "))\(isBeforeLoad ? advice : ""))"
    }
}
