package import Faults

/// The number of times that each kind of fault hit a member in each role.
package struct FaultCoverage: Sendable {
    package enum Role: String, CaseIterable, Sendable {
        case leader, follower, learner
    }

    package struct Row: Sendable, Equatable {
        /// The verb, with the crash point if the fault reached one.
        package let name: String
        package fileprivate(set) var hits: [Role: Int] = [:]
    }

    /// The kinds that took effect on a member, sorted by name.
    package let rows: [Row]
    /// The roles that the cluster had.
    package let roles: [Role]
    /// The kinds that never took effect.
    package let unused: [FaultKind]

    package init(of course: RunCourse) {
        let timeline = course.timeline
        let members = timeline.members.map(\.name)
        let faults = course.faults.filter { $0.outcome != .ineffective && $0.effectiveStart != nil }
        var rows: [String: Row] = [:]
        for fault in faults {
            let name = Self.name(of: fault)
            let roles = fault.hit.compactMap { Self.role(of: $0, under: fault, in: timeline) }
            for role in Role.allCases where roles.contains(role) {
                rows[name, default: Row(name: name)].hits[role, default: 0] += 1
            }
        }
        self.rows = rows.values.sorted { $0.name < $1.name }
        let hasLearner = members.flatMap(timeline.roles).contains { $0.entry.isLearner }
        self.roles = Role.allCases.filter { $0 != .learner || hasLearner }
        let used = Set(faults.map(\.fault.kind))
        self.unused = FaultKind.allCases.filter { !used.contains($0) }
    }

    private static func name(of fault: FaultRecord) -> String {
        let isReached = fault.probes.allSatisfy { $0.phase != .during || $0.wasAsked }
        let point = isReached ? fault.fault.process?.point : nil
        return fault.fault.kind.rawValue + (point.map { " --at \($0)" } ?? "")
    }

    /// The role at the fault's request; nil for a client, and for a member that the fault adds.
    private static func role(
        of member: String,
        under fault: FaultRecord,
        in timeline: RunTimeline
    ) -> Role? {
        let time = fault.requestedStart
        guard timeline.isPresent(member, at: time) else { return nil }
        guard timeline.voters(at: time).contains(member) else { return .learner }
        // A fault that targets the leader waits for an election to end.
        if fault.fault.targets == [.leader], fault.hit == [member] { return .leader }
        let leader = timeline.leaders(before: time + 1).last
        return leader?.member == member && leader?.time.contains(time) == true ? .leader : .follower
    }
}
