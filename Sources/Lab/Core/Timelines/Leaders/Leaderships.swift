import Faults
import Histories
import LabEvents

/// The times in which each leader of a run led, and the vacancies between them.
///
/// A leader leads while it runs, reaches a majority and is followed by it. The first two conditions come
/// from `ClusterStates`. The third has two kinds of evidence: the members' status, which the lab polls, and
/// the writes and linearizable reads that were acknowledged in its term.
package struct Leaderships: LeaderEvidence {
    /// Terms start again after a restore, so they are ordered by epoch first.
    private struct Term: Hashable {
        var epoch: Int
        var number: Int64
    }

    /// One member's time as the leader of one term.
    private struct Leadership {
        var member: String
        var term: Term
        /// The times in which the polls named it, ascending.
        var reports: [Range<Int64>]

        var firstReport: Int64 { self.reports[0].lowerBound }
    }

    /// The greatest error of a vacancy's length, in nanoseconds: one poll at each of its ends.
    package static let resolution = 2 * LeaderTracker.pollInterval

    /// Twice etcd's default election timeout.
    private static let defaultPatience: Int64 = 2_000_000_000

    private(set) var spans: [LeaderSpan] = []
    /// The times in which a lost leader was named again, but served nothing before it was replaced; ascending.
    private var silentReturns: [Range<Int64>] = []

    private let timeline: ClusterTimeline
    private let states: ClusterStates
    private let members: [String]
    private let end: Int64
    private let isOfExistingCluster: Bool
    /// The longest time for which a member follows a leader that it does not hear; nil if it is unknown.
    private let followerPatience: Int64?
    /// The times in which the lab had asked for a transfer of the leadership.
    private let transfers: [Range<Int64>]
    /// The polls' results as they were recorded, in order of time.
    private let reports: [(time: Int64, event: LeaderEvent)]
    /// The requests that need a leader, in order of their calls.
    private let requests: [Operation]
    /// The acknowledged ones by the term of their response; an apiserver's responses have term 0.
    private let served: [Term: [Operation]]

    init(
        of history: History,
        _ timeline: ClusterTimeline,
        _ states: ClusterStates,
        faults: [FaultRecord],
        until end: Int64
    ) {
        self.timeline = timeline
        self.states = states
        self.end = end
        self.members = history.members
        self.reports = history.events(of: LeaderEvent.self).sorted { $0.time < $1.time }
        self.isOfExistingCluster = history.isOfExistingCluster
        self.followerPatience = RecordedSetup(of: history).electionTimeout.map { 2 * $0 }
        self.transfers = faults.filter(\.isLeaderTransfer).map { $0.window(until: end) }.merged
        self.requests = history.operations.filter {
            [.write, .read].contains(history.operationClass($0)) && !history.wasWithheld($0)
        }
        self.served = Dictionary(grouping: self.requests.filter { $0.outcome == .ok }) {
            Term(epoch: timeline.epoch(at: $0.ret), number: $0.term)
        }
        var leaders: [Leadership] = []
        for span in timeline.leaders where !span.member.isEmpty {
            let term = Term(epoch: span.epoch, number: span.term)
            if let last = leaders.last, last.member == span.member, last.term == term,
                !timeline.dies(span.member, in: last.firstReport..<span.time.lowerBound + 1)
            {
                leaders[leaders.count - 1].reports.append(span.time)
            } else {
                leaders.append(Leadership(member: span.member, term: term, reports: [span.time]))
            }
        }
        // The responses of a term that is used again begin with those of its earlier leader.
        var lastReports: [Term: Int64] = [:]
        let starts = leaders.enumerated().map { index, leader in
            defer { lastReports[leader.term] = leader.reports.last?.upperBound }
            return self.start(
                of: leader,
                after: leaders[..<index].last,
                since: lastReports[leader.term] ?? .min
            )
        }
        for (index, leader) in leaders.enumerated() {
            let limit = starts[(index + 1)...].first ?? end
            let (periods, silentReturn) = self.periods(
                of: leader,
                within: starts[index]..<max(starts[index], limit)
            )
            if let silentReturn { self.silentReturns.append(silentReturn) }
            self.spans += periods.map {
                LeaderSpan(
                    time: $0,
                    member: leader.member,
                    term: leader.term.number,
                    epoch: leader.term.epoch
                )
            }
        }
    }

    var vacancies: [Vacancy] {
        self.spans.indices.compactMap { index in
            let (old, new) = (self.spans[index], self.spans[(index + 1)...].first)
            let time = old.time.upperBound..<(new?.time.lowerBound ?? self.end)
            guard new != nil || !time.isEmpty else { return nil }
            let lastTerm = new?.term ?? self.timeline.leaders.last?.term ?? old.term
            let isSameLeader =
                new.map { ($0.member, $0.epoch, $0.term) == (old.member, old.epoch, old.term) }
                ?? false
            let isSameTerm =
                isSameLeader
                && !self.timeline.dies(old.member, in: old.time.lowerBound..<time.upperBound + 1)
            let reusesTerm =
                !isSameTerm && new?.epoch == old.epoch && 0 < lastTerm && lastTerm <= old.term
            let claimed = self.unconfirmedLeaders(in: time, after: old.member)
            var election = Election(
                oldLeader: old.member,
                newLeader: new?.member,
                term: new?.term,
                isSameTerm: isSameTerm,
                reusesTerm: reusesTerm,
                newTerms: reusesTerm ? 1 : max(0, lastTerm &- old.term),
                time: time,
                error: Self.resolution
            )
            election.interimClaims = claimed.count { $0.upperBound < time.upperBound }
            if isSameTerm, self.mayBeReelected(at: index + 1) { election.interimClaims += 1 }
            // An exit, a freeze or a cut dates the loss exactly, and a poll does not.
            let isPolled = self.states.state(at: time.lowerBound).cluster.reachesMajority(
                old.member
            )
            let earliest = time.lowerBound - (isPolled ? LeaderTracker.pollInterval : 0)
            return Vacancy(
                election: election,
                start: max(old.time.lowerBound, earliest),
                claimed: (claimed + self.silentReturns.parts(of: time)).merged,
                sightings: claimed.map(\.lowerBound)
            )
        }
    }

    /// The parts of a vacancy in which the members named a leader, but not yet its term.
    ///
    /// etcd reports the term of its last applied entry, which is two syncs late on a slow disk. The old
    /// leader's name may only be outdated, so it counts only if its higher term follows.
    private func unconfirmedLeaders(in time: Range<Int64>, after old: String) -> [Range<Int64>] {
        let first = self.reports.countInFront { $0.time <= time.lowerBound }
        let within = self.reports.indices[first...].prefix {
            self.reports[$0].time < time.upperBound
        }
        return within.compactMap { index -> Range<Int64>? in
            let (start, report) = self.reports[index]
            let next = self.reports[(index + 1)...].first
            let isConfirmed =
                next.map { $0.event.member == report.member && $0.event.term > report.term }
                ?? false
            guard !report.member.isEmpty, report.member != old || isConfirmed else { return nil }
            return start..<min(next?.time ?? .max, time.upperBound)
        }.merged
    }

    /// Whether a leader that seems to return in its term served nothing in it, and a later term leaves room for another.
    private func mayBeReelected(at index: Int) -> Bool {
        let span = self.spans[index]
        let served = self.served[Term(epoch: span.epoch, number: span.term), default: []]
        guard served.last?.call ?? .min < span.time.lowerBound,
            let next = self.spans[index...].first(where: { $0.term != span.term })
        else { return false }
        return next.epoch == span.epoch && next.term > span.term &+ 1
    }

    /// The first evidence of a leader: a poll, or an earlier response in its term.
    private func start(of leader: Leadership, after previous: Leadership?, since: Int64) -> Int64 {
        guard let previous, leader.term.number > 0 else { return leader.firstReport }
        let responses = self.served[leader.term, default: []].drop { $0.call < since }
            .prefix { $0.call < leader.firstReport }.map(\.ret)
        return max(previous.firstReport, responses.reduce(leader.firstReport, min))
    }

    /// The parts of its term in which a member led, and a last one in which it only may have.
    ///
    /// The first is never missing, but may be empty.
    private func periods(
        of leader: Leadership,
        within term: Range<Int64>
    ) -> (led: [Range<Int64>], silentReturn: Range<Int64>?) {
        let member = leader.member
        let death = self.timeline.death(of: member, after: leader.firstReport) ?? .max
        let unable =
            self.states.periods(within: term) { !$0.cluster.reachesMajority(member) }
            + [death..<Int64.max]
        // Polls and the probes of a disk can be wrong about a leader that still serves.
        let doubted =
            leader.reports.gaps(in: leader.firstReport..<max(leader.firstReport, term.upperBound))
            + self.states.periods(within: term) { $0.stalled.contains(member) }
        let unserved = doubted.map { time in
            let served = self.lastServed(by: leader, before: time.upperBound) ?? .min
            return min(max(time.lowerBound, served), time.upperBound)..<time.upperBound
        }
        // A leader that returns is still named for one poll by members that were asked before they left it.
        // So a shorter period counts only if it served a request, and a new fault ended it.
        let lost = unable.merged
        var periods = (unable + unserved).merged.gaps(in: term).filter { period in
            let isAtEdge = period.lowerBound == term.lowerBound || period.upperBound == self.end
            if isAtEdge || period.count > LeaderTracker.pollInterval { return true }
            let served = self.lastServed(by: leader, before: period.upperBound) ?? .min
            return served >= period.lowerBound && lost.contains(time: period.upperBound)
        }
        var silentReturn: Range<Int64>?
        if let last = periods.last, last.upperBound < self.end,
            !lost.contains(time: last.upperBound)
        {
            let loss = self.loss(of: leader, noticedAt: last.upperBound, nextStart: term.upperBound)
            periods[periods.count - 1] = last.lowerBound..<max(last.lowerBound, loss)
            if loss <= last.lowerBound, last.lowerBound > term.lowerBound { silentReturn = last }
        }
        let first =
            periods.first?.lowerBound == term.lowerBound ? [] : [term.lowerBound..<term.lowerBound]
        let others = periods.filter { !$0.isEmpty || $0.lowerBound == term.lowerBound }
        return (first + others, silentReturn)
    }

    /// The time at which a leader was lost that no exit, pause or cut explains.
    ///
    /// That is when it fell silent, or else when its followers left it. Where the lab cannot see its
    /// process, any request that it no longer served dates the loss.
    private func loss(of leader: Leadership, noticedAt time: Int64, nextStart: Int64) -> Int64 {
        let served = self.lastServed(by: leader, before: time) ?? .min
        let lastPoll = max(served, time - LeaderTracker.pollInterval)
        let isUnseen =
            self.isOfExistingCluster
            || self.timeline.spans(of: leader.member).contains {
                $0.state == .unreachable && $0.time.overlaps(served..<max(served, nextStart))
            }
        if !isUnseen, let silence = self.startOfSilence(of: leader, before: time) { return silence }
        // A whole election can fall between two polls.
        guard isUnseen || time == nextStart else { return time }
        let handovers = [self.transfers, self.timeline.stops[leader.member, default: []]]
            .flatMap { $0.parts(of: lastPoll..<max(lastPoll, time) + 1) }
        if let request = handovers.map(\.lowerBound).min() { return request }
        guard isUnseen else { return lastPoll }
        // A request that may not have reached the cluster says nothing about the leader.
        let unserved = self.requests[self.requests.countInFront { $0.call <= served }...]
            .prefix { $0.call < lastPoll }.first { !self.states.state(at: $0.call).hasClientFault }
        let earliest = self.followerPatience.map { time - $0 } ?? .min
        return min(lastPoll, max(earliest, unserved?.call ?? lastPoll))
    }

    /// The time from which a leader left requests waiting and served none; nil unless that can explain its end.
    private func startOfSilence(of leader: Leadership, before time: Int64) -> Int64? {
        let patience = self.followerPatience ?? Self.defaultPatience
        let lastCall = self.lastServed(by: leader, before: time) ?? leader.firstReport
        let recent = self.requests[self.requests.countInFront { $0.call < lastCall }...].prefix {
            $0.call < time
        }
        let waiting = recent.first { request in
            let state = self.states.state(at: request.call)
            // Through another member, a request can hang for reasons of that member.
            let isDirect = request.member >= 0 && self.members[Int(request.member)] == leader.member
            return request.ret > time - Self.resolution && !state.hasClientFault
                && !state.stopping.contains(leader.member)
                && (isDirect || state.slowed.contains(leader.member))
        }
        guard let waiting else { return nil }
        let responses = recent.filter { $0.call == lastCall && $0.outcome == .ok }.map(\.ret)
        // Its followers would have given up sooner if the silence were older than their patience.
        let start = responses.reduce(max(waiting.call, time - patience), max)
        // Followers wait for an election timeout, so a much shorter silence is only latency.
        return time - start > patience / 4 ? start : nil
    }

    /// The last call of a request that a leader served before a time.
    private func lastServed(by leader: Leadership, before time: Int64) -> Int64? {
        func lastCall(inTerm number: Int64, before time: Int64) -> Int64? {
            let served = self.served[Term(epoch: leader.term.epoch, number: number), default: []]
            return served[..<served.countInFront { $0.call < time }].last { $0.ret <= time }?.call
        }
        // A response without a term may be the next leader's, unless a later poll named this one.
        let lastReport = leader.reports[leader.reports.count - 1].upperBound
        return [
            leader.term.number > 0 ? lastCall(inTerm: leader.term.number, before: time) : nil,
            lastCall(inTerm: 0, before: min(time, lastReport - Self.resolution)),
        ].compactMap(\.self).max()
    }
}
