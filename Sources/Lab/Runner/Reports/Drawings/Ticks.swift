import Histories
import Foundation
import TerminalText

/// Round steps for an axis of time.
enum Ticks {
    /// The step, in nanoseconds, that gives at most about `count` ticks over a span: 1, 2 or 5 times a
    /// power of ten.
    static func step(over span: Double, count: Double) -> Double {
        let raw = max(1, span / count)
        let power = pow(10, log10(raw).rounded(.down))
        return [1, 2, 5, 10].map { $0 * power }.first { $0 >= raw } ?? 10 * power
    }

    /// The ticks within a span of the run's clock, at round times since the start of the load.
    static func all(
        in span: Range<Int64>,
        count: Double,
        clock: LoadClock
    ) -> [(time: Int64, text: String)] {
        let step = Self.step(over: Double(span.upperBound - span.lowerBound), count: count)
        let places = max(0, min(6, 9 - Int((log10(step) + 1e-9).rounded(.down))))
        let length = Int64(step)
        var first = (span.lowerBound - clock.origin) / length * length
        if first < span.lowerBound - clock.origin { first += length }
        return stride(from: first, through: span.upperBound - clock.origin, by: Int(length)).map {
            (clock.origin + $0, "\(Figures.fixed(Double($0) / 1e9, places)) s")
        }
    }
}
