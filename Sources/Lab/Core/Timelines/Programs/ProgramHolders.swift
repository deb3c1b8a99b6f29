package import Faults
import Histories
package import LabEvents

/// Who held the election and the resources of the user's programs, and who took over after each fault.
///
/// A run builds it to know how long to wait, and its verdict builds it again from the history.
package struct ProgramHolders: Sendable {
    /// The time beyond a lease in which a program is to have a working holder again, in nanoseconds.
    private static let recoveryTime: Int64 = 60_000_000_000

    package let election: ObservedElection?
    /// In the order of their faults.
    package let takeovers: [Takeover]
    /// Whether there is an election or an action to judge.
    package let isObserved: Bool
    /// Whether the election had no working holder after the last fault.
    package let lacksFinalHolder: Bool
    /// Whether a program that had acted did not act after the last fault.
    package let lacksFinalAction: Bool

    /// The events must be in order of time.
    package init(
        _ events: [ProgramEvent],
        election key: String?,
        changes: [HolderEvent],
        faults: [FaultRecord],
        until end: Int64
    ) {
        let instances = InstanceTimes(events, faults: faults)
        let election = key.map {
            ObservedElection($0, events: changes, instances: instances, until: end)
        }
        let resources = ReportedResource.all(in: events)
        let names = Set(events.map(\.instance))
        self.election = election
        self.isObserved = election != nil || !resources.isEmpty
        self.takeovers = faults.filter { !names.isDisjoint(with: $0.hit) }.flatMap { fault in
            let elected = election.flatMap {
                Takeover(
                    after: fault,
                    of: nil,
                    by: $0,
                    confirmedBy: resources,
                    among: instances,
                    faults: faults,
                    until: end
                )
            }
            let reported = resources.map {
                Takeover(
                    after: fault,
                    of: $0.name,
                    by: $0,
                    among: instances,
                    faults: faults,
                    until: end
                )
            }
            return ([elected] + reported).compactMap(\.self)
        }
        let heal = faults.map { $0.requestedEnd ?? $0.start }.max() ?? History.times.lowerBound
        let programs = Dictionary(grouping: events) { ProgramTimeline.program(of: $0.instance) }
        self.lacksFinalHolder = election?.hasHolder(after: heal) == false
        self.lacksFinalAction = programs.values.contains {
            Self.lacksAction(among: $0, after: heal)
        }
    }

    /// A holder that has lost its lease may still finish an action, so an early one needs a new claim.
    private static func lacksAction(among events: [ProgramEvent], after heal: Int64) -> Bool {
        guard let last = events.last(where: { $0.kind == .act }) else { return false }
        let isNew = events.contains { $0.kind == .claim && heal <= $0.time && $0.time <= last.time }
        return !isNew && last.time < heal + ObservedElection.leaseMargin
    }

    /// How long the lab waits for a working holder, in nanoseconds.
    package var patience: Int64 { (self.election?.lease ?? 0) + Self.recoveryTime }

    /// The takeovers that have not ended.
    package var open: [Takeover] { self.takeovers.filter { $0.successor == nil } }
}
