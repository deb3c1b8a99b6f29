import Histories

/// Arithmetic on periods of time. Except for `merged`, they must be ascending and must not overlap.
extension [Range<Int64>] {
    /// The same times as ascending periods that neither overlap nor touch.
    package var merged: Self {
        var result: Self = []
        for time in self.sorted(by: { $0.lowerBound < $1.lowerBound }) where !time.isEmpty {
            if let last = result.last, last.upperBound >= time.lowerBound {
                result[result.count - 1] =
                    last.lowerBound..<Swift.max(last.upperBound, time.upperBound)
            } else {
                result.append(time)
            }
        }
        return result
    }

    /// The sum of the lengths, in nanoseconds.
    package var length: Int64 { self.reduce(0) { $0 + $1.upperBound - $1.lowerBound } }

    package func contains(time: Int64) -> Bool {
        self[self.countInFront { $0.upperBound <= time }...].first?.contains(time) ?? false
    }

    /// The parts of a period that these cover.
    package func parts(of time: Range<Int64>) -> Self {
        self[self.countInFront { $0.upperBound <= time.lowerBound }...]
            .prefix { $0.lowerBound < time.upperBound }.map { $0.clamped(to: time) }
    }

    /// The parts of a period that these do not cover.
    package func gaps(in time: Range<Int64>) -> Self {
        let parts = self.parts(of: time)
        let starts = [time.lowerBound] + parts.map(\.upperBound)
        let ends = parts.map(\.lowerBound) + [time.upperBound]
        return zip(starts, ends).filter { $0 < $1 }.map { $0..<$1 }
    }
}
