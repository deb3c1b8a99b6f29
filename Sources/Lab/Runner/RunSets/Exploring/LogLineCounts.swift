/// How often each kind of log line appears near faults, and at other times of the load.
package struct LogLineCounts: Sendable {
    private static let kindsMax = 2_000
    /// The step in which the time near faults is measured, in nanoseconds.
    private static let tick: Int64 = 100_000_000

    private var lines: [String: (nearFaults: Int, other: Int)] = [:]
    private var ticks = (nearFaults: 0, other: 0)

    package init() {}

    /// Adds the lines of one load; times are in nanoseconds.
    package mutating func count(
        _ logs: [(time: Int64, text: String)],
        during load: Range<Int64>,
        nearFaults windows: [ClosedRange<Int64>]
    ) {
        func add(_ time: Int64, to counts: inout (nearFaults: Int, other: Int)) {
            if windows.contains(where: { $0.contains(time) }) {
                counts.nearFaults += 1
            } else {
                counts.other += 1
            }
        }
        for time in stride(from: load.lowerBound, to: load.upperBound, by: Int(Self.tick)) {
            add(time, to: &self.ticks)
        }
        for (time, line) in logs where load.contains(time) {
            guard let text = Self.fixedText(of: line),
                self.lines.count < Self.kindsMax || self.lines[text] != nil
            else { continue }
            add(time, to: &self.lines[text, default: (0, 0)])
        }
    }

    /// The texts that recur, at least five times as often near faults as at other times; sorted.
    package var textsNearFaults: [String] {
        self.lines.filter { _, count in
            count.nearFaults >= 3
                && count.nearFaults * self.ticks.other > 5 * count.other * self.ticks.nearFaults
        }.keys.sorted()
    }

    /// A part of a line that other lines of its kind have too, since it has no numbers or quoted values.
    ///
    /// It is the first with three words, which follows the time and the level, or else the longest.
    package static func fixedText(of line: String) -> String? {
        let parts = line.prefix(400).split { !$0.isLetter && !" -_".contains($0) }.map { part in
            part.prefix(60).drop { !$0.isLetter }.reversed().drop { !$0.isLetter }.reversed()
        }.map { String($0) }
        let text =
            parts.first { $0.split(separator: " ").count >= 3 } ?? parts.max { $0.count < $1.count }
        return text.flatMap { $0.count >= 8 ? $0 : nil }
    }
}
