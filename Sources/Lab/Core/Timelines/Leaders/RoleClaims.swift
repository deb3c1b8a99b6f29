import Faults
import Histories
import LabEvents

/// The leaders of a cluster whose members report only their own roles.
///
/// There is no leader while no running member claims the role. It is unknown whether a claimant leads while
/// its writes fail, while it is cut off from most members, and between two polls with different answers.
/// A vacancy includes the unknown time around it, so its length is an upper bound.
struct RoleClaims: LeaderEvidence {
    /// A change that is undone within one poll may go unnoticed.
    static let resolution = RoleTracker.pollInterval + History.canaryInterval
    /// The lag of a poll in a history that does not record it.
    private static let usualLag = 2 * RoleTracker.pollInterval

    private(set) var spans: [LeaderSpan] = []

    private let states: ClusterStates
    private let requests: LoadRequests
    private let end: Int64
    private let reportedTerms: ReportedTerms
    private let staleClaims: StaleClaims
    private let outages: [OutageSearch.Gap]
    /// The acknowledged writes, each from its call to its response, in order of their calls.
    private let served: [Range<Int64>]
    /// The lag of each `leader` event, by its time.
    private let lags: [Int64: Int64]
    /// The times in which a running member claimed the role or may have, ascending.
    private var claimed: [Range<Int64>] = []
    /// The times in which the claimant that counts was frozen, ascending.
    private var frozen: [Range<Int64>] = []
    /// The starts of the claims that followed a time without any claimant.
    private var promotions: Set<Int64> = []

    init(
        _ timeline: ClusterTimeline,
        _ states: ClusterStates,
        requests: LoadRequests,
        writes: OutageSearch,
        until end: Int64
    ) {
        let history = requests.history
        self.states = states
        self.requests = requests
        self.end = end
        self.reportedTerms = timeline.terms
        self.staleClaims = StaleClaims(in: history, states)
        self.outages = writes.gaps.filter(\.isOutage)
        self.served = requests.sent.filter { history.acknowledges($0, as: .write) }
            .map(requests.wait)
        let events = history.events(of: LeaderEvent.self)
        self.lags = Dictionary(
            events.map { ($0.time, $0.event.lag ?? Self.usualLag) },
            uniquingKeysWith: max
        )
        let promoted = Set(
            zip(events, events.dropFirst()).filter { $0.0.event.member.isEmpty }.map(\.1.time)
        )
        let reports = timeline.leaders.filter { !$0.member.isEmpty }
        let starts = reports.indices.map { self.start(of: reports[$0], after: reports[..<$0].last) }
        for (index, report) in reports.enumerated() {
            let stop = min(report.time.upperBound, starts[(index + 1)...].first ?? end)
            if promoted.contains(report.time.lowerBound) {
                self.promotions.insert(starts[index])
            }
            let firstPoll = self.poll(before: report.time.lowerBound)
            self.claimed += self.awake(report.member, in: firstPoll.lowerBound..<stop)
            let awake = self.awake(report.member, in: starts[index]..<stop)
            self.frozen += awake.gaps(in: starts[index]..<stop)
            for time in awake {
                var span = report
                span.time = time
                // An exit or a freeze dates the end of a claim exactly.
                let endsWithPoll = states.state(at: time.upperBound).isAwake(report.member)
                let lastPoll = endsWithPoll ? [self.poll(before: report.time.upperBound)] : []
                let successor = reports[(index + 1)...].first?.member
                let isReplaced = endsWithPoll && successor != nil && successor != report.member
                let impaired = self.impairedTimes(of: span, isReplaced: isReplaced)
                let doubts = self.failures(of: span) + self.contestedTimes(of: span)
                span.unknown = (impaired + doubts + lastPoll).merged.parts(of: time)
                self.spans.append(span)
            }
        }
        self.claimed = self.claimed.merged
    }

    var vacancies: [Vacancy] {
        let leaders = self.knownLeaders
        return leaders.indices.compactMap { index in
            let old = leaders[index]
            let new = leaders[(index + 1)...].first
            let stop = new?.time.lowerBound ?? self.end
            let time = self.loss(of: old, before: stop)..<stop
            guard new != nil || !time.isEmpty else { return nil }
            let isSameTerm = self.continues(old, as: new)
            let election = Election(
                oldLeader: old.member,
                newLeader: new?.member,
                term: new?.term,
                isSameTerm: isSameTerm,
                reusesTerm: false,
                newTerms: isSameTerm
                    ? 0 : self.reportedTerms.count(from: old.term, to: (new ?? old).term),
                time: time,
                interimClaims: self.terms(in: time).subtracting([old.term, (new ?? old).term])
                    .count,
                error: Self.resolution
            )
            return Vacancy(
                election: election,
                start: time.lowerBound,
                claimed: self.unknownParts(of: time)
            )
        }
    }

    /// The parts of a vacancy with a claimant, and all after writes resumed without one.
    ///
    /// A member may have led unseen, because its role command failed or a frozen claimant hid its claim.
    private func unknownParts(of vacancy: Range<Int64>) -> [Range<Int64>] {
        let unseen = self.claimed.gaps(in: vacancy).compactMap { gap -> Range<Int64>? in
            let outage = self.outages.overlapping(gap).first {
                $0.isClosed && $0.time.upperBound > gap.lowerBound + Self.resolution
            }
            guard let end = outage?.time.upperBound, end + Self.resolution < gap.upperBound
            else { return nil }
            return end..<vacancy.upperBound
        }
        let hidden = self.frozen.parts(of: vacancy).compactMap { time -> Range<Int64>? in
            let later = self.served[self.served.countInFront { $0.lowerBound < time.lowerBound }...]
            guard let write = later.first, write.upperBound < time.upperBound else { return nil }
            return write.upperBound..<vacancy.upperBound
        }
        return (self.claimed.parts(of: vacancy) + unseen + hidden).filter { !$0.isEmpty }.merged
    }

    private func continues(_ old: LeaderSpan, as new: LeaderSpan?) -> Bool {
        guard let new, new.member == old.member else { return false }
        if let before = self.reportedTerms[old.term], let after = self.reportedTerms[new.term] {
            return before == after
        }
        return self.staleClaims.original(of: new.term) == self.staleClaims.original(of: old.term)
    }

    /// The parts of a stale claim in which the leader that it interrupts may have served the writes.
    private func contestedTimes(of claim: LeaderSpan) -> [Range<Int64>] {
        guard let rival = self.staleClaims.rivals[claim.term] else { return [] }
        return self.states.periods(within: claim.time) {
            $0.isAwake(rival) && !$0.isInMinority(rival)
        }
    }

    private func terms(in time: Range<Int64>) -> Set<Int64> {
        let first = self.spans.countInFront { $0.time.upperBound <= time.lowerBound }
        return Set(self.spans[first...].prefix { $0.time.lowerBound < time.upperBound }.map(\.term))
    }

    /// The times in which a claimant is known to lead, ascending.
    ///
    /// The first claim begins the list, and a claim at the end of the run ends it, if only with an empty time.
    private var knownLeaders: [LeaderSpan] {
        self.spans.enumerated().flatMap { index, span in
            // A deposed leader that returns still claims the role for a moment.
            var times = span.unknown.gaps(in: span.time).filter {
                $0.count > Self.resolution || $0.upperBound == self.end
                    || self.promotions.contains($0.lowerBound) || self.lastServed(in: $0) != nil
            }
            let start = span.time.lowerBound
            if index == 0, times.first?.lowerBound != start { times.insert(start..<start, at: 0) }
            if span.unknown.last?.upperBound == self.end { times.append(self.end..<self.end) }
            return times.map { LeaderSpan(time: $0, member: span.member, term: span.term) }
        }
    }

    /// The requests that a fault interrupts were sent before it, so a fault just after them dates the loss.
    private func loss(of leader: LeaderSpan, before stop: Int64) -> Int64 {
        let time = leader.time.upperBound
        let faults = self.states.periods(within: time..<min(stop, time + History.canaryInterval)) {
            !$0.isAwake(leader.member) || $0.isInMinority(leader.member)
        }
        return faults.first?.lowerBound ?? time
    }

    /// The first evidence of a claim: its poll, or the end of a write outage since the poll before, if the member ran then.
    private func start(of report: LeaderSpan, after previous: LeaderSpan?) -> Int64 {
        let poll = self.poll(before: report.time.lowerBound)
        guard let previous, let outage = self.outages.overlapping(poll).last, outage.isClosed,
            self.states.state(at: outage.time.upperBound).isAwake(report.member)
        else { return poll.upperBound }
        return max(previous.time.lowerBound, min(outage.time.upperBound, poll.upperBound))
    }

    /// The period in which the change happened that was reported at a time.
    private func poll(before time: Int64) -> Range<Int64> {
        (time - self.lags[time, default: 0])..<time
    }

    private func awake(_ member: String, in time: Range<Int64>) -> [Range<Int64>] {
        self.states.periods(within: time) { $0.isAwake(member) }
    }

    private func impairedTimes(of claim: LeaderSpan, isReplaced: Bool) -> [Range<Int64>] {
        var cutOff = self.states.periods(within: claim.time) { $0.isInMinority(claim.member) }
        // A claimant that reaches just half of the members was on the wrong side if it is replaced then.
        let tied = self.states.periods(within: claim.time) { $0.lacksMajority(claim.member) }
        if isReplaced, let last = tied.last, last.upperBound == claim.time.upperBound {
            cutOff.append(last)
        }
        // Only a write shows that a system can do without its disk or without most of its members.
        let unproven = self.states.periods(within: claim.time) {
            var cluster = $0.working
            cluster.needsMajority = true
            return !cluster.reachesMajority(claim.member)
        }
        .map { (self.lastServed(in: $0) ?? $0.lowerBound)..<$0.upperBound }
        return cutOff + unproven
    }

    /// The write outages in which a write that could reach the claimant failed or hung.
    private func failures(of claim: LeaderSpan) -> [Range<Int64>] {
        let sent = self.requests.sent
        return self.outages.overlapping(claim.time).map(\.time).filter { outage in
            let calls = ((outage.lowerBound - Self.resolution)..<outage.upperBound).clamped(
                to: claim.time
            )
            return sent[sent.countInFront { $0.call < calls.lowerBound }...]
                .prefix { $0.call < calls.upperBound }.contains { self.isFailure($0, of: claim) }
        }
    }

    private func isFailure(_ operation: Operation, of claim: LeaderSpan) -> Bool {
        let history = self.requests.history
        guard history.operationClass(operation) == .write else { return false }
        let route = operation.member < 0 ? claim.member : history.members[Int(operation.member)]
        let state = self.states.state(at: operation.call)
        guard state.isAwake(route), state.cluster.hear(route, claim.member) else { return false }
        let wait = self.requests.wait(of: operation)
        // A write that a leader completes within its own term was only slow.
        let endsInTerm =
            self.reportedTerms[claim.term] != nil
            && wait.upperBound < self.poll(before: claim.time.upperBound).lowerBound
        if operation.outcome == .ok, endsInTerm { return false }
        return wait.clamped(to: claim.time).count > Self.resolution
            || self.requests.hasFailed(operation) && wait.upperBound < claim.time.upperBound
    }

    /// The call of the last write that was sent and acknowledged within a period.
    private func lastServed(in time: Range<Int64>) -> Int64? {
        let first = self.served.countInFront { $0.lowerBound < time.lowerBound }
        let last = self.served.countInFront { $0.lowerBound < time.upperBound }
        return self.served[first..<last].last { $0.upperBound <= time.upperBound }?.lowerBound
    }
}

extension ClusterStates.State {
    func isAwake(_ member: String) -> Bool {
        !self.cluster.down.contains(member) && !self.cluster.frozen.contains(member)
    }

    /// Whether cut links leave a member with fewer than half of the running voters, itself included.
    fileprivate func isInMinority(_ member: String) -> Bool {
        self.isInMinority(member, among: self.cluster.members)
    }

    /// The same among the members of any service.
    func isInMinority(_ member: String, among peers: [String]) -> Bool {
        let awake = peers.filter(self.isAwake)
        return 2 * awake.count { self.cluster.hear(member, $0) } < awake.count
    }

    /// Whether they leave it with at most half of the running voters.
    fileprivate func lacksMajority(_ member: String) -> Bool {
        self.lacksMajority(member, among: self.cluster.members)
    }

    /// The same among the members of any service.
    func lacksMajority(_ member: String, among peers: [String]) -> Bool {
        let awake = peers.filter(self.isAwake)
        return 2 * awake.count { self.cluster.hear(member, $0) } <= awake.count
    }
}
