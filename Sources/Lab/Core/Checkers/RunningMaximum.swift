import Histories

/// The highest value that operations had returned before any given time.
struct RunningMaximum: Sendable {
    struct Entry: Sendable {
        var time: Int64
        var value: Int64
        var operation: OperationID
    }

    /// The entries that raised the maximum, in order of time.
    private var records: [Entry] = []

    init(_ entries: [Entry]) {
        for entry in entries.sorted(by: { $0.time < $1.time })
        where entry.value > self.records.last?.value ?? .min {
            self.records.append(entry)
        }
    }

    /// The entry with the highest value among those strictly before `time`.
    func highest(before time: Int64) -> Entry? {
        var (low, high) = (0, self.records.count)
        while low < high {
            let middle = (low + high) / 2
            if self.records[middle].time < time { low = middle + 1 } else { high = middle }
        }
        return low > 0 ? self.records[low - 1] : nil
    }
}
