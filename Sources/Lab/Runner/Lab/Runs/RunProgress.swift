import Verdicts

package struct RunProgress: Sendable, Equatable {
    /// Nanoseconds since the load began.
    package var elapsed: Int64
    /// How long the load lasts, in nanoseconds.
    package var duration: Int64
    /// Operations ended in the last second.
    package var operationsPerSecond: Double
    package var counts: RunRecorder.Counts
    package var board: RunBoard.Snapshot

    package init(
        elapsed: Int64,
        duration: Int64,
        operationsPerSecond: Double,
        counts: RunRecorder.Counts,
        board: RunBoard.Snapshot
    ) {
        self.elapsed = elapsed
        self.duration = duration
        self.operationsPerSecond = operationsPerSecond
        self.counts = counts
        self.board = board
    }

    /// The line, cut to a width where one is given.
    ///
    /// What matters most comes first: a violation, then who leads and what is broken.
    package func line(width: Int? = nil) -> String {
        let leader = self.board.leader.isEmpty ? "no leader" : "leader \(self.board.leader)"
        let active = self.board.active.map(\.title).joined(separator: ", ")
        let isViolated = self.board.violation != nil
        let parts =
            [
                "\(Self.seconds(self.elapsed))/\(Self.seconds(self.duration)) \(self.board.phase)"
            ] + (isViolated ? ["VIOLATION FOUND"] : []) + [
                "\(leader) term \(self.board.term)",
                active.isEmpty ? "no fault" : active,
                "\(Int(self.operationsPerSecond.rounded())) op/s",
                "ok \(self.counts.ok) fail \(self.counts.fail) unknown \(self.counts.info)",
            ] + (isViolated ? [] : ["no violation"])
        let line = parts.joined(separator: " | ")
        guard let width, line.count > width else { return line }
        return String(line.prefix(max(1, width - 1))) + "…"
    }

    private static func seconds(_ nanoseconds: Int64) -> String {
        "\(max(0, nanoseconds) / 1_000_000_000)s"
    }
}
