package import Histories

/// Counts errors by their text and outcome.
package enum ErrorTally {
    /// The errors among some operations, most frequent first, then by text.
    package static func count(
        _ operations: some Sequence<Operation>,
        labels: [String]
    ) -> [FaultOutage.ErrorCount] {
        // Indexed by label, `fail` and `info` side by side: no dictionary whose order could show.
        var counts = [Int](repeating: 0, count: labels.count * 2)
        for operation in operations where operation.outcome != .ok {
            counts[Int(operation.error) * 2 + (operation.outcome == .info ? 1 : 0)] += 1
        }
        return counts.enumerated()
            .filter { $0.element > 0 }
            .map { position, count in
                let label = labels[position / 2]
                return FaultOutage.ErrorCount(
                    error: label.isEmpty ? "no response recorded" : label,
                    outcome: position % 2 == 1 ? .info : .fail,
                    count: count
                )
            }
            .sorted { ($1.count, $0.error) < ($0.count, $1.error) }
    }
}
