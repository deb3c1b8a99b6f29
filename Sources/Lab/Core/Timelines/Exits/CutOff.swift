package import ClusterModel
package import Faults
package import Histories
import LabEvents

/// Tells whether the steps of a run had cut a member off from its service, its etcd or a dependency.
package struct CutOff {
    package enum Certainty: Sendable {
        case certain
        /// Losses or delays may have exceeded the system's timeouts, which the lab does not know.
        case possible
    }

    /// How long after a heal a member may still learn that it was expelled, in nanoseconds.
    private static let grace: Int64 = 10_000_000_000

    private let rosters: [(time: Int64, event: RosterEvent)]
    private let faults: [FaultRecord]
    private let dependencies: [String]
    private let changes: [String: [(time: Int64, event: MemberStateEvent)]]

    package init(in history: History, faults: [FaultRecord]) {
        self.rosters = history.events(of: RosterEvent.self)
        self.faults = faults.map(Self.withoutSparedMembers)
        self.dependencies = history.dependencies
        self.changes = Dictionary(
            grouping: history.events(of: MemberStateEvent.self),
            by: \.event.member
        )
    }

    /// Nil unless a process may have been cut off in its last 10 s.
    ///
    /// For `lostService`, only the system's other services count.
    package func certainty(
        of member: String,
        startedAt: Int64?,
        at time: Int64,
        in situation: ExitSituation = .cutOff
    ) -> Certainty? {
        let since = max(startedAt ?? .min, time - Self.grace)
        let recent = self.faults.filter { $0.requestedStart <= time && since < $0.end ?? .max }
        // A power loss cuts the links of a member before it kills the process.
        let isLosingPower = recent.contains {
            $0.fault.has(.cutsPower) && $0.resolved.contains(member)
                && startedAt ?? .min < $0.effectiveStart ?? .min
        }
        let lacksDependency = recent.contains {
            $0.ends.contains(where: self.dependencies.contains)
        }
        if situation == .cutOff, isLosingPower || lacksDependency { return .certain }
        let roster = (self.rosters.last { $0.time <= time } ?? self.rosters.first)?.event.entries
        guard let roster, let own = roster.first(where: { $0.member == member }) else { return nil }
        let peers = roster.filter { !$0.isBuiltInStore && $0.kind == own.kind }
        let others = roster.filter { !$0.isBuiltInStore && $0.kind != own.kind }
        let services =
            situation == .cutOff
            ? [peers, roster.filter(\.isBuiltInStore)].filter { !$0.isEmpty }
            : Array(Dictionary(grouping: others, by: \.kind).values)
        let states = recent.flatMap { fault in
            let start = max(since, fault.window(until: .max).lowerBound)
            let interrupted = roster.map(\.member).filter {
                self.wasInterrupted($0, from: start, to: time)
            }
            return services.flatMap {
                Self.states(
                    of: $0.map(\.member),
                    under: recent,
                    interrupted: interrupted,
                    at: start
                )
            }
        }
        if states.contains(where: { Self.isCutOff(member, from: $0) }) { return .certain }
        let worstCases = states.map { Self.worstCase(of: $0, under: recent) }
        return worstCases.contains { Self.isCutOff(member, from: $0) } ? .possible : nil
    }

    /// A disk fault has acted on just the members that got an error, even if its probe failed for the others.
    private static func withoutSparedMembers(_ fault: FaultRecord) -> FaultRecord {
        let spared = fault.spared
        guard fault.fault.has(.failsDisk), !spared.isEmpty else { return fault }
        var fault = fault
        fault.resolved.removeAll(where: spared.contains)
        if fault.outcome == .ineffective { fault.outcome = .effective }
        return fault
    }

    /// Whether a member's process was not running and ready at some time of a period.
    private func wasInterrupted(_ member: String, from start: Int64, to end: Int64) -> Bool {
        guard let last = self.changes[member]?.last(where: { $0.time <= end }) else { return false }
        return last.time > start || ![.ready, .running].contains(last.event.state)
    }

    /// The possible states of a service, since an operation in progress takes out one member at a time.
    ///
    /// Unless it changes the membership, that can only be one of the `interrupted` members.
    private static func states(
        of service: [String],
        under faults: [FaultRecord],
        interrupted: [String],
        at time: Int64
    ) -> [Reachability] {
        let state = Reachability(members: service, under: faults, at: time)
        let operations = faults.filter {
            $0.isOperation && $0.fault.has(.restartsMembers)
                && $0.window(until: .max).contains(time)
        }
        let absent = operations.flatMap { operation in
            let changesMembership =
                operation.fault.has(.addsMember) || operation.fault.has(.removesMember)
            return operation.resolved.filter { changesMembership || interrupted.contains($0) }
        }
        return [state]
            + absent.map { stopped in
                var state = state
                state.down.insert(stopped)
                return state
            }
    }

    /// The state if every degraded link is silent, and every slowed member frozen.
    private static func worstCase(
        of state: Reachability,
        under faults: [FaultRecord]
    ) -> Reachability {
        var state = state
        for record in faults {
            let fault = record.fault
            if let link = fault.link, !link.effect.blocks {
                state.silent.formUnion(record.links)
            } else if fault.slowsMembers {
                state.frozen.formUnion(record.resolved)
            }
        }
        return state
    }

    /// Whether a member has lost the majority of a service, or its link to a member that has that majority.
    private static func isCutOff(_ member: String, from service: Reachability) -> Bool {
        guard !service.down.contains(member) else { return false }
        return !service.reachesMajority(member)
            || service.possibleLeaders.contains { !service.hear(member, $0) }
    }
}
