extension Reachability {
    /// The cluster's state from each start or end of a fault on, in order of time.
    ///
    /// - Parameters:
    ///   - faults: The faults of a run.
    ///   - members: The voting members at a time.
    /// - Returns: Each time with the state that lasts until the next.
    public static func changes(
        under faults: [FaultRecord],
        members: (Int64) -> [String]
    ) -> [(time: Int64, cluster: Reachability)] {
        // The next to begin is the last.
        var coming = faults.sorted { $0.start > $1.start }
        var begun: [FaultRecord] = []
        let times = Set(faults.flatMap { [$0.start, $0.end ?? $0.start] })
        return times.sorted().map { time in
            // A run of days has tens of thousands of faults, of which a few are in force at a time.
            while let next = coming.last, next.start <= time {
                begun.append(next)
                coming.removeLast()
            }
            begun.removeAll { fault in fault.end.map { $0 <= time } ?? false }
            return (time, Reachability(members: members(time), under: begun, at: time))
        }
    }
}
