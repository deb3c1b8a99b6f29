import Basics

/// The steps that a nemesis's settings add to those of its choices, or put in their place.
extension ScheduleGenerator {
    private static let millisecond: Int64 = 1_000_000

    func opening() -> [ScheduledFault] {
        switch self.nemesis.opening {
        case nil: return []
        case .functionTrial:
            return self.roster.members.prefix(1).map {
                let delay = Fault.delay(.member($0), by: 10 * Self.millisecond, at: .anyFunction)
                // The lab finds only functions that have run, so some requests come first.
                return Self.optional(delay, at: 300 * Self.millisecond, for: 500 * Self.millisecond)
            }
        case .snapshot:
            var isolation = Fault.isolate(.any)
            isolation.endsAtSnapshot = true
            return [Self.optional(isolation, at: self.nemesis.start ?? 0)]
        }
    }

    /// Nil unless the nemesis is dense and has a pattern.
    mutating func repeatedPattern(until last: Int64) -> [ScheduledFault]? {
        guard let pattern = self.nemesis.pattern, let failover = self.nemesis.failover else {
            return nil
        }
        switch pattern {
        case .heldThread(let point): return self.holds(at: point, failover: failover, until: last)
        case .staggeredOutage(let kind):
            guard let fault = self.fault(kind) else { return [] }
            return stride(from: 2 * failover, through: last - 5 * failover, by: Int(7 * failover))
                .flatMap { self.outage(by: fault, at: $0, failover: failover) }
        case .changingMajority:
            return stride(from: failover / 2, through: last - 7 * failover, by: Int(8 * failover))
                .flatMap { self.changeOfMajority(at: $0, failover: failover) }
        }
    }

    /// The second majority knows of the first one's last writes only from one member's disk.
    private mutating func changeOfMajority(at start: Int64, failover: Int64) -> [ScheduledFault] {
        let members = self.shuffledMembers().map(Target.member)
        let minority = (members.count - 1) / 2
        guard minority > 0 else { return [] }
        let quarter = failover / 4 / Self.millisecond * Self.millisecond
        let start = start / Self.millisecond * Self.millisecond
        let first = Fault.pause(.all).aimed(at: Array(members.prefix(minority)))
        let second = Fault.pause(.all).aimed(at: Array(members.dropFirst(minority + 1)))
        let loss = Fault(.powerLoss, DiskFault(.powerLoss, [members[minority]], dropsAll: true))
        return [
            Self.optional(first, at: start, for: 14 * quarter),
            Self.optional(loss, at: start + 12 * quarter, for: 3 * quarter),
            Self.optional(second, at: start + 13 * quarter, for: 15 * quarter),
        ]
    }

    /// A thread is held for longer than the isolation of its member that follows.
    ///
    /// Both steps have one time, so that a run starts the isolation when it has seen the hold.
    /// They name the member, because a hold may depose a leader. The members take turns,
    /// since the next leader is not known in advance.
    private func holds(
        at point: CrashPoint,
        failover: Int64,
        until last: Int64
    ) -> [ScheduledFault] {
        let hold = failover * 7 / 2 / Self.millisecond * Self.millisecond
        let members = self.roster.members.map(Target.member)
        let times = stride(from: failover, through: last - hold, by: Int(hold + failover))
        return times.enumerated().flatMap { turn, time in
            let member = members[turn % members.count]
            return [
                Self.optional(.delay(member, by: hold, at: point), at: time, for: hold),
                Self.optional(.isolate(member), at: time, for: 2 * failover),
            ]
        }
    }

    /// The old leader misses an election, and then meets members that know of it only from their files.
    private mutating func outage(
        by fault: Fault,
        at start: Int64,
        failover: Int64
    ) -> [ScheduledFault] {
        let half = failover / 2 / Self.millisecond * Self.millisecond
        let leader = 2 * failover + self.draw(from: half / 2...failover)
        let others = self.draw(from: half...failover)
        let spell = Self.optional(.cutOfClients, at: start, for: 5 * failover)
        return (self.nemesis.cutsOffClients ? [spell] : []) + [
            Self.optional(fault.aimed(at: [.leader]), at: start + half, for: leader),
            Self.optional(fault.aimed(at: [.all]), at: start + half + 2 * failover, for: others),
        ]
    }

    mutating func networkFault(until last: Int64) -> [ScheduledFault] {
        guard let network = self.nemesis.network, let failover = self.nemesis.failover, last > 0
        else { return [] }
        switch network {
        case .reordered:
            let fault = Fault.reorder(
                upTo: self.random.timeOnLogScale(in: failover / 2...failover * 3),
                duplicates: self.random.chance(0.5)
            )
            return [Self.optional(fault, at: 0, for: last)]
        case .slow:
            let latency = self.random.timeOnLogScale(in: failover / 5...failover * 3 / 5)
            let fault = Fault.slow(
                .all,
                .all,
                latencyMilliseconds: Double(latency / Self.millisecond),
                jitterMilliseconds: 0
            )
            // Few requests may succeed under it, and the checks need some.
            let start = last / 8 / Self.millisecond * Self.millisecond
            return [Self.optional(fault, at: start, for: last - start)]
        }
    }

    /// Pauses of the leader, after which clients may see the state of each member; at most half of the time.
    func rotation(until last: Int64) -> [ScheduledFault] {
        guard self.nemesis.rotatesLeader, let failover = self.nemesis.failover else { return [] }
        let turn = 3 * failover / Self.millisecond * Self.millisecond
        let count = min(Int64(self.roster.members.count), max(0, last) / 2 / max(1, turn))
        let length = turn / 3 / Self.millisecond * 2 * Self.millisecond
        return (0..<count).map {
            Self.optional(.pause(.leader), at: last - (count - $0) * turn, for: length)
        }
    }

    /// The maintenance without which a fault would not reach its crash point or its file.
    func triggers(for step: ScheduledFault) -> [ScheduledFault] {
        if step.fault.crashPoint == .group(.compaction) {
            // Reading a program's function table and attaching to it takes a while on a busy machine.
            let time = step.at + 1_000 * Self.millisecond
            return [Self.optional(Fault(.compact, .compact(revision: nil)), at: time)]
        }
        guard self.nemesis.diskFile == Nemesis.defragmentationCopy, step.fault.disk != nil,
            !step.fault.keepsDown
        else { return [] }
        // An added member may be a learner, which refuses a defragmentation.
        let added = self.drawn.compactMap(\.addedMember).map(Target.member)
        return step.fault.targets.filter { !added.contains($0) }.map {
            Self.optional(Fault(.defrag, .defrag([$0])), at: step.at + 100 * Self.millisecond)
        }
    }

    /// A start of all members, which shows whether their files agree with the state that they served.
    mutating func lastStart() -> [ScheduledFault] {
        // Only a minority may have damaged files, and it must be replaced with a quorum.
        guard self.nemesis.endsWithStart, !self.drawn.isEmpty,
            !self.drawn.contains(where: { $0.has(.damagesFiles) })
        else { return [] }
        if let upgrade = self.roster.rollingUpgrade, self.random.chance(0.4) {
            return [ScheduledFault(at: 0, fault: upgrade)]
        }
        guard self.random.chance(0.7) else { return [] }
        let fault: Fault = self.random.chance(0.5) ? .kill(.all, signal: 9) : .stop(.all)
        return [ScheduledFault(at: 0, fault: fault, duration: 200 * Self.millisecond)]
    }

    private static func optional(
        _ fault: Fault,
        at time: Int64,
        for duration: Int64? = nil
    ) -> ScheduledFault {
        ScheduledFault(at: time, fault: fault, duration: duration, isOptional: true)
    }
}
