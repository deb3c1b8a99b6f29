/// The planner's answer.
package enum Decision: Sendable, Hashable {
    case perform(PlannedStep)
    /// The state may change by itself; the other decision holds if it does not.
    indirect case wait(otherwise: Decision)
    case refuse(PlanRefusal)
    case done

    /// The refusal if waiting changes nothing.
    package var refusal: PlanRefusal? {
        if case .refuse(let refusal) = self.withoutWaiting { refusal } else { nil }
    }

    /// The decision if waiting changes nothing.
    package var withoutWaiting: Decision {
        if case .wait(let last) = self { last.withoutWaiting } else { self }
    }
}

/// A change that can be repeated without harm.
package enum PlannedStep: Codable, Sendable, Hashable {
    case start([String], awaitsService: Bool)
    case stop([String])
    case restart(Restart)
    case changeMembers(MembershipChange)
    /// The dropped members are on lost hosts, and leave the cluster.
    case restore(RestoreSource, dropping: [String])

    package struct Restart: Codable, Sendable, Hashable {
        package let member: String
        /// The voters that keep the quorum meanwhile; empty if there is none to keep.
        package var quorum: [String] = []
        /// False if the member cannot serve before others have restarted too.
        package var awaitsService = true
        /// Whether the member gets its old settings back if it does not serve with the new ones.
        package var revertsOnFailure = false
    }
}

/// Why a goal cannot be reached, and what to do instead.
package struct PlanRefusal: Error, Sendable, Hashable {
    package enum Reason: Sendable, Hashable {
        /// The change of this member would leave too few voters.
        case quorum(member: String, QuorumShortfall)
        /// Stopping the members would interrupt the service.
        case needsConsent([String])
        /// A host or a member's data is missing.
        case loss
        case unfitRelease(member: String)
        /// The store accepts a member only while all voters are connected; nil names one that is not in the record.
        case absentVoter(String?)
        /// The lab cannot stop this member, which could go on beside the restored cluster.
        case secondCluster(member: String)
        /// The voters that are not in the record could keep a quorum beside the restored cluster.
        case unrecordedQuorum
        /// A restore would have to leave out these members, whose hosts cannot be reached.
        case lostHosts(members: [String])
        /// The cluster may have a quorum, with writes that the survivors lack.
        case newerWrites
        /// This member has a newer log than the survivors; if one of those logs is unread, it only may have.
        ///
        /// `ends` has the last entry of their logs and of its log, if both are known.
        /// `damage` has the reasons why logs cannot be read, by member.
        case newerLog(
            member: String,
            ends: Range<ObservedCluster.LogPosition>?,
            damage: [String: String] = [:]
        )
    }

    package let reason: Reason
    /// Nil if only something outside the lab helps, such as ssh or another program.
    package let remedy: Remedy?

    /// The remedy if it only brings members back, and so suits any command that has this goal.
    package var harmlessRemedy: Remedy? { self.remedy == .startAll ? self.remedy : nil }
}
