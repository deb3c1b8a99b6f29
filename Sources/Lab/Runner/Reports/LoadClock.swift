package import Verdicts

/// Displays times as seconds since the start of the load, as an experiment's `at:` counts them.
///
/// The history and `verdict.json` count from the start of the run, which includes the setup.
package struct LoadClock: Sendable {
    /// The start of the load on the run's clock; 0 if the history has no `load` phase.
    ///
    /// It is a whole millisecond, so that subtracting it from a printed time needs no rounding.
    package let origin: Int64

    package init(_ course: RunCourse) {
        let start = course.timeline.phases.first { $0.name == "load" }?.time ?? 0
        self.origin = max(0, start) / 1_000_000 * 1_000_000
    }

    /// A time, truncated to the microsecond as in the checkers' sentences: `4.000213 s`.
    func moment(_ time: Int64) -> String { "\(self.seconds(time / 1_000 * 1_000, places: 6)) s" }

    /// An interval: `12.000–14.500 s`, or `from 12.000 s` if it did not end.
    func window(_ start: Int64?, _ end: Int64?) -> String {
        guard let start else { return "never" }
        let from = self.seconds(start, places: 3)
        guard let end else { return "from \(from) s" }
        return "\(from)–\(self.seconds(end, places: 3)) s"
    }

    /// Converts the times in a sentence of a checker or a verdict.
    ///
    /// Those write a time as `4.213 s` or `4.213087 s`, and a duration with at most two decimals.
    /// Text in quotes is a key or a value, and is not changed.
    package func rebased(_ sentence: String) -> String {
        guard self.origin != 0 else { return sentence }
        var words = sentence.split(separator: " ", omittingEmptySubsequences: false)
        var isQuoted = false
        for index in words.indices.dropLast() {
            let word = words[index]
            if !word.count(where: { $0 == "\"" }).isMultiple(of: 2) { isQuoted.toggle() }
            guard !isQuoted, words[index + 1].prefix(while: \.isLetter) == "s",
                let point = word.firstIndex(of: "."), let value = Double(word),
                case let places = word[point...].count - 1, places == 3 || places == 6
            else { continue }
            words[index] = Figures.fixed(value - Double(self.origin) / 1e9, places)[...]
        }
        return words.joined(separator: " ")
    }

    private func seconds(_ time: Int64, places: Int) -> String {
        Figures.fixed(Double(time - self.origin) / 1e9, places)
    }
}
