package import Faults
import Histories

/// The time from a fault on the holder of a resource until there is a working holder again.
///
/// If the program prints actions, an elected instance counts as working only from the next action.
package struct Takeover: Sendable, Hashable {
    package let fault: FaultRecord
    /// The name in the program's lines; nil for the election that the lab has watched.
    package let resource: String?
    package let holder: String
    /// The next working holder, which is `holder` itself if it resumed; nil if there was none.
    package let successor: String?
    /// From its earliest start until the lab saw its end, or stopped looking.
    package let time: Range<Int64>
    /// The parts in which no instance could have taken over, which do not count.
    package let idle: [Range<Int64>]
    /// The election after which it went on until an action; nil if it needed none.
    package let elected: Tenure?
    private let unknown: [UnknownTime]
    private let latestEnd: Int64

    /// Nil unless the fault has cost the resource its holder.
    ///
    /// If the program acts on any of `reported`, such an action must follow the next tenure's start.
    init?(
        after fault: FaultRecord,
        of resource: String?,
        by evidence: some HolderEvidence,
        confirmedBy reported: [ReportedResource] = [],
        among instances: InstanceTimes,
        faults: [FaultRecord],
        until end: Int64
    ) {
        guard fault.outcome != .ineffective, let (holder, since) = evidence.holder(hitBy: fault)
        else { return nil }
        var start = max(fault.requestedStart, since.lowerBound)
        let heal = fault.requestedEnd ?? .max
        let later = evidence.tenures.lazy.dropFirst(
            evidence.tenures.countInFront { $0.time.upperBound <= max(start, since.upperBound) }
        )
        let next = later.first { $0.instance != holder || $0.time.upperBound > heal }
        let successor = next?.instance
        var certainStart = max(fault.start, since.upperBound)
        if !fault.fault.disablesInstances {
            // Under a slow processor or a partial cut, the holder may work on for any time.
            guard let next else { return nil }
            let own = later.prefix { $0 != next }.map(\.time.upperBound).max() ?? start
            certainStart = max(certainStart, own)
            if successor == holder {
                guard own < next.time.lowerBound else { return nil }
                start = own
            }
        }
        let programs = Set([holder, successor].compactMap(\.self).map(ProgramTimeline.program))
        let acting = reported.filter { $0.hasAction(of: programs) }
        let elected = acting.isEmpty ? nil : next
        let last = next.flatMap { next -> Tenure? in
            guard elected != nil else { return next }
            // The old holder may finish an action after it has lost the election.
            let again = later.drop { $0 != next }.first { $0.instance == holder }
            let actions = acting.compactMap { resource in
                resource.firstAction(from: next.start.lowerBound) {
                    programs.contains(ProgramTimeline.program(of: $0.instance))
                        && ($0.instance != holder
                            || again?.start.lowerBound ?? .max <= $0.time.lowerBound)
                }
            }
            return actions.min { $0.time.lowerBound < $1.time.lowerBound }
        }
        let ends = last == nil ? [] : [next, last].compactMap(\.self)
        let seenEnd = max(start, ends.map(\.time.lowerBound).max() ?? end)
        let latestEnd = max(seenEnd, ends.map(\.start.upperBound).max() ?? end)
        let certainEnd = min(latestEnd, ends.map(\.start.lowerBound).max() ?? end)
        var doubts: [UnknownTime] = []
        if let elected {
            // A later fault may be what kept the elected instance from acting.
            let wait = min(elected.start.lowerBound, latestEnd)..<latestEnd
            let others = faults.filter { $0.id != fault.id && wait.contains($0.requestedStart) }
            let disturbed = others.map(\.requestedStart).min() ?? latestEnd
            doubts =
                [disturbed..<latestEnd].unknown(because: .otherStep)
                + acting[0].unknown(during: wait)
        }
        self.fault = fault
        self.resource = resource
        self.holder = holder
        self.successor = last == nil ? nil : successor
        self.elected = elected
        self.time = start..<seenEnd
        self.latestEnd = latestEnd
        self.idle = instances.idle(programs, during: start..<latestEnd)
        self.unknown =
            [start..<max(start, certainStart), certainEnd..<latestEnd].unknown(because: .resolution)
            + evidence.unknown(during: start..<latestEnd) + doubts
    }

    /// Whether it is open, and some instance could have ended it when the lab last looked.
    package var isDue: Bool {
        self.successor == nil && self.idle.last?.upperBound != self.time.upperBound
    }

    /// The time in which some instance could have taken over, in nanoseconds.
    package var waited: Int64 { self.idle.gaps(in: self.time).length }

    /// Its length in nanoseconds, without the time in which the store had no quorum.
    func bounds(in circumstances: Circumstances, besides steps: [Range<Int64>]) -> Bounds {
        let whole = self.time.lowerBound..<self.latestEnd
        let bounds = circumstances.timeline(
            of: whole,
            unknown: self.unknown + steps.parts(of: whole).unknown(because: .otherStep),
            excluding: self.idle
        ).bounds
        return self.successor == nil ? bounds.opened(because: .noSuccessor) : bounds
    }
}

extension UnknownReason {
    static let noSuccessor = Self("no instance had taken over by the end of the run")
}
