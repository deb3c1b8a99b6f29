extension Array {
    /// How many elements stand in front of the first that does not belong there, by binary search:
    /// whatever belongs in front has to stand there.
    package func countInFront(where belongs: (Element) -> Bool) -> Int {
        var low = 0
        var high = self.count
        while low < high {
            let middle = (low + high) / 2
            if belongs(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension [Int64] {
    /// The nearest-rank percentile of a sorted array that is not empty.
    package func percentile(_ percent: Int) -> Int64 { self[(self.count * percent + 99) / 100 - 1] }
}
