/// When a member compares its keyspace with the others'.
package struct CorruptionChecks: Sendable {
    /// Whether it does before it serves clients.
    let isAtStart: Bool
    /// Nanoseconds between a leader's checks; nil for none.
    let interval: Int64?
    /// Nanoseconds between its polls for a compaction that has not been checked; nil for none.
    let compactionInterval: Int64?

    init(_ values: FlagValues) {
        self.isAtStart = values.hasFeature("InitialCorruptCheck")
        self.interval = values.interval("corrupt-check-time")
        let checksCompactions = values.hasFeature("CompactHashCheck")
        self.compactionInterval =
            checksCompactions ? values.interval("compact-hash-check-time") ?? 60_000_000_000 : nil
    }
}

extension FlagValues {
    /// The nanoseconds between two runs of a periodic task; nil if it is turned off.
    ///
    /// Less than 100 ms would keep the loop from its sockets; a century can be added to any clock.
    func interval(_ name: String) -> Int64? {
        let written = self.nanoseconds(name)
        return written > 0 ? min(max(written, 100_000_000), 100 * 365 * 86_400_000_000_000) : nil
    }
}
