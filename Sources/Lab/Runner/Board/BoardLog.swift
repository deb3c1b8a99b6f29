import ClusterCommands
import Basics
import Platform

/// The newest lines of the members' logs and of the supervisor's events, numbered as they arrive.
struct BoardLog {
    private static let linesMax = 4_000
    private static let lineLengthMax = 2_000

    private var lines: [JSONText] = []
    /// The number of lines so far, including those that were dropped.
    private(set) var count = 0

    /// `member` is empty for the supervisor.
    mutating func append(_ text: String, of member: String) {
        let isLong = text.utf8.count > Self.lineLengthMax
        self.lines.append(
            .object([
                ("member", .string(member)),
                ("text", .string(isLong ? "\(text.prefix(Self.lineLengthMax))…" : text)),
                ("isElection", .boolean(member.isEmpty || ElectionLog.concernsElection(text))),
                ("arrived", .integer(Int64(MonotonicClock.wallSeconds() * 1_000))),
            ])
        )
        self.count += 1
        if self.lines.count > Self.linesMax { self.lines.removeFirst(Self.linesMax / 4) }
    }

    /// The lines that have arrived since `count` had this value.
    func lines(after count: Int) -> [JSONText] { self.lines.suffix(self.count - count) }
}
