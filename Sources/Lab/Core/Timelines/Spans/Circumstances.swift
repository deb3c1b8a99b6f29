import Faults
import Histories
import LabEvents

/// What all timelines of a run share: the excluded time, and the time that may be the lab's own doing.
package struct Circumstances: Sendable {
    /// The time after a long delay in which members may still give up on each other.
    private static let aftermath: Int64 = 1_000_000_000

    let majority: MajorityTime
    /// The times in which the lab may have disturbed the system, in order of their starts.
    let interference: [UnknownTime]
    /// The same times, merged.
    package let disturbed: [Range<Int64>]
    /// The end of the load, if the lab then healed a fault.
    let finalHeal: Int64?
    private let unknownQuorum: [UnknownTime]
    private let run: Range<Int64>

    init(
        of history: History,
        _ timeline: ClusterTimeline,
        faults: [FaultRecord],
        majority: MajorityTime,
        lateness: LabLateness,
        adding others: [UnknownTime],
        until end: Int64
    ) {
        let run = History.times.lowerBound..<end + 1
        // The faults of a cluster that the lab only observes are unknown.
        let isObserved = history.isOfExistingCluster && faults.isEmpty
        self.run = run
        self.majority = majority
        self.unknownQuorum = (isObserved ? [run] : majority.unknown).unknown(because: .quorum)
        let interference =
            Self.delays(lateness, history)
            + history.startDelays(until: end).unknown(because: .fileRead)
            + Self.failures(of: history, timeline, faults: faults, during: run)
            + (isObserved ? [] : Self.lostHosts(timeline, since: run.lowerBound)) + others
        self.interference = interference.sorted { $0.time.lowerBound < $1.time.lowerBound }
        self.disturbed = self.interference.map(\.time).merged
        self.finalHeal = timeline.start(of: .recovery).flatMap { time in
            let isHealing = faults.contains {
                !$0.isOperation && $0.start <= time && time <= ($0.requestedEnd ?? .max)
            }
            return isHealing ? time : nil
        }
    }

    /// The timeline of the whole run with these times without service, which must be ascending.
    ///
    /// `excluded` is for a service that does not need the quorum of the first.
    func timeline(
        notServed: [Range<Int64>],
        unknown: [UnknownTime],
        needsQuorum: Bool = true,
        excluded: [Range<Int64>] = []
    ) -> AvailabilityTimeline {
        AvailabilityTimeline(
            self.run.lowerBound..<max(self.run.upperBound, notServed.last?.upperBound ?? .min),
            notServed: notServed,
            excluded: needsQuorum ? self.majority.gaps : excluded,
            unknown: unknown + self.interference + (needsQuorum ? self.unknownQuorum : [])
        )
    }

    /// The timeline of one period that was not served.
    package func timeline(
        of time: Range<Int64>,
        unknown: [UnknownTime] = [],
        needsQuorum: Bool = true,
        excluding others: [Range<Int64>] = []
    ) -> AvailabilityTimeline {
        let gaps = needsQuorum ? self.majority.gaps : []
        let shared = self.interference(during: time) + (needsQuorum ? self.unknownQuorum : [])
        return AvailabilityTimeline(
            time,
            notServed: [time],
            excluded: others.isEmpty ? gaps : (gaps.parts(of: time) + others).merged,
            unknown: unknown + shared.filter { $0.time.overlaps(time) }
        )
    }

    /// The times of the calls that the lab may have failed, ascending.
    ///
    /// They include the outages that it may have caused, and the requests that were open when it did.
    func excusedCalls(beside writes: Acknowledgements, timeout: Int64) -> [Range<Int64>] {
        let lasting = self.interference.filter(\.lastsUntilServed).map { item in
            let outageEnd = writes.outages.overlapping(item.time).last?.time.upperBound ?? .min
            return (item.time.lowerBound - timeout)..<max(item.time.upperBound, outageEnd)
        }
        return (self.disturbed + lasting).merged
    }

    /// The clauses of the lab's interference with some periods.
    package func reasons(during times: [Range<Int64>]) -> [String] {
        let times = times.merged
        var clauses: [String] = []
        for item in self.interference where !times.parts(of: item.time).isEmpty {
            if !clauses.contains(item.reason.clause) { clauses.append(item.reason.clause) }
        }
        return clauses
    }

    /// The search is short, because a long run has thousands of delays and of steps.
    private func interference(during time: Range<Int64>) -> [UnknownTime] {
        let first = self.disturbed.countInFront { $0.upperBound <= time.lowerBound }
        guard let start = self.disturbed[first...].first?.lowerBound else { return [] }
        let candidates = self.interference[
            self.interference.countInFront { $0.time.lowerBound < start }...
        ]
        return Array(candidates.prefix { $0.time.lowerBound < time.upperBound })
    }

    private static func delays(_ lateness: LabLateness, _ history: History) -> [UnknownTime] {
        let long = history.events(of: LabDelay.self).map(\.event).filter(\.isLong).map { delay in
            var unknown = UnknownTime(delay.start..<delay.time + Self.aftermath, .lateLab)
            unknown.lastsUntilServed = true
            return unknown
        }
        return long + lateness.times.unknown(because: .lateLab)
            + lateness.overloads.unknown(because: .busyMachine)
    }

    private static func failures(
        of history: History,
        _ timeline: ClusterTimeline,
        faults: [FaultRecord],
        during run: Range<Int64>
    ) -> [UnknownTime] {
        let doubts = history.events(of: Undecided.self).map(\.event.reason)
        var unknown = faults.filter { $0.earlyEnd != nil }.map { fault in
            var unknown = UnknownTime(fault.window(until: run.upperBound), .earlyEnd)
            unknown.lastsUntilServed = true
            return unknown
        }
        // A wait that has begun can be late by the whole jump, long after the heal.
        for fault in faults where !fault.gapsOfJump.isEmpty {
            let start = min(fault.requestedStart, run.upperBound)
            unknown.append(UnknownTime(start..<run.upperBound, .partialJump))
        }
        if doubts.contains(.labFailure) { unknown.append(UnknownTime(run, .labFailure)) }
        // An interrupted lab records its delays together with this doubt.
        if timeline.isUnfinished, !doubts.contains(.incompleteHistory) {
            unknown.append(UnknownTime(run, .unrecordedDelays))
        }
        return unknown
    }

    /// The loss of a host is noticed late, so all time before it is in doubt.
    private static func lostHosts(_ timeline: ClusterTimeline, since start: Int64) -> [UnknownTime]
    {
        timeline.members.flatMap(\.spans).filter { $0.state == .unreachable }.map { span in
            var unknown = UnknownTime(start..<span.time.upperBound + 1, .lostHost)
            unknown.lastsUntilServed = true
            return unknown
        }
    }
}
