import Checkers
import Histories
import Timelines

/// The messages between members around the moment that matters most, as a simulated run recorded them.
struct MessageScene {
    /// One message.
    struct Passage {
        var from: Int
        var to: Int
        var sent: Int64
        /// When it arrived, or was lost.
        var ended: Int64
        /// What it says: `append`, `vote request`.
        var kind: String
        var isLost: Bool
        /// Everything else that was recorded of it.
        var detail: String
    }

    /// Why these and no others.
    let reason: String
    /// The members' names, one lane each.
    let members: [String]
    /// The messages, in the order of their ends.
    let passages: [Passage]
    let time: Range<Int64>

    /// The most messages shown: more are a grey cloud.
    private static let limit = 160
    /// How few are shown over any time.
    private static let fewest = 12

    /// Raft's names for the message kinds that a history records under other names.
    private static let raftNames = [
        "append answer": "append response", "vote": "vote response", "poll": "pre-vote request",
        "poll answer": "pre-vote response", "heartbeat answer": "heartbeat response",
        "transfer request": "leader transfer", "order to stand for election": "TimeoutNow",
        "read request": "ReadIndex request", "read answer": "ReadIndex response",
    ]

    /// The scene of a run; nil when it recorded no messages.
    init?(_ report: RunReport) {
        let events = report.history.events.filter { $0.name == "message" }
        guard !events.isEmpty else { return nil }
        let (moment, reason, share) = Self.moment(report)
        // Events come in the order of time.
        let next = events.firstIndex { $0.time > moment } ?? events.count
        let first = max(0, next - Int(Double(Self.limit) * share))
        let members = report.timeline.members.map(\.name)
        let passages = events[first..<min(events.count, first + Self.limit)]
            .compactMap { Self.passage($0, members) }
        self.reason = reason
        self.members = members
        self.passages = Self.close(passages, to: moment, share)
        let start = self.passages.first?.ended ?? 0
        self.time = start..<max(start + 1_000, (self.passages.last?.ended ?? 0) + 1)
    }

    /// Those that are so close to a moment that it shows how long they were under way; a dozen if those are
    /// fewer.
    private static func close(
        _ passages: [Passage],
        to moment: Int64,
        _ share: Double
    ) -> [Passage] {
        guard passages.count > Self.fewest else { return passages }
        let lengths = passages.map { $0.ended - $0.sent }.sorted()
        let length = min(20_000_000, max(300_000, lengths[lengths.count / 2]))
        let span = Double(100 * length)
        let start = moment - Int64(span * share)
        let found = passages.filter { (start...(start + Int64(span))).contains($0.ended) }
        guard found.count < Self.fewest else { return found }
        let next = passages.firstIndex { $0.ended > moment } ?? passages.count
        let first = max(0, min(next - Self.fewest / 2, passages.count - Self.fewest))
        return Array(passages[first..<(first + Self.fewest)])
    }

    /// When it happened, why that is worth a look, and how much of the picture lies before it.
    private static func moment(_ report: RunReport) -> (Int64, String, share: Double) {
        if let finding = report.outcome.violations.first {
            let operations = report.history.operations
            let last = finding.witness.filter { operations.indices.contains($0) }
                .map { WitnessScene.shownSpan(operations[$0]).upperBound }.max()
            return (last ?? report.duration, "before the first violation", 1)
        }
        let gap = report.timeline.leaders.dropLast().filter { $0.member.isEmpty }.max {
            $0.time.upperBound - $0.time.lowerBound < $1.time.upperBound - $1.time.lowerBound
        }
        if let gap {
            return (
                gap.time.upperBound, "around the end of the longest period without a leader", 0.7
            )
        }
        if let last = report.timeline.leaders.dropFirst().last {
            return (last.time.lowerBound, "around the last leader change", 0.7)
        }
        return (report.duration, "at the end of the run", 1)
    }

    private static func passage(_ event: LabEvent, _ members: [String]) -> Passage? {
        guard let from = event["from"].flatMap({ members.firstIndex(of: $0) }),
            let to = event["to"].flatMap({ members.firstIndex(of: $0) }),
            let sent = event["sent"].flatMap({ Int64($0) }), History.times.contains(sent)
        else { return nil }
        let told = ["term", "index", "entries", "answer"].compactMap { name in
            event[name].map { "\(name == "answer" ? "response" : name) \($0)" }
        }
        return Passage(
            from: from,
            to: to,
            sent: sent,
            ended: event.time,
            kind: event["kind"].map { Self.raftNames[$0] ?? $0 } ?? "",
            isLost: event["lost"] != nil,
            detail: told.joined(separator: ", ")
        )
    }
}
