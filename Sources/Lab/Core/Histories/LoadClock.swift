/// Writes times as seconds since the start of the load, as an experiment's `at:` counts them.
///
/// Every sentence uses it. The numbers in the history and in `verdict.json` count from the start of the run.
package struct LoadClock: Sendable {
    /// The start of the load on the run's clock, as a whole millisecond.
    package let origin: Int64

    package init(loadStart: Int64) { self.origin = max(0, loadStart) / 1_000_000 * 1_000_000 }

    /// A time to the millisecond: `4.213 s`.
    package func moment(_ time: Int64) -> String { "\(self.seconds(time)) s" }

    /// A time truncated to the microsecond: `4.213087 s`.
    package func preciseMoment(_ time: Int64) -> String {
        "\(Self.decimal(time / 1_000 - self.origin / 1_000, places: 6)) s"
    }

    /// An interval: `12.000–14.500 s`, or `from 12.000 s` if it did not end.
    package func window(_ start: Int64?, _ end: Int64?) -> String {
        guard let start else { return "never" }
        guard let end else { return "from \(self.moment(start))" }
        return "\(self.seconds(start))–\(self.moment(end))"
    }

    private func seconds(_ time: Int64) -> String {
        let milliseconds = (Double(time) - Double(self.origin)) / 1e6
        return Self.decimal(Int64(milliseconds.rounded()), places: 3)
    }

    private static func decimal(_ number: Int64, places: Int) -> String {
        let digits = String(number.magnitude)
        let padded = String(repeating: "0", count: max(0, places + 1 - digits.count)) + digits
        return "\(number < 0 ? "-" : "")\(padded.dropLast(places)).\(padded.suffix(places))"
    }
}

extension History {
    /// Without a load phase, it counts from the start of the run.
    package var clock: LoadClock {
        let load = self.events.first { $0.name == "phase" && $0["name"] == "load" }
        return LoadClock(loadStart: load?.time ?? 0)
    }
}
