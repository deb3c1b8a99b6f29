package import Faults
import Histories
import LabEvents
package import Timelines

/// The number of times that each kind of fault hit a member in each role.
package struct FaultCoverage: Sendable {
    package enum Role: String, CaseIterable, Sendable {
        case leader, follower, learner
        /// The only role in a cluster that reports none.
        case member
    }

    package struct Row: Sendable, Equatable {
        /// The verb, with any crash point.
        package let name: String
        package fileprivate(set) var hits: [Role: Int] = [:]
    }

    /// The kinds that took effect on a member and the crash points that were missed, sorted by name.
    package let rows: [Row]
    /// The roles that the cluster had.
    package let roles: [Role]
    /// The kinds that suit this kind of cluster, and never took effect.
    package let unused: [FaultKind]

    package init(of analysis: RunAnalysis) {
        let timeline = analysis.timeline
        let members = timeline.members.map(\.name)
        let faults = analysis.faults.filter { $0.tookEffect && $0.effectiveStart != nil }
        let hasRoles = !analysis.history.storeLacks(StoreFeature.leader.rawValue)
        var rows: [String: Row] = [:]
        for fault in faults {
            let verb = fault.fault.kind.rawValue
            let planned = verb + (fault.fault.process?.point.map { " --at \($0)" } ?? "")
            let name = fault.missedItsPoint ? verb : planned
            if fault.missedItsPoint, rows[planned] == nil { rows[planned] = Row(name: planned) }
            let roles = fault.hit.compactMap { Self.role(of: $0, under: fault, in: timeline) }
                .map { hasRoles ? $0 : Role.member }
            for role in Role.allCases where roles.contains(role) {
                rows[name, default: Row(name: name)].hits[role, default: 0] += 1
            }
        }
        self.rows = rows.values.sorted { $0.name < $1.name }
        let hasLearner = members.flatMap(timeline.roles).contains { $0.entry.isLearner }
        let reported: [Role] = hasLearner ? [.leader, .follower, .learner] : [.leader, .follower]
        self.roles = hasRoles ? reported : [.member]
        let used = Set(faults.map(\.fault.kind))
        self.unused = FaultKind.allCases.filter {
            !used.contains($0) && Self.applies($0, to: analysis.history)
        }
    }

    private static func applies(_ kind: FaultKind, to history: History) -> Bool {
        let missing: Set<Capability> =
            history.hasEtcdAPI ? [.service] : [.etcdAPI, .builtInStore, .ownCertificates]
        let anyService = PlannedService(name: "", operations: [])
        let sample = history.hasEtcdAPI ? kind.sample : anyService.sample(of: kind)
        let needs = sample?.requirements(hasEtcdAPI: history.hasEtcdAPI) ?? []
        return missing.isDisjoint(with: needs)
    }

    /// The role at the fault's request; nil for a client, and for a member that the fault adds.
    private static func role(
        of member: String,
        under fault: FaultRecord,
        in timeline: ClusterTimeline
    ) -> Role? {
        let time = fault.requestedStart
        guard timeline.isPresent(member, at: time) else { return nil }
        guard timeline.voters(at: time).contains(member) else { return .learner }
        // A fault that targets the leader waits for an election to end.
        if fault.fault.targets == [.leader], fault.hit == [member],
            fault.fault.process?.point == nil
        {
            return .leader
        }
        let leader = timeline.lastLeader(upTo: time)
        return leader?.member == member && time <= leader?.time.upperBound ?? .min
            ? .leader : .follower
    }
}
