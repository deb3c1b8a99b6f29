public import Basics

public struct ScheduledFault: Codable, Hashable, Sendable {
    /// The least length of a step that outlasts a lease, in nanoseconds.
    package static let leaseTimeMin: Int64 = 5_000_000_000

    /// When it starts: nanoseconds after the load began.
    public var at: Int64
    public var fault: Fault
    /// How long it lasts, in nanoseconds; nil until everything is healed at the end of the run.
    public var duration: Int64?
    /// Whether it is skipped if it cannot apply, as when nobody leads or its member is down.
    public var isOptional: Bool
    /// The seed of its random targets, such as `@any`; nil until the run is planned.
    public var seed: UInt64?
    public var condition: FaultCondition?
    /// True for an operation that starts although other members are down or cut off.
    public var isDuringFaults: Bool?
    /// True if it lasts until the lease of a program's holder has expired; `duration` is then its least length.
    public var outlastsLease: Bool?

    public init(at: Int64, fault: Fault, duration: Int64? = nil, isOptional: Bool = false) {
        self.at = at
        self.fault = fault
        self.duration = duration
        self.isOptional = isOptional
    }

    package var origin: FaultOrigin {
        if self.isDuringFaults == true { return .overlap }
        return self.condition == nil ? .request : .condition
    }

    /// Whether a refusal skips it.
    ///
    /// An audit takes a failed operation for a bug, so no operation may miss the result of an earlier one.
    /// None relies on maintenance.
    package func mayBeSkipped(isAudited: Bool) -> Bool {
        self.isOptional
            && (!isAudited || !self.fault.runsToCompletion || self.fault.has(.maintenance))
    }

    /// When it is healed; nil at the end of the run.
    public var end: Int64? { self.duration.map { self.at + min($0, Int64.max - self.at) } }
}

extension ScheduledFault: CustomStringConvertible {
    /// One line for people: `at 5s: kill @leader for 4s`.
    public var description: String {
        let time =
            self.outlastsLease == true ? "longer than the lease" : self.duration.map(SpanText.print)
        let length = time.map { " for \($0)" } ?? ""
        let condition = self.condition.map { ", when \($0)" } ?? ""
        let overlap = self.isDuringFaults == true ? ", during faults" : ""
        return "at \(SpanText.print(self.at))\(condition)\(overlap): \(self.fault)\(length)"
    }
}

/// What happens to a cluster in the course of a run; faults may overlap.
public struct FaultSchedule: Codable, Hashable, Sendable {
    /// The faults in order of their start.
    public private(set) var steps: [ScheduledFault]

    /// A schedule of these faults, which are put in order; equal starts keep the order given.
    public init(_ steps: [ScheduledFault]) {
        self.steps = steps.enumerated()
            .sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }
            .map(\.element)
    }

    /// The same schedule with a seed for each fault and a name for each added member.
    ///
    /// A fault keeps a seed that it has, and uses up a random number either way. Removing a fault from a
    /// resolved schedule therefore changes no other.
    public func resolved(
        members: [String],
        service: PlannedService? = nil,
        random: inout SeededRandom
    ) -> FaultSchedule {
        var roster = PlannedRoster(members: members, service: service)
        return FaultSchedule(
            self.steps.map { step in
                var step = step
                let seed = random.next()
                step.seed = step.seed ?? seed
                step.fault = step.fault.naming(addedMember: roster.nextName)
                roster.apply(step.fault)
                return step
            }
        )
    }

    /// The same without the steps that name a member which only the original schedule adds.
    package func withoutMissingMembers(of original: [ScheduledFault]) -> FaultSchedule {
        let added = self.steps.compactMap(\.fault.addedMember)
        var steps = self.steps
        for addition in original {
            guard let name = addition.fault.addedMember, !added.contains(name) else { continue }
            steps.removeAll { $0.at >= addition.at && $0.fault.namedMembers.contains(name) }
        }
        return FaultSchedule(steps)
    }

    /// The roster after all operations.
    public func roster(from members: [String], service: PlannedService? = nil) -> PlannedRoster {
        self.steps.reduce(into: PlannedRoster(members: members, service: service)) {
            $0.apply($1.fault)
        }
    }

    /// The latest time at which a fault starts or is healed; 0 for an empty schedule.
    public var end: Int64 {
        self.steps.map { $0.end ?? $0.at }.max() ?? 0
    }
}
