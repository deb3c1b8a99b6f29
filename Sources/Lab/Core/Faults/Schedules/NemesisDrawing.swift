import Basics

/// The state of a nemesis while it draws one schedule.
struct NemesisDrawing {
    private struct Active {
        var end: Int64
        var fault: Fault
    }

    let nemesis: Nemesis
    private var roster: PlannedRoster
    /// The part of the roster that operations change.
    private var operated: PlannedRoster
    /// Whether an operation or a crash point was generated, after which times are only estimates.
    private var mayBeLate = false
    var random: SeededRandom
    private var active: [Active] = []
    /// The member that the previous fault named.
    private var lastMember: String?
    /// The time by which the member whose process ended last should have its data again.
    private var recoveredAt: Int64 = 0
    /// The end of the last spell without load.
    private var loadedSince: Int64 = 0

    init(nemesis: Nemesis, members: [String], seed: UInt64) {
        self.nemesis = nemesis
        self.roster = PlannedRoster(members: members, releases: nemesis.releases ?? [])
        self.operated =
            nemesis.service.map { PlannedRoster(members: members, service: $0) } ?? self.roster
        self.random = SeededRandom(seed: seed)
    }

    mutating func steps(length: Int64) -> [ScheduledFault] {
        if let point = self.nemesis.heldPoint, let failover = self.nemesis.failover {
            return Self.holds(at: point, failover: failover, until: length - self.nemesis.quiet)
        }
        let closing = self.rotation(until: length - self.nemesis.quiet)
        let last = closing.first?.at ?? length - self.nemesis.quiet
        var steps = self.reordering(until: last) + closing
        var now = self.draw(from: self.nemesis.interval)
        while now < last {
            self.active.removeAll { $0.end <= now }
            if let step = self.spellWithoutLoad(at: now, last: last)
                ?? self.step(at: now, last: last)
            {
                steps += [step] + self.trigger(for: step, last: last)
            }
            // An interval of no time would try every nanosecond.
            now += max(1_000_000, self.draw(from: self.nemesis.interval))
        }
        return steps
    }

    /// A thread of the leader is held for longer than the isolation that follows.
    ///
    /// Each step finds the leader by itself, so a hold that stops the heartbeats gets the successor isolated.
    private static func holds(
        at point: CrashPoint,
        failover: Int64,
        until last: Int64
    ) -> [ScheduledFault] {
        // The lab usually needs this long to find a function and hold its thread.
        let lead: Int64 = 700_000_000
        let hold = lead + 3 * failover
        return stride(from: failover, through: last - hold, by: Int(hold + failover)).flatMap {
            [
                ScheduledFault(
                    at: $0,
                    fault: .delay(.leader, by: hold, at: point),
                    duration: hold,
                    isOptional: true
                ),
                ScheduledFault(
                    at: $0 + lead,
                    fault: .isolate(.leader),
                    duration: 2 * failover,
                    isOptional: true
                ),
            ]
        }
    }

    /// Without writes the members' logs stay equal, so that each of them can win an election.
    private mutating func spellWithoutLoad(at now: Int64, last: Int64) -> ScheduledFault? {
        let fault = Fault.cut(.all, .clients, oneWay: false)
        guard self.nemesis.cutsOffClients, let failover = self.nemesis.failover,
            now >= self.loadedSince + 6 * failover, now + 4 * failover <= last,
            self.hasRoom(for: fault)
        else { return nil }
        self.loadedSince = now + 4 * failover
        self.active.append(Active(end: self.loadedSince, fault: fault))
        return ScheduledFault(at: now, fault: fault, duration: 4 * failover, isOptional: true)
    }

    private mutating func reordering(until last: Int64) -> [ScheduledFault] {
        guard self.nemesis.reorders, let failover = self.nemesis.failover, last > 0 else {
            return []
        }
        let fault = Fault.reorder(
            upTo: self.random.timeOnLogScale(in: failover / 2...failover * 3),
            duplicates: self.random.chance(0.5)
        )
        return [ScheduledFault(at: 0, fault: fault, duration: last, isOptional: true)]
    }

    /// Pauses of the leader, after which clients may see the state of each member; at most half of the time.
    private func rotation(until last: Int64) -> [ScheduledFault] {
        guard self.nemesis.rotatesLeader, let failover = self.nemesis.failover else { return [] }
        let turn = 3 * failover / 1_000_000 * 1_000_000
        let count = min(Int64(self.roster.members.count), max(0, last) / 2 / max(1, turn))
        return (0..<count).map {
            ScheduledFault(
                at: last - (count - $0) * turn,
                fault: .pause(.leader),
                duration: turn / 3_000_000 * 2_000_000,
                isOptional: true
            )
        }
    }

    /// The states after some draws of a kind; empty if the members do not allow it.
    func after(_ kind: FaultKind) -> [NemesisDrawing] {
        (UInt64(0)..<8).compactMap { seed in
            var next = self
            next.random = SeededRandom(seed: seed)
            guard let fault = next.fault(kind) else { return nil }
            next.apply(fault)
            return next
        }
    }

    private mutating func apply(_ fault: Fault) {
        self.roster.apply(fault)
        self.operated.apply(fault)
    }

    /// The compaction without which a fault would not reach its crash point.
    private func trigger(for step: ScheduledFault, last: Int64) -> [ScheduledFault] {
        // Reading a program's function table and attaching to it takes a while on a busy machine.
        let time = step.at + 1_000_000_000
        guard step.fault.crashPoint == .group(.compaction), time < last else { return [] }
        return [
            ScheduledFault(
                at: time,
                fault: Fault(.compact, .compact(revision: nil)),
                isOptional: true
            )
        ]
    }

    /// The fault on one of the nemesis's targets; nil if it suits none.
    private mutating func aimed(_ fault: Fault) -> Fault? {
        if let targets = self.nemesis.targets, !targets.isEmpty,
            let target = targets[self.random.below(targets.count)]
        {
            let aimed = fault.aimed(at: [target] + fault.targets.dropFirst())
            let isDependency = self.nemesis.dependencies?.contains("\(target)") ?? false
            if aimed.suits(services: { $0 == target }), aimed.link == nil || !isDependency {
                return aimed
            }
            guard targets.contains(nil) else { return nil }
        }
        return self.addingCrashPoint(to: fault)
    }

    private mutating func addingCrashPoint(to fault: Fault) -> Fault {
        guard fault.kind.options.contains(where: { $0.name == FaultOption.point.name }) else {
            return fault
        }
        let points = (self.nemesis.crashPoints ?? []).filter {
            $0 != nil || !fault.has(.actsOnlyAtPoint)
        }
        return points.isEmpty ? fault : fault.at(points[self.random.below(points.count)])
    }

    /// Every draw is made whether or not its result can be used, so that one conflict does not shift
    /// the rest of the schedule.
    private mutating func step(at now: Int64, last: Int64) -> ScheduledFault? {
        guard let choice = self.choice() else { return nil }
        let duration = self.duration(of: choice)
        guard var fault = self.fault(choice.kind).flatMap({ self.aimed($0) }) else { return nil }
        let goesAlone = self.isDense && self.nemesis.endsOneAtATime && fault.endsProcesses
        if goesAlone {
            guard now >= self.recoveredAt else { return nil }
            // In a run, a fault on a role waits for a late one on any member.
            if !fault.needsLeader { fault = fault.aimed(at: [.any]) }
        }
        let mayHitOthers = fault.canHitGroups && !goesAlone
        if let text = self.nemesis.logText, mayHitOthers, self.random.chance(0.5) {
            var step = ScheduledFault(
                at: now,
                fault: fault.aimed(at: [.trigger]),
                duration: fault.isInstant ? nil : duration,
                isOptional: true
            )
            step.condition = .log(text: text)
            return step
        }
        if self.isDense, mayHitOthers, self.random.chance(0.2) {
            fault = fault.aimed(at: self.group())
        }
        guard self.hasRoom(for: fault) else { return nil }
        if goesAlone, let failover = self.nemesis.failover {
            self.recoveredAt = now + (fault.isInstant ? 0 : duration) + 2 * failover
        }
        // Nobody knows yet who will lead: under the other faults there may be no leader to hit.
        self.mayBeLate =
            self.mayBeLate || fault.runsToCompletion || fault.has(.fillsQuota)
            || fault.process?.point != nil
        self.apply(fault)
        self.lastMember = fault.addedMember ?? fault.namedMembers.first ?? self.lastMember
        var step = ScheduledFault(
            at: now,
            fault: fault,
            isOptional: fault.needsLeader || self.mayBeLate || self.isDense
        )
        guard !fault.isInstant else { return step }
        let end = min(now + duration, last)
        self.active.append(Active(end: end, fault: fault))
        step.duration = end - now
        return step
    }

    private var isDense: Bool { self.nemesis.failover != nil }

    private func hasRoom(for fault: Fault) -> Bool {
        self.active.count < self.nemesis.overlap
            && !self.active.contains { self.isHindered(fault, by: $0.fault) }
            && (!(fault.isInstant && fault.link != nil) || self.active.isEmpty)
    }

    private func isHindered(_ fault: Fault, by other: Fault) -> Bool {
        guard !self.isDense else { return fault.mayCollide(with: other) }
        return fault.rules.conflicts(with: other.rules)
            || other.has(.excludesLaterFaults) && fault.conflicts(with: other)
    }

    /// Half of a dense nemesis's faults outlast a failover, and the others may be much shorter.
    private mutating func duration(of choice: Nemesis.Choice) -> Int64 {
        let range = choice.duration ?? self.nemesis.duration
        guard let failover = self.nemesis.failover, range.contains(failover) else {
            return self.draw(from: range)
        }
        return self.random.timeOnLogScale(
            in: self.random.chance(0.5) ? failover...range.upperBound : range.lowerBound...failover
        )
    }

    /// The largest minority, a bare majority, or all members.
    private mutating func group() -> [Target] {
        let members = self.shuffledMembers()
        let sizes = [max(1, (members.count - 1) / 2), members.count / 2 + 1, members.count]
        return members.prefix(sizes[self.random.below(sizes.count)]).sorted().map(Target.member)
    }

    private mutating func choice() -> Nemesis.Choice? {
        let total = self.nemesis.choices.reduce(0) { $0 + $1.weight }
        guard total > 0 else { return nil }
        var rest = self.random.below(total)
        for choice in self.nemesis.choices {
            if rest < choice.weight { return choice }
            rest -= choice.weight
        }
        return nil
    }

    /// Whole milliseconds where the range has any, because people read the schedule.
    private mutating func draw(from range: ClosedRange<Int64>) -> Int64 {
        let width = Int(range.upperBound - range.lowerBound)
        let drawn = range.lowerBound + Int64(self.random.below(width + 1))
        return max(range.lowerBound, drawn - drawn % 1_000_000)
    }

    /// Nil for a fault that this many members do not allow.
    private mutating func fault(_ kind: FaultKind) -> Fault? {
        let roster = FaultKind.operations.contains(kind) ? self.operated : self.roster
        var shuffled = self.shuffledMembers().filter(roster.members.contains)
        var aimsAtLeader = self.random.chance(0.5) && self.nemesis.avoidsLeader != true
        if let affinity = self.nemesis.affinity, self.random.chance(affinity),
            let index = shuffled.firstIndex(where: { $0 == self.lastMember })
        {
            shuffled.swapAt(0, index)
            aimsAtLeader = false
        }
        let flip = self.random.chance(0.5)
        let measure = self.random.below(20) * 10 + 10
        guard let first = shuffled.first else { return nil }
        var drawing = FaultDrawing(
            roster: roster,
            members: shuffled,
            victim: aimsAtLeader ? .leader : .member(first),
            flip: flip,
            measure: measure,
            isOnService: self.nemesis.service != nil,
            failover: self.nemesis.failover,
            strobesClocks: self.nemesis.strobesClocks,
            random: self.random
        )
        defer { self.random = drawing.random }
        return kind.draw(&drawing)
    }

    private mutating func shuffledMembers() -> [String] {
        var shuffled = self.roster.members
        for index in shuffled.indices.dropLast() {
            shuffled.swapAt(index, index + self.random.below(shuffled.count - index))
        }
        return shuffled
    }
}

extension Fault {
    fileprivate var endsProcesses: Bool {
        self.rules.mayEndProcesses || self.process != nil && !self.has(.freezes)
    }

    /// Whether it makes as much sense on any members, and on several at once, as on its own.
    fileprivate var canHitGroups: Bool {
        if case .around = self.link?.topology { return true }
        return self.mechanism == .process || self.has(.cutsPower) || self.has(.shiftsClocks)
    }
}
