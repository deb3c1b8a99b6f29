import Basics

/// Generates one random fault schedule for a nemesis.
struct ScheduleGenerator {
    private struct Active {
        var end: Int64
        var fault: Fault
    }

    /// The members may allow none of a sequence's choices.
    private static let sequenceDrawsMax = 40

    let nemesis: Nemesis
    /// Whether a fault may follow those that were drawn before it.
    var allows: (Fault, [Fault]) -> Bool = { _, _ in true }
    private(set) var roster: PlannedRoster
    /// The part of the roster that operations change.
    private var operated: PlannedRoster
    /// Whether an operation or a crash point was generated, after which times are only estimates.
    private var mayBeLate = false
    var random: SeededRandom
    private var active: [Active] = []
    /// The faults that its choices have given so far.
    private(set) var drawn: [Fault] = []
    /// The number of choices that it has tried in turn.
    private var turn = 0
    /// The member that the previous fault named.
    private var lastMember: String?
    /// The time by which the member whose process ended last should have its data again.
    private var recoveredAt: Int64 = 0
    /// The end of the last spell without load.
    private var loadedSince: Int64 = 0
    /// The time by which the last operation during faults should have finished.
    private var changedAt: Int64 = 0
    /// The end of the time without faults in which that operation can finish.
    private var calmUntil: Int64 = 0

    init(nemesis: Nemesis, members: [String], seed: UInt64) {
        self.nemesis = nemesis
        self.roster = PlannedRoster(members: members, releases: nemesis.releases ?? [])
        self.operated =
            nemesis.service.map { PlannedRoster(members: members, service: $0) } ?? self.roster
        self.random = SeededRandom(seed: seed)
    }

    mutating func steps(length: Int64) -> [ScheduledFault] {
        if let gap = self.nemesis.gap { return self.sequence(gap: gap) }
        let (opening, end) = (self.opening(), length - self.nemesis.quiet)
        if let steps = self.repeatedPattern(until: end) { return opening + steps }
        self.active = opening.compactMap { step in
            step.end.map { Active(end: $0, fault: step.fault) }
        }
        let closing = self.rotation(until: end)
        let last = closing.first?.at ?? end
        var steps = opening + self.networkFault(until: last) + closing
        var now = self.nemesis.start ?? self.firstTime(before: last)
        while now < last, !self.isComplete {
            self.active.removeAll { $0.end <= now }
            if now >= self.calmUntil,
                let step = self.spellWithoutLoad(at: now, last: last)
                    ?? self.step(at: now, last: last)
            {
                steps += [step] + self.triggers(for: step).filter { $0.at < last }
            }
            // An interval of no time would try every nanosecond.
            now += max(1_000_000, self.draw(from: self.nemesis.interval))
        }
        return steps
    }

    /// One interval, which in a short run is short enough to leave time for a fault.
    private mutating func firstTime(before last: Int64) -> Int64 {
        let time = self.draw(from: self.nemesis.interval)
        guard time < last else { return time }
        return max(self.nemesis.interval.lowerBound, min(time, last - self.nemesis.durationMin))
    }

    private var isComplete: Bool { self.drawn.count >= self.nemesis.stepsMax ?? .max }

    /// Steps that follow each other.
    ///
    /// Each waits for a healthy cluster, so only those are optional that may find nothing to act on.
    private mutating func sequence(gap: Int64) -> [ScheduledFault] {
        var steps: [ScheduledFault] = []
        for _ in 0..<Self.sequenceDrawsMax where !self.isComplete {
            self.active = []
            if let step = self.step(at: 0, last: .max) { steps.append(step) }
        }
        steps += self.lastStart()
        var time = self.nemesis.start ?? gap
        for (index, step) in steps.enumerated() {
            if let length = self.nemesis.leaseLength, step.duration == length,
                step.fault.targets.contains(.holder)
            {
                steps[index].duration = ScheduledFault.leaseTimeMin
                steps[index].outlastsLease = true
            }
            (steps[index].at, steps[index].isOptional) = (
                time, step.fault.mayFindNothing
            )
            time += (steps[index].duration ?? 0) + gap
        }
        return steps
    }

    /// Without writes the members' logs stay equal, so that each of them can win an election.
    private mutating func spellWithoutLoad(at now: Int64, last: Int64) -> ScheduledFault? {
        let fault = Fault.cutOfClients
        guard self.nemesis.cutsOffClients, let failover = self.nemesis.failover,
            now >= self.loadedSince + 6 * failover, now + 4 * failover <= last,
            self.hasRoom(for: fault), self.allows(fault, [])
        else { return nil }
        self.loadedSince = now + 4 * failover
        self.active.append(Active(end: self.loadedSince, fault: fault))
        return ScheduledFault(at: now, fault: fault, duration: 4 * failover, isOptional: true)
    }

    /// The states after some draws of a kind; empty if the members do not allow it.
    func after(_ kind: FaultKind) -> [ScheduleGenerator] {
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
        self.drawn.append(fault)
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
        guard let plain = self.fault(choice.kind) else { return nil }
        if let condition = choice.condition {
            return self.step(plain.aimed(at: [.trigger]), when: condition, at: now, for: duration)
        }
        guard var fault = self.aimed(plain) else { return nil }
        if let file = self.nemesis.diskFile { fault = fault.limited(to: file) }
        let goesAlone = self.goesAlone(fault)
        if goesAlone {
            guard now >= self.recoveredAt else { return nil }
            // In a run, a fault on a role waits for a late one on any member.
            if !fault.needsLeader { fault = fault.aimed(at: [.any]) }
        } else if self.mayEndQuorum, fault.canHitGroups, self.random.chance(0.2) {
            fault = fault.aimed(at: self.group())
        }
        // Only in a run that is too short for any whole fault does the quiet end cut one.
        let fits = self.nemesis.durationMin(of: choice) <= last - now
        guard fault.isInstant || fits || self.drawn.isEmpty,
            self.hasRoom(for: fault), self.allows(fault, self.drawn)
        else { return nil }
        let failover = self.nemesis.failover ?? 0
        if choice.isDuringFaults == true {
            // The lab's checks before an operation take some time.
            guard now >= self.changedAt, self.active.contains(where: { $0.end > now + failover })
            else { return nil }
            self.changedAt = now + 8 * failover
            self.calmUntil = self.active.map(\.end).reduce(now, max) + 2 * failover
        }
        if goesAlone { self.recoveredAt = now + (fault.isInstant ? 0 : duration) + 2 * failover }
        // Nobody knows yet who will lead: under the other faults there may be no leader to hit.
        self.mayBeLate =
            self.mayBeLate || fault.runsToCompletion || fault.has(.fillsQuota)
            || fault.process?.point != nil
        self.apply(fault)
        self.lastMember = fault.addedMember ?? fault.namedMembers.first ?? self.lastMember
        var step = ScheduledFault(
            at: now,
            fault: fault,
            isOptional: fault.needsLeader || fault.mayFindNothing || self.mayBeLate || self.isDense
                || self.nemesis.stepsMax != nil
        )
        step.isDuringFaults = choice.isDuringFaults
        guard !fault.isInstant else { return step }
        let end = min(now + duration, last)
        self.active.append(Active(end: end, fault: fault))
        step.duration = end - now
        return step
    }

    /// Its time is unknown, so it takes no room from other faults.
    private mutating func step(
        _ fault: Fault,
        when condition: FaultCondition,
        at now: Int64,
        for duration: Int64
    ) -> ScheduledFault? {
        guard !self.goesAlone(fault), self.allows(fault, self.drawn) else { return nil }
        self.apply(fault)
        var step = ScheduledFault(
            at: now,
            fault: fault,
            duration: fault.isInstant ? nil : duration,
            isOptional: true
        )
        step.condition = condition
        return step
    }

    private var isDense: Bool { self.nemesis.failover != nil }

    /// False if it has an operation that needs a quorum, and on whose result later steps may rely.
    private var mayEndQuorum: Bool {
        self.isDense
            && !self.nemesis.choices.contains {
                $0.weight > 0 && $0.isDuringFaults != true && FaultKind.operations.contains($0.kind)
                    && !$0.kind.traits.contains(.maintenance)
            }
    }

    private func goesAlone(_ fault: Fault) -> Bool {
        self.isDense && self.nemesis.endsOneAtATime && fault.endsProcesses
    }

    private func hasRoom(for fault: Fault) -> Bool {
        self.active.count < self.nemesis.overlap
            && !self.active.contains { self.isHindered(fault, by: $0.fault) }
            && (!(fault.isInstant && fault.link != nil) || self.active.isEmpty)
    }

    /// The order matters: a member may lose power while its disk is slow, but not the other way round.
    private func isHindered(_ fault: Fault, by other: Fault) -> Bool {
        guard !self.mayEndQuorum || fault.mayCollide(with: other) else { return false }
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
        if self.nemesis.takesChoicesInTurn {
            defer { self.turn += 1 }
            return self.nemesis.choices[self.turn % self.nemesis.choices.count]
        }
        var rest = self.random.below(total)
        for choice in self.nemesis.choices {
            if rest < choice.weight { return choice }
            rest -= choice.weight
        }
        return nil
    }

    /// Whole milliseconds where the range has any, because people read the schedule.
    mutating func draw(from range: ClosedRange<Int64>) -> Int64 {
        let width = Int(range.upperBound - range.lowerBound)
        let drawn = range.lowerBound + Int64(self.random.below(width + 1))
        return max(range.lowerBound, drawn - drawn % 1_000_000)
    }

    /// Nil for a fault that this many members do not allow.
    mutating func fault(_ kind: FaultKind) -> Fault? {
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
        var generator = FaultGenerator(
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
        defer { self.random = generator.random }
        return kind.draw(&generator)
    }

    mutating func shuffledMembers() -> [String] {
        var shuffled = self.roster.members
        for index in shuffled.indices.dropLast() {
            shuffled.swapAt(index, index + self.random.below(shuffled.count - index))
        }
        return shuffled
    }
}

extension Fault {
    static let cutOfClients = Fault.cut(.all, .clients, oneWay: false)

    /// Whether a healthy cluster may give it nothing to act on.
    fileprivate var mayFindNothing: Bool { self.needsTraffic || self.crashPoint != nil }

    package var endsProcesses: Bool {
        self.rules.mayEndProcesses || self.process != nil && !self.has(.freezes)
    }

    /// Whether it makes as much sense on any members, and on several at once, as on its own.
    package var canHitGroups: Bool {
        if case .around = self.link?.topology { return true }
        return self.mechanism == .process || self.has(.cutsPower) || self.has(.shiftsClocks)
    }
}
