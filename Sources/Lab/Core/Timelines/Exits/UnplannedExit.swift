import ClusterModel
import Faults
package import Histories
import LabEvents
import TerminalText

/// The exit of a member or a Kubernetes component that the lab did not ask for.
package struct UnplannedExit: Sendable, Hashable {
    package var process: String
    package var time: Int64
    /// The exit status or the signal, in words; nil if it is unknown.
    package var cause: String?
    /// Nil unless the member may have been cut off, and may exit like this then.
    package var selfFencing: CutOff.Certainty?

    /// The members whose last unplanned exit may have been self-fencing, in order of name.
    package static func fencedMembers(in history: History) -> [String] {
        Dictionary(grouping: Self.all(in: history, faults: history.faults), by: \.process)
            .values.compactMap(\.last).filter { $0.selfFencing != nil }.map(\.process).sorted()
    }

    /// All of a run, in order of time.
    static func all(in history: History, faults: [FaultRecord]) -> [UnplannedExit] {
        // These operations end a member without a signal event, or make it end itself.
        let removals = faults.filter { $0.fault.has(.discardsData) }
        let (cutOff, services) = (CutOff(in: history, faults: faults), MemberServices(in: history))
        let crashes = history.events(of: MemberCrash.self)
        var starts: [String: Int64] = [:]
        var signalled: Set<String> = []
        var exits: [UnplannedExit] = []
        for (time, event) in history.events(of: MemberStateEvent.self) {
            switch event.state {
            case .started:
                signalled.remove(event.member)
                starts[event.member] = time
            case .stopping, .killed: if !event.isExternal { signalled.insert(event.member) }
            // A member that was down before the recording began has an exit at time 0.
            case .exited where !signalled.contains(event.member) && time > 0:
                let isRemoved = removals.contains { removal in
                    let isTarget = removal.isRestore || removal.resolved.contains(event.member)
                    let start = starts[event.member] ?? .min
                    // One that failed has no end, but does not explain all later processes.
                    let isLater = removal.isStuck && start > removal.requestedStart
                    guard isTarget, !isLater, removal.window(until: .max).contains(time) else {
                        return false
                    }
                    // Damage explains only the exits of processes on the damaged disk.
                    guard removal.fault.kind.damagesDisk else { return true }
                    return start >= history.firstStart(of: event.member, by: removal) ?? .max
                }
                guard !isRemoved else { continue }
                var exit = Self(process: event.member, time: time, cause: event.detail)
                // A run in progress has no crash events yet.
                var crash = MemberCrash(member: event.member)
                (crash.exitStatus, crash.signal) = (event.exitStatus, event.signal)
                crash =
                    crashes.first { $0.time == time && $0.event.member == event.member }?.event
                    ?? crash
                let service = services.service(of: event.member)
                let cuts = [ExitSituation.cutOff, .lostService].filter {
                    Self.mayFence(crash, of: service, when: $0, in: history)
                }.compactMap {
                    cutOff.certainty(
                        of: event.member,
                        startedAt: starts[event.member],
                        at: time,
                        in: $0
                    )
                }
                exit.selfFencing = cuts.contains(.certain) ? .certain : cuts.first
                exits.append(exit)
            default: break
            }
        }
        for (time, event) in history.events(of: ComponentEvent.self)
        where event.change == .exited || event.change == .lostLease {
            exits.append(Self(process: event.component, time: time))
        }
        return exits.sorted { $0.time < $1.time }
    }

    /// Whether a member may exit like this when it is cut off; that of a service may always exit cleanly.
    private static func mayFence(
        _ exit: MemberCrash,
        of service: String?,
        when situation: ExitSituation,
        in history: History
    ) -> Bool {
        guard let status = exit.failedStatus else { return service != nil && situation == .cutOff }
        let declaration = history.exitDeclaration(ofService: service)
        return declaration?.allows(status: status, isPanic: exit.isPanic, when: situation) ?? false
    }
}

extension [UnplannedExit] {
    /// One sentence for each process.
    package var sentences: [String] {
        Dictionary(grouping: self, by: \.process).sorted { $0.key < $1.key }.map { name, exits in
            let count = exits.count > 1 ? " \(Figures.count(exits.count)) times" : ""
            let causes = Set(exits.compactMap(\.cause)).sorted().joined(separator: ", ")
            let circumstance =
                exits.allSatisfy { $0.selfFencing == .certain }
                ? "after it was cut off" : "without a signal from the lab"
            return "\(name) exited\(count) \(circumstance)"
                + (causes.isEmpty ? "." : " (\(causes)).")
        }
    }
}
