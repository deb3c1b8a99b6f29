package import Faults
import Histories
import LabEvents

/// When the lab itself held somebody up.
package struct LabLateness: Sendable {
    /// A time in which somebody always waited for the lab, and the longest of these delays.
    private struct Stretch {
        var time: Range<Int64>
        var longest: LabDelay
    }

    /// Apart from each other, ascending.
    private var stretches: [Stretch] = []

    /// Reads the `delay` events of a history.
    init(in history: History) {
        let delays = history.events(of: LabDelay.self).map(\.event).filter { $0.length > 0 }
        for delay in delays.sorted(by: { $0.start < $1.start }) {
            let end = self.stretches.count - 1
            guard end >= 0, delay.start <= self.stretches[end].time.upperBound else {
                self.stretches.append(Stretch(time: delay.start..<delay.time, longest: delay))
                continue
            }
            let time = self.stretches[end].time
            self.stretches[end].time = time.lowerBound..<max(time.upperBound, delay.time)
            if delay.length > self.stretches[end].longest.length {
                self.stretches[end].longest = delay
            }
        }
    }

    /// The times in which the lab delayed a request, a link or a poll, ascending.
    var times: [Range<Int64>] { self.stretches.map(\.time) }

    /// The series of delays of at least 100 ms that are at most a second apart, ascending.
    ///
    /// A machine that stalls the lab so often also slows the members between the delays.
    var overloads: [Range<Int64>] {
        let stalls = self.stretches.filter { $0.longest.length >= History.canaryInterval }
        return zip(stalls, stalls.dropFirst())
            .filter { $1.time.lowerBound - $0.time.upperBound <= 1_000_000_000 }
            .map { $0.time.lowerBound..<$1.time.upperBound }.merged
    }

    /// The longest delay; nil when the lab was never late.
    package var longest: LabDelay? {
        self.stretches.map(\.longest).max { $0.length < $1.length }
    }

    /// Whether a period of more than two seconds has a delay in most of its seconds.
    package func isOverloaded(during time: Range<Int64>) -> Bool {
        let second: Int64 = 1_000_000_000
        let first = self.stretches.countInFront { $0.time.upperBound <= time.lowerBound }
        let delays = self.stretches[first...].prefix { $0.time.lowerBound < time.upperBound }
        // A delay counts for the second in which it ends, and one more for each second that it lasts.
        let lateSeconds = delays.map { delay -> Range<Int64> in
            let part = delay.time.clamped(to: time)
            let last = part.upperBound / second
            return last - Int64(part.count) / second..<last + 1
        }
        return time.count > 2 * second && lateSeconds.merged.length * second > time.count / 2
    }

    /// The part of a period in which the lab was late, in nanoseconds.
    package func length(during time: Range<Int64>) -> Int64 {
        let first = self.stretches.countInFront { $0.time.upperBound <= time.lowerBound }
        return self.stretches[first...].prefix { $0.time.lowerBound < time.upperBound }
            .map { $0.time.clamped(to: time) }.length
    }
}
