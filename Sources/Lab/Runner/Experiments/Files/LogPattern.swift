import Foundation

/// A regular expression for the lines of a log, with a limit on its cost.
///
/// The engine is ICU's, whose syntax is close to Java's and so to that of Jepsen's tests. It
/// backtracks, but can be stopped.
package struct LogPattern: Sendable {
    package enum Outcome: Sendable, Equatable {
        /// The line, and the place of the match among its UTF-16 units.
        case found(line: String, range: Range<Int>)
        case absent
        /// The pattern needs too much time, or too much memory for backtracking.
        case tooCostly
    }

    /// The most CPU time that a pattern can save up, and so spend on one line, in nanoseconds.
    private static let allowanceMax: Int64 = 2_000_000_000
    /// Each byte that is searched earns this much.
    ///
    /// An ordinary pattern needs a twentieth of it.
    private static let nanosecondsPerByte: Int64 = 1_000
    /// ICU reports its progress at nearly every character, and reading the clock is a system call.
    private static let reportsPerClockReading = 256

    private let expression: NSRegularExpression
    private var allowance = Self.allowanceMax

    /// Nil if the text is no regular expression.
    package init?(_ text: String) {
        // Without the option, a dot would not match a carriage return within a line.
        let expression = try? NSRegularExpression(pattern: text, options: .dotMatchesLineSeparators)
        guard let expression else { return nil }
        self.expression = expression
    }

    /// Finds the first line that has a match.
    package mutating func search(_ lines: [String]) -> Outcome {
        guard self.allowance >= 0 else { return .tooCostly }
        var allowance = self.allowance
        var charged = Self.threadTime()
        var reports = 0
        var outcome = Outcome.absent
        for line in lines where outcome == .absent {
            let earned = Int64(line.utf8.count + 1) * Self.nanosecondsPerByte
            allowance = min(allowance + earned, Self.allowanceMax)
            self.expression.enumerateMatches(
                in: line,
                options: [.reportProgress, .reportCompletion],
                range: NSRange(location: 0, length: line.utf16.count)
            ) { match, flags, stop in
                reports += 1
                if reports.isMultiple(of: Self.reportsPerClockReading) {
                    let now = Self.threadTime()
                    allowance -= now - charged
                    charged = now
                }
                if let range = match?.range {
                    outcome = .found(line: line, range: range.lowerBound..<range.upperBound)
                } else if outcome == .absent, allowance < 0 || flags.contains(.internalError) {
                    outcome = .tooCostly
                }
                if outcome != .absent { stop.pointee = true }
            }
        }
        self.allowance = allowance
        return outcome
    }

    /// Unlike the wall clock, this does not count the time in which a busy machine runs others.
    private static func threadTime() -> Int64 {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}
