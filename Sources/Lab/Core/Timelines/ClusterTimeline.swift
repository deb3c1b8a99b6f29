package import Histories
package import LabEvents

package struct MemberSpan: Sendable, Hashable {
    package enum State: String, Sendable {
        /// Started, not yet serving.
        case starting
        case running
        case paused
        case down
        /// A member that the lab does not run has stopped answering.
        case unreachable
        /// No endpoint leads to a member that the lab does not run.
        case unobserved
    }

    /// When, in nanoseconds since the run's start.
    package var time: Range<Int64>
    package var state: State
    /// For a time down: the automatic restart that ended it, or the start limit that prevented one.
    package var note: String?
}

/// The leaders, member states, voters and phases of a run over time.
package struct ClusterTimeline: Sendable {
    /// Who led when, without gaps from the first observation on.
    package var leaders: [LeaderSpan] = []
    /// What each member's process did, in the order of `History.members`.
    ///
    /// A member has no span while it is absent from the roster.
    package var members: [(name: String, spans: [MemberSpan])] = []
    package var phases: [(time: Int64, event: RunPhase)] = []
    /// Who had a vote from when on, ascending; the first also before.
    package var voters: [(time: Int64, members: [String])] = []
    /// For each member, the times at which its process ended, ascending.
    private var deaths: [String: [Int64]] = [:]
    /// For each member, the times from a request to stop until its exit, ascending.
    package private(set) var stops: [String: [Range<Int64>]] = [:]
    /// The times of the restores, ascending.
    ///
    /// Each begins a new epoch, in which terms start again.
    package var restores: [Int64] = []
    /// Whether the store is known to serve with a majority of its voters, and only then.
    package let hasQuorums: Bool
    package let terms: ReportedTerms
    /// Nil if the history records no roster.
    private let roster: [String: [RoleSpan]]?

    /// Reads the events of a history that ends at `end`.
    package init(of history: History, until end: Int64) {
        self.hasQuorums = history.subject.hasMajorityQuorum
        self.terms = ReportedTerms(in: history)
        self.roster = RoleSpan.all(in: history, until: end)
        self.phases = history.events(of: RunPhase.self).filter { $0.time <= end }
        var voters = history.events(of: VotersEvent.self).map { ($0.time, $0.event.members) }
        if voters.isEmpty {
            voters = history.events(of: RosterEvent.self).map { ($0.time, $0.event.voters) }
        }
        for (time, names) in voters where time <= end {
            self.voters.append((max(time, self.voters.last?.time ?? .min), names))
        }
        // A restore with invalid fields still begins an epoch.
        self.restores = history.events.filter {
            $0.name == RestoreEvent.eventName && $0.time <= end
        }.map(\.time).sorted()
        let states = Dictionary(
            grouping: history.events(of: MemberStateEvent.self),
            by: \.event.member
        )
        let names = Set(history.members).union(states.keys).union((self.roster ?? [:]).keys)
            .subtracting(RecordedSetup(of: history).components)
        for name in names.sorted() where !name.isEmpty {
            let spans = Self.spans(of: states[name] ?? [], until: end)
            self.members.append((name, self.whilePresent(name, spans)))
            self.deaths[name] = spans.filter { $0.state == .down }.map(\.time.lowerBound)
            self.stops[name] = Self.stops(in: states[name] ?? [])
        }
        self.leaders = LeaderSpan.all(
            in: history.events(of: LeaderEvent.self),
            deaths: self.deaths,
            restores: self.restores,
            end: end,
            hasServed: history.showsService
        )
        // Where nothing else is said, everybody has a vote for the whole run.
        if self.voters.isEmpty { self.voters = [(0, self.members.map(\.name))] }
    }

    package func start(of phase: RunPhase) -> Int64? {
        self.phases.first { $0.event == phase }?.time
    }

    /// When the final reads began; `Int64.max` if there were none.
    package var loadEnd: Int64 { self.start(of: .final) ?? .max }

    /// Whether a run on the lab's own cluster began its load, and did not reach its final reads.
    var isUnfinished: Bool {
        let phases = self.phases.map(\.event)
        return phases.contains(.setup) && phases.contains(.load) && !phases.contains(.final)
    }

    package func voters(at time: Int64) -> [String] {
        (self.voters[..<self.voters.countInFront { $0.time <= time }].last ?? self.voters.first)?
            .members ?? []
    }

    /// A member's roles and stores over time, without the times in which it is absent.
    ///
    /// Empty if the history records no roster.
    package func roles(of member: String) -> [RoleSpan] { self.roster?[member] ?? [] }

    /// Whether a member is in the roster at a time, as a voter or a learner.
    package func isPresent(_ member: String, at time: Int64) -> Bool {
        guard self.roster != nil else { return self.members.contains { $0.name == member } }
        return self.roles(of: member).contains {
            $0.time.contains(time) || $0.time.upperBound == time
        }
    }

    /// The number of restores before a time.
    func epoch(at time: Int64) -> Int { self.restores.countInFront { $0 < time } }

    func spans(of member: String) -> [MemberSpan] {
        self.members.first { $0.name == member }?.spans ?? []
    }

    /// The times in a period at which a member's process was started.
    package func starts(of member: String, in time: Range<Int64>) -> [Int64] {
        let spans = self.spans(of: member)
        return spans[spans.countInFront { $0.time.lowerBound < time.lowerBound }...]
            .prefix { $0.time.lowerBound <= time.upperBound }
            .filter { $0.state == .starting }
            .map(\.time.lowerBound)
    }

    /// Whether a member has no process from a time until the end of the run.
    package func staysDown(_ member: String, from time: Int64) -> Bool {
        guard let last = self.spans(of: member).last else { return false }
        return last.state == .down && last.time.lowerBound <= time
    }

    package func dies(_ member: String, in time: Range<Int64>) -> Bool {
        let times = self.deaths[member] ?? []
        return times[times.countInFront { $0 < time.lowerBound }...].first.map(time.contains)
            ?? false
    }

    /// The first end of a member's process after a time.
    func death(of member: String, after time: Int64) -> Int64? {
        let times = self.deaths[member] ?? []
        return times[times.countInFront { $0 <= time }...].first
    }

    /// Who was last seen leading, up to and including a moment.
    package func lastLeader(upTo time: Int64) -> LeaderSpan? {
        self.leaders(before: time + 1).last { !$0.member.isEmpty }
    }

    /// The spans that began before a moment.
    func leaders(before time: Int64) -> ArraySlice<LeaderSpan> {
        self.leaders[..<self.leaders.countInFront { $0.time.lowerBound < time }]
    }

    private func whilePresent(_ member: String, _ spans: [MemberSpan]) -> [MemberSpan] {
        guard self.roster != nil else { return spans }
        var periods: [Range<Int64>] = []
        for role in self.roles(of: member) {
            let continues = periods.last?.upperBound == role.time.lowerBound
            let start = continues ? periods.removeLast().lowerBound : role.time.lowerBound
            periods.append(start..<role.time.upperBound)
        }
        return periods.flatMap { period in
            spans.filter { $0.time.overlaps(period) }
                .map {
                    MemberSpan(time: $0.time.clamped(to: period), state: $0.state, note: $0.note)
                }
        }
    }

    private static func spans(
        of events: [(time: Int64, event: MemberStateEvent)],
        until end: Int64
    ) -> [MemberSpan] {
        var spans: [MemberSpan] = []
        // A history may begin with the cluster already up: then nothing says so.
        var state = MemberSpan.State.running
        var start: Int64 = 0
        var isFirst = true
        var note: String?
        for (time, event) in events where time <= end {
            if let detail = event.detail, state == .down {
                if event.isAtStartLimit { note = detail }
                if event.state == .started { note = "then \(detail)" }
            }
            guard let next = Self.state(after: event, before: state) else { continue }
            if isFirst, next == .starting { state = .down }
            if isFirst, next == .unobserved { state = next }
            isFirst = false
            guard next != state else { continue }
            if start < time {
                spans.append(MemberSpan(time: start..<time, state: state, note: note))
            }
            note = nil
            state = next
            start = time
        }
        if start < end { spans.append(MemberSpan(time: start..<end, state: state, note: note)) }
        return spans
    }

    /// A stop lasts until the member's next exit or start.
    private static func stops(in events: [(time: Int64, event: MemberStateEvent)]) -> [Range<Int64>]
    {
        var stops: [Range<Int64>] = []
        var end = Int64.max
        for (time, event) in events.reversed() {
            if event.state == .exited || event.state == .started { end = time }
            if event.asksToStop, time < end { stops.append(time..<end) }
        }
        return stops.merged
    }

    private static func state(
        after event: MemberStateEvent,
        before: MemberSpan.State
    ) -> MemberSpan.State? {
        switch event.state {
        case .started: .starting
        // A readiness notification can arrive after the freeze, and a stop thaws the process.
        case .ready: before == .paused ? nil : .running
        case .stopping: before == .paused ? .running : nil
        case .running: .running
        case .paused: .paused
        case .exited: .down
        case .unreachable: .unreachable
        case .unobserved: .unobserved
        // A process may outlive any signal but SIGKILL.
        case .killed: event.signal ?? 9 == 9 ? .down : nil
        case .waiting, .failed: nil
        }
    }
}

extension MemberStateEvent {
    /// Whether it is a stop, SIGINT or SIGTERM, after which a member shuts down at its own pace.
    var asksToStop: Bool {
        self.state == .stopping || self.state == .killed && [2, 15].contains(self.signal)
    }
}
