import Histories
import Verdicts

/// When one class of operation succeeded, and when it did not although clients were waiting.
///
/// The gaps are those from which the outage table is computed, so both give the same figures.
struct AvailabilityLane {
    /// The shortest wait that is drawn without being a fault's outage, in nanoseconds.
    static let waitMin: Int64 = 500_000_000

    /// The periods with acknowledgements, ascending.
    private(set) var served: [Range<Int64>] = []
    /// The gaps between acknowledgements, or their parts, that are outages; ascending.
    private(set) var outages: [Range<Int64>] = []
    /// The whole gaps that include a restore or time without a quorum, ascending.
    private(set) var excused: [Range<Int64>] = []

    /// Leaves out the periods that end before `start`.
    init(of wanted: OperationClass, in course: RunCourse, from start: Int64) {
        let history = course.history
        let operations = history.operations.filter { history.operationClass($0) == wanted }
        // A break narrower than a third of a pixel would be invisible.
        let breakMin = max(Self.waitMin, (course.duration - start) / 3_000)
        for time in operations.filter({ $0.outcome == .ok }).map(\.ret).sorted() {
            let continues = self.served.last.map { time - $0.upperBound < breakMin } ?? false
            let start = continues ? self.served.removeLast().lowerBound : time
            self.served.append(start..<time)
        }
        self.findOutages(of: wanted, operations, course)
        guard start > 0 else { return }
        self.served.removeAll { $0.upperBound <= start }
        self.outages.removeAll { $0.upperBound <= start }
        self.excused.removeAll { $0.upperBound <= start }
    }

    private mutating func findOutages(
        of wanted: OperationClass,
        _ operations: [Operation],
        _ course: RunCourse
    ) {
        let listed = Self.listedStarts(of: wanted, in: course)
        var starts = listed.sorted()[...]
        // During a fault, clients that wait for another class cannot send requests of this one.
        var (own, all) = (Waits(operations[...]), Waits(course.history.operations[...]))
        for gap in course.acknowledgements(of: wanted).gaps {
            let time = gap.time
            starts = starts.drop { $0 < time.lowerBound }
            let isListed = starts.first.map(time.contains) ?? false
            let isAwaited =
                isListed
                ? all.include(time, lead: min(Self.waitMin, gap.length / 2))
                : own.include(time, lead: Self.waitMin)
            guard isAwaited else { continue }
            // A serializable read needs no quorum.
            let pieces = wanted == .serializableRead ? [time] : course.majority.pieces(of: time)
            if pieces != [time] { self.excused.append(time) }
            self.outages += pieces.filter {
                $0.count >= Self.waitMin || listed.contains($0.lowerBound)
            }
        }
    }

    /// The starts of the faults' outages in the outage table.
    private static func listedStarts(of wanted: OperationClass, in course: RunCourse) -> Set<Int64>
    {
        guard wanted != .serializableRead else { return [] }
        let rows = course.outages.filter {
            !$0.areOutagesCutShort && !course.faults[$0.fault].isRestore
        }
        return Set(
            rows.compactMap { (wanted == .write ? $0.writeOutage : $0.readOutage)?.time.lowerBound }
        )
    }
}

/// Tells gaps in which a client was waiting from idle time.
private struct Waits {
    /// How long a request without a response counts as waiting: the lab's request timeout.
    private static let timeout: Int64 = 1_000_000_000

    /// The operations that have not been looked at, in order of their calls.
    private var rest: ArraySlice<Operation>
    private var latestEnd = Int64.min

    init(_ operations: ArraySlice<Operation>) { self.rest = operations }

    /// Whether a request was open in a gap, at least `lead` before its end.
    ///
    /// The gaps must be given in ascending order.
    mutating func include(_ gap: Range<Int64>, lead: Int64) -> Bool {
        guard gap.count >= lead else { return false }
        while let next = self.rest.first, next.call <= gap.upperBound - lead {
            let end = next.ret == .max ? next.call + Self.timeout : next.ret
            self.latestEnd = max(self.latestEnd, end)
            self.rest.removeFirst()
        }
        return self.latestEnd > gap.lowerBound
    }
}
