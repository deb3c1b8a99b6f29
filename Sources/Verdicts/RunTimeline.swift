import Checkers
package import Histories

/// A stretch of time in which one member led, or nobody did.
package struct LeaderSpan: Sendable, Hashable {
    /// When, in nanoseconds since the run's start.
    package var time: Range<Int64>
    /// Who led; "" when nobody was seen to lead.
    package var member: String
    /// The term; 0 when unknown.
    package var term: Int64
}

package struct MemberSpan: Sendable, Hashable {
    package enum State: String, Sendable {
        /// Started, not yet serving.
        case starting
        case running
        case paused
        case down
    }

    /// When, in nanoseconds since the run's start.
    package var time: Range<Int64>
    package var state: State
}

package struct RunTimeline: Sendable {
    /// Who led when, without gaps from the first observation on.
    package var leaders: [LeaderSpan] = []
    /// What each member's process did, in the order of `History.members`.
    package var members: [(name: String, spans: [MemberSpan])] = []
    package var phases: [(name: String, time: Int64)] = []
    /// Who had a vote from when on, ascending; the first also before.
    package var voters: [(time: Int64, members: [String])] = []

    /// Reads the `leader`, `member`, `phase` and `voters` events of a history that ends at `end`.
    package init(of history: History, until end: Int64) {
        var leader: LeaderSpan?
        for event in history.events where event.time <= end {
            switch event.name {
            case "leader": self.note(event, replacing: &leader)
            case "phase": self.phases.append((event["name"] ?? "", event.time))
            case "voters":
                let names = (event["members"] ?? "").split(separator: ",").map(String.init)
                self.voters.append((max(event.time, self.voters.last?.time ?? .min), names))
            default: continue
            }
        }
        if let leader, leader.time.lowerBound < end {
            self.leaders.append(
                LeaderSpan(
                    time: leader.time.lowerBound..<end,
                    member: leader.member,
                    term: leader.term
                )
            )
        }
        for name in Self.memberNames(history) {
            self.members.append((name, Self.spans(of: name, in: history, until: end)))
        }
        // Where nothing else is said, everybody has a vote for the whole run.
        if self.voters.isEmpty { self.voters = [(0, self.members.map(\.name))] }
    }

    func voters(at time: Int64) -> [String] {
        (self.voters.last { $0.time <= time } ?? self.voters.first)?.members ?? []
    }

    /// Who led at a moment; nil when nobody is known to have.
    package func leader(at time: Int64) -> LeaderSpan? {
        let last = self.leaders(before: time + 1).last
        return last.flatMap { !$0.member.isEmpty && time < $0.time.upperBound ? $0 : nil }
    }

    /// Who was last seen leading, up to and including a moment.
    package func lastLeader(upTo time: Int64) -> LeaderSpan? {
        self.leaders(before: time + 1).last { !$0.member.isEmpty }
    }

    /// The spans that began before a moment.
    func leaders(before time: Int64) -> ArraySlice<LeaderSpan> {
        self.leaders[..<self.leaders.countInFront { $0.time.lowerBound < time }]
    }

    /// The spans that began at a moment or later.
    func leaders(from time: Int64) -> ArraySlice<LeaderSpan> {
        self.leaders[self.leaders.countInFront { $0.time.lowerBound < time }...]
    }

    private mutating func note(_ event: LabEvent, replacing open: inout LeaderSpan?) {
        let member = event["member"] ?? ""
        let term = event["term"].flatMap { Int64($0) } ?? 0
        // Spans ascend, whatever a history says.
        let time = max(event.time, open?.time.lowerBound ?? event.time)
        if let span = open {
            if span.member == member, span.term == term { return }
            if span.time.lowerBound < time {
                self.leaders.append(
                    LeaderSpan(
                        time: span.time.lowerBound..<time,
                        member: span.member,
                        term: span.term
                    )
                )
            }
        }
        open = LeaderSpan(time: time..<time, member: member, term: term)
    }

    private static func memberNames(_ history: History) -> [String] {
        var names = history.members.filter { !$0.isEmpty }
        for event in history.events where event.name == "member" {
            guard let name = event["member"], !name.isEmpty, !names.contains(name) else { continue }
            names.append(name)
        }
        return names.sorted()
    }

    private static func spans(
        of name: String,
        in history: History,
        until end: Int64
    ) -> [MemberSpan] {
        var spans: [MemberSpan] = []
        // A history may begin with the cluster already up: then nothing says so.
        var state = MemberSpan.State.running
        var start: Int64 = 0
        var isFirst = true
        for event in history.events where event.name == "member" && event["member"] == name {
            guard let next = Self.state(event["state"] ?? ""), event.time <= end else { continue }
            if isFirst, next == .starting { state = .down }
            isFirst = false
            guard next != state else { continue }
            if start < event.time {
                spans.append(MemberSpan(time: start..<event.time, state: state))
            }
            state = next
            start = event.time
        }
        if start < end { spans.append(MemberSpan(time: start..<end, state: state)) }
        return spans
    }

    private static func state(_ word: String) -> MemberSpan.State? {
        switch word {
        case "started": .starting
        case "ready", "running": .running
        case "paused": .paused
        case "exited", "killed": .down
        default: nil
        }
    }
}
