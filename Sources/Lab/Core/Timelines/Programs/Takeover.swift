package import Faults
import Histories

/// The time from a fault on the holder of a resource until there is a working holder again.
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
    private let unknown: [UnknownTime]
    private let latestEnd: Int64

    /// Nil unless the fault has cost the resource its holder.
    init?(
        after fault: FaultRecord,
        of resource: String?,
        by evidence: some HolderEvidence,
        among instances: InstanceTimes,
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
        let seenEnd = max(start, next?.time.lowerBound ?? end)
        let latestEnd = max(seenEnd, next?.start.upperBound ?? end)
        let certainEnd = min(latestEnd, next?.start.lowerBound ?? end)
        let programs = Set([holder, successor].compactMap(\.self).map(ProgramCourse.program))
        self.fault = fault
        self.resource = resource
        self.holder = holder
        self.successor = successor
        self.time = start..<seenEnd
        self.latestEnd = latestEnd
        self.idle = instances.idle(programs, during: start..<latestEnd)
        self.unknown =
            [start..<max(start, certainStart), certainEnd..<latestEnd].unknown(because: .resolution)
            + evidence.unknown(during: start..<latestEnd)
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
