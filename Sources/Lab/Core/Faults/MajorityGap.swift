/// A time in which no majority of the members runs and hears each other: nobody can lead then, whatever
/// the store does.
public struct MajorityGap: Hashable, Sendable {
    public var start: Int64
    /// When it ends; nil when no fault's end ends it.
    public var end: Int64?
    /// How many members are awake when it begins.
    public var running: Int

    /// The gaps that faults leave, in order.
    ///
    /// They follow from the faults alone. A member that ended by itself makes none: that is the store's
    /// own doing.
    public static func all(members: [String], under faults: [FaultRecord]) -> [MajorityGap] {
        var gaps: [MajorityGap] = []
        let changes = Reachability.changes(under: faults.map(\.fromFirstLoss)) { _ in members }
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
    /// An orderly stop is in force when the last of its members has ended, which may take seconds; they
    /// cease to serve when they are asked to.
    fileprivate var fromFirstLoss: FaultRecord {
        switch self.fault.meaning {
        case .processes(.stop, _), .processes(.restart, _):
            var record = self
            record.effectiveStart = nil
            return record
        case .processes, .links: return self
        }
    }
}
