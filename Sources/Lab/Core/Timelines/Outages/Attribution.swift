import Faults
import Histories
import LabEvents

/// Gives each election and each outage to one fault, or to none.
struct Attribution {
    /// The time after its end in which a fault can still be a cause, in nanoseconds.
    ///
    /// A member that returns with a higher term deposes the leader.
    private static let aftermath: Int64 = 3_000_000_000
    /// The time within which an effect follows its cause directly.
    private static let promptness: Int64 = 250_000_000

    private struct Candidate {
        var position: Int
        var record: FaultRecord
        /// From its request to its end.
        var time: ClosedRange<Int64>

        var isMild: Bool { self.record.fault.isMild }
    }

    /// The grounds for an attribution, the weakest first.
    private enum Ground: Comparable {
        case isNear, impairsLeader, hasJustEnded, hasJustBegun, operatesOnLeader, stopsLeader
    }

    /// In order of their requests.
    private let candidates: [Candidate]
    private let timeline: RunTimeline
    private let components: [String]
    /// In order of time.
    private let exits: [UnplannedExit]
    /// See `RunCourse.effects`.
    private let effects: [Range<Int64>]

    /// Faults on `instances`, the processes of the user's program, cause nothing in the cluster.
    ///
    /// Faults on Kubernetes components cause no election, and only those on apiservers or their endpoint cause outages.
    init(
        to faults: [FaultRecord],
        _ timeline: RunTimeline,
        _ setup: RecordedSetup,
        instances: [String],
        exits: [UnplannedExit],
        effects: [Range<Int64>]
    ) {
        let controllers = setup.components.filter { !setup.apiRoutes.contains($0) }
        self.timeline = timeline
        self.components = setup.components
        self.exits = exits
        self.effects = effects
        self.candidates = faults.enumerated().filter {
            !$1.touches(instances) && !$1.touchesOnly(controllers)
        }.map {
            let stop = max($1.requestedStart, effects[$0].upperBound)
            return Candidate(position: $0, record: $1, time: $1.requestedStart...stop)
        }
    }

    /// The elections with their faults.
    ///
    /// The changes of leader at the cluster's start, at its shutdown and in a restore are left out.
    func attributed(_ elections: [Election], _ majority: MajorityTime) -> [Election] {
        let onsets = elections.map { election in
            let start = election.time.lowerBound
            // The leader can have been lost at any moment of the unknown time at the start.
            let latest = election.unknown.first { $0.lowerBound == start }?.upperBound ?? start
            return start...max(latest, start + Leaderships.resolution)
        }
        return zip(elections, zip(onsets, self.candidates(near: onsets))).compactMap {
            election,
            near in
            var election = election
            let loss = election.time.lowerBound
            let faults = near.1.filter {
                !$0.record.isRestore && !$0.record.touchesOnly(self.components)
                    && $0.time.lowerBound <= election.time.upperBound
            }
            let cause = self.cause(among: faults, near.0, leader: election.oldLeader)
            election.fault = cause?.position
            if cause?.ground != .stopsLeader, majority.touchesRestore(loss..<loss) { return nil }
            let isSetup =
                cause == nil && election.time.upperBound <= self.timeline.start(of: .load) ?? .min
            return isSetup || loss >= self.timeline.loadEnd ? nil : election
        }
    }

    /// The same acknowledgements, with the faults of their outages.
    func attributed(_ answers: Acknowledgements, _ elections: [Election]) -> Acknowledgements {
        var answers = answers
        let restores = self.candidates.filter(\.record.isRestore)
        // A request that a fault interrupts was sent before it.
        let onsets = answers.outages.map {
            $0.time.lowerBound...min($0.time.upperBound, $0.time.lowerBound + Self.promptness)
        }
        for (index, near) in self.candidates(near: onsets).enumerated() {
            let (time, onset) = (answers.outages[index].time, onsets[index])
            let restore = restores[
                restores.countInFront { $0.time.upperBound < time.lowerBound }...
            ].first
            // An election that was over by the last acknowledgement does not explain this outage.
            let earlier = answers.moments[..<answers.moments.countInFront { $0 <= time.lowerBound }]
            let earliest = max(time.lowerBound - Self.promptness, earlier.last ?? .min)
            let election = elections.overlapping(earliest..<time.upperBound).last { election in
                election.time.lowerBound <= onset.upperBound
                    && !self.isRequested(election.fault, after: onset.upperBound + Self.promptness)
            }
            let leader = self.timeline.lastLeader(upTo: time.lowerBound)?.member ?? ""
            let start = time.lowerBound...time.lowerBound + (answers.resolution ?? 0)
            let shutdown = near.first { $0.time.overlaps(start) && self.stopsAllVoters($0.record) }
            answers.outages[index].fault =
                restore.flatMap { $0.time.overlaps(onset) ? $0.position : nil } ?? election?.fault
                ?? shutdown?.position ?? self.cause(among: near, onset, leader: leader)?.position
        }
        self.noteOtherFaults(in: &answers.outages)
        return answers
    }

    /// No history shows how long an outage would have lasted without the other faults during it.
    private func noteOtherFaults(in outages: inout [Outage]) {
        for fault in self.candidates where !fault.record.wasIdle {
            let window = self.effects[fault.position]
            for index in outages.overlapping(window).indices {
                let outage = outages[index]
                // Both ends of an outage are known only to the canary's interval.
                let first = max(window.lowerBound, outage.time.lowerBound + History.canaryInterval)
                let last = min(window.upperBound, outage.time.upperBound - History.canaryInterval)
                if first < last, outage.fault != fault.position {
                    outages[index].otherFaults.append(fault.position)
                }
            }
        }
    }

    private func candidate(at position: Int) -> Candidate {
        self.candidates[self.candidates.countInFront { $0.position < position }]
    }

    /// An election with unknown time can begin long before its fault.
    private func isRequested(_ position: Int?, after time: Int64) -> Bool {
        guard let position else { return false }
        return self.candidate(at: position).time.lowerBound > time
    }

    /// For each of some ascending periods, the faults that were in effect or had lately ended.
    private func candidates(near onsets: [ClosedRange<Int64>]) -> [[Candidate]] {
        var coming = self.candidates[...]
        var near: [Candidate] = []
        return onsets.map { onset in
            while let next = coming.first, next.time.lowerBound <= onset.upperBound {
                near.append(coming.removeFirst())
            }
            near.removeAll { $0.time.upperBound < onset.lowerBound - Self.aftermath }
            return near
        }
    }

    /// The fault with the strongest ground; among equals the more severe, and then the nearer in time.
    private func cause(
        among candidates: [Candidate],
        _ onset: ClosedRange<Int64>,
        leader: String
    ) -> (position: Int, ground: Ground)? {
        var candidates = candidates
        if let exit = self.exit(of: leader, at: onset) {
            candidates = candidates.filter { self.canExplain(exit, $0, onset) }
        }
        let ranked = candidates.map { fault in
            let ground = self.ground(of: fault, onset, leader: leader)
            let changes = [fault.time.lowerBound, fault.record.start, fault.time.upperBound]
            let distance = changes.filter { $0 <= onset.upperBound }.map {
                abs($0 - onset.lowerBound)
            }.min()
            let severity = ground > .isNear && !fault.isMild ? 1 : 0
            return (position: fault.position, rank: (ground, severity, -(distance ?? .max)))
        }
        return ranked.max { $0.rank < $1.rank }.map { ($0.position, $0.rank.0) }
    }

    /// A member's unplanned exit at an onset; the first request to fail may come a little later.
    private func exit(of member: String, at onset: ClosedRange<Int64>) -> UnplannedExit? {
        let first = self.exits.countInFront { $0.time < onset.lowerBound - History.canaryInterval }
        return self.exits[first...].prefix { $0.time <= onset.upperBound }
            .first { $0.process == member }
    }

    /// Only an earlier fault explains an exit.
    ///
    /// Unless the member may have been cut off, the fault must be severe, and one on peers must have just begun or ended.
    private func canExplain(
        _ exit: UnplannedExit,
        _ fault: Candidate,
        _ onset: ClosedRange<Int64>
    ) -> Bool {
        guard fault.time.lowerBound <= exit.time else { return false }
        guard exit.selfFencing == nil else { return true }
        guard !fault.isMild else { return false }
        let learners = self.timeline.members.map(\.name).filter {
            self.timeline.roles(of: $0).contains(where: \.entry.isLearner)
        }
        let record = fault.record
        let hitsOnlyPeers =
            !record.isOperation && !record.hit.contains(exit.process)
            && record.touchesOnly(self.timeline.voters(at: exit.time) + learners)
        return !hitsOnlyPeers || self.ground(of: fault, onset, leader: exit.process) > .isNear
    }

    private func ground(of fault: Candidate, _ onset: ClosedRange<Int64>, leader: String) -> Ground
    {
        let record = fault.record
        let hitsLeader =
            fault.time.overlaps(onset) && (record.hit.contains(leader) || record.isLeaderTransfer)
        if hitsLeader {
            if record.isOperation { return .operatesOnLeader }
            let voters = self.timeline.voters(at: record.start)
            let able = Reachability(members: voters, under: [record], at: record.start)
                .possibleLeaders
            if record.fault.process != nil || !able.contains(leader) { return .stopsLeader }
        }
        let recent = onset.lowerBound - Self.promptness...onset.upperBound
        let (request, end) = (fault.time.lowerBound, fault.time.upperBound)
        let start = record.isOperation ? end : max(request, record.start)
        if recent.overlaps(request...start) { return .hasJustBegun }
        if let heal = record.requestedEnd, recent.overlaps(min(heal, end)...end) {
            return .hasJustEnded
        }
        return hitsLeader && !fault.isMild ? .impairsLeader : .isNear
    }

    /// Such a fault explains an outage, even if the lab does not know the leader.
    private func stopsAllVoters(_ record: FaultRecord) -> Bool {
        let stopsProcesses = record.fault.process != nil || record.fault.keepsDown
        guard stopsProcesses, !record.wasIdle else { return false }
        let voters = self.timeline.voters(at: record.start)
        return !voters.isEmpty && voters.allSatisfy(record.hit.contains)
    }
}

extension FaultRecord {
    package func touches(_ names: [String]) -> Bool { self.ends.contains(where: names.contains) }

    func touchesOnly(_ names: [String]) -> Bool {
        let processes = self.ends.filter { $0 != LinkEnd.clients.description }
        return !processes.isEmpty && processes.allSatisfy(names.contains)
    }
}
