/// A time in which no majority of the members runs and hears each other: nobody can lead then, whatever
/// the store does.
public struct MajorityGap: Hashable, Sendable {
    public var start: Int64
    /// When it ends; nil when no fault's end ends it.
    public var end: Int64?
    /// How many members are awake when it begins.
    public var running: Int

    /// The gaps that a schedule's faults will leave, in order.
    static func all(under faults: [FaultRecord], voters: (Int64) -> [String]) -> [MajorityGap] {
        var gaps: [MajorityGap] = []
        let changes = Reachability.changes(under: faults.map(\.fromFirstLoss), members: voters)
        for (time, cluster) in changes {
            let isOpen = gaps.last.map { $0.end == nil } ?? false
            switch (cluster.possibleLeaders.isEmpty, isOpen) {
            case (true, false):
                gaps.append(MajorityGap(start: time, running: cluster.awake.count))
            case (false, true): gaps[gaps.count - 1].end = time
            default: break
            }
        }
        return gaps
    }
}

extension FaultRecord {
    /// The same record, starting when its first member stopped serving.
    fileprivate var fromFirstLoss: FaultRecord {
        var record = self
        if self.fault.rules.beginsAtRequest { record.effectiveStart = nil }
        return record
    }
}
