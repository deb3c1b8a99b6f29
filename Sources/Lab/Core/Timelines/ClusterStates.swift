package import Faults
import Histories
import LabEvents

/// The observed state of the processes, links and disks at every time of a run.
///
/// The state of a process comes from its own events, so an exit counts whatever its cause. The state of a
/// link or a disk comes from the faults whose probes have verified them.
package struct ClusterStates: Sendable {
    package struct State: Sendable {
        var time: Range<Int64>
        /// The voters, the processes that have exited or are frozen, and the cut links.
        package var cluster: Reachability
        /// The members that run, but were asked to stop.
        var stopping: Set<String> = []
        /// The members whose disks hang or refuse writes.
        var stalled: Set<String> = []
        /// The members that a fault may make answer late.
        var slowed: Set<String> = []
        /// Whether any fault is on a link of the clients.
        var hasClientFault = false
        /// The cluster as the steps alone leave it: without the exits and freezes that no step asked for.
        var planned: Reachability
        /// Whether the steps leave a majority able to serve; nil if the lab could not observe a member or a fault.
        var hasQuorum: Bool?

        /// The cluster without the members that do not count towards the quorum.
        var working: Reachability {
            var cluster = self.cluster
            cluster.frozen.formUnion(self.stopping.union(self.stalled))
            return cluster
        }

        /// Whether a member is out of service for a reason of its own, and not for lack of a quorum.
        package func isImpaired(_ member: String) -> Bool {
            self.working.keepsOutOfService(member)
        }
    }

    /// Ascending, and without gaps from the earliest time to the latest.
    let all: [State]

    init(of history: History, _ timeline: ClusterTimeline, faults: [FaultRecord]) {
        let downtime = PlannedDowntime(in: history, timeline, faults: faults)
        var coming = faults.filter { !$0.actsOnProcesses }.sorted { $0.onset < $1.onset }[...]
        var changes = Set(timeline.voters.map(\.time) + [.min])
        for fault in coming { changes.formUnion([fault.onset, fault.end ?? .min]) }
        for (member, spans) in timeline.members {
            changes.formUnion(spans.map(\.time.lowerBound))
            changes.formUnion(timeline.stops[member, default: []].flatMap(\.bounds))
            changes.formUnion(downtime.times[member, default: []].flatMap(\.bounds))
        }
        let times = changes.subtracting([.max]).sorted()
        var active: [FaultRecord] = []
        self.all = zip(times, times.dropFirst() + [.max]).map { start, end in
            while let next = coming.first, next.onset <= start {
                active.append(coming.removeFirst())
            }
            active.removeAll { ($0.end ?? .max) <= start }
            return Self.state(during: start..<end, timeline, downtime, faults: active)
        }
    }

    package func state(at time: Int64) -> State {
        self.all[min(self.all.countInFront { $0.time.upperBound <= time }, self.all.count - 1)]
    }

    /// The parts of a period in which a condition holds, ascending.
    func periods(within time: Range<Int64>, where condition: (State) -> Bool) -> [Range<Int64>] {
        self.all[self.all.countInFront { $0.time.upperBound <= time.lowerBound }...]
            .prefix { $0.time.lowerBound < time.upperBound }
            .filter(condition).map { $0.time.clamped(to: time) }.merged
    }

    private static func state(
        during time: Range<Int64>,
        _ timeline: ClusterTimeline,
        _ downtime: PlannedDowntime,
        faults: [FaultRecord]
    ) -> State {
        let now = time.lowerBound
        var cluster = Reachability(members: timeline.voters(at: now))
        cluster.needsMajority = timeline.hasQuorums
        for fault in faults where fault.isVerified { cluster.impair(by: fault) }
        var state = State(time: time, cluster: cluster, planned: cluster)
        // So far only disks have frozen a member.
        swap(&state.stalled, &state.cluster.frozen)
        state.slowed = Set(faults.filter(\.fault.slowsMembers).flatMap(\.resolved))
        var unobserved: Set<String> = []
        for (member, spans) in timeline.members {
            switch spans[..<spans.countInFront { $0.time.lowerBound <= now }].last?.state {
            case .down: state.cluster.down.insert(member)
            case .paused: state.cluster.frozen.insert(member)
            case .unreachable, .unobserved: unobserved.insert(member)
            case .starting, .running, nil: break
            }
            if timeline.stops[member, default: []].contains(time: now) {
                state.stopping.insert(member)
            }
            if downtime.times[member, default: []].contains(time: now) {
                state.planned.down.insert(member)
            }
        }
        state.hasClientFault = faults.contains {
            $0.fault.link != nil && !$0.ends.allSatisfy(timeline.members.map(\.name).contains)
        }
        let best = state.planned
        var worst = best
        worst.down.formUnion(unobserved)
        for fault in faults where !fault.isVerified { worst.impair(by: fault) }
        // A store without a quorum cannot lose it, so all of its outages count.
        if !worst.possibleLeaders.isEmpty || !timeline.hasQuorums {
            state.hasQuorum = true
        } else if best.possibleLeaders.isEmpty, !best.members.isEmpty {
            state.hasQuorum = false
        }
        return state
    }
}

extension Reachability {
    /// Whether a member is down, frozen or cut off, apart from a loss of the quorum that affects all.
    func keepsOutOfService(_ member: String) -> Bool {
        if self.down.contains(member) || self.frozen.contains(member) { return true }
        let hasQuorum = !self.needsMajority || !self.possibleLeaders.isEmpty
        return hasQuorum && self.isCutOff(member)
    }
}

extension FaultRecord {
    /// Whether its effect shows in the events of processes.
    fileprivate var actsOnProcesses: Bool {
        self.fault.process != nil || self.fault.has(.cutsPower) || self.isOperation
    }

    /// A fault on some files only may or may not keep its member from working.
    fileprivate var isVerified: Bool {
        self.outcome != .ineffective && !self.isUnverified && self.fault.disk?.file == nil
    }
}

extension Range<Int64> {
    fileprivate var bounds: [Int64] { [self.lowerBound, self.upperBound] }
}
