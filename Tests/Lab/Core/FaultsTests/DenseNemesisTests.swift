import Faults
import Testing

@Suite struct DenseNemesisTests {
    private static let second: Int64 = 1_000_000_000

    private func steps(
        failover: Int64 = Self.second,
        _ change: (inout Nemesis) -> Void = { _ in }
    ) -> [ScheduledFault] {
        var nemesis = Nemesis(choices: Nemesis.standardChoices)
        nemesis.pace(failover: failover)
        change(&nemesis)
        let members = (1...5).map { "n\($0)" }
        return nemesis.schedule(members: members, length: 500 * failover, seed: 7).steps
    }

    private static func choice(_ kind: FaultKind, when condition: FaultCondition) -> Nemesis.Choice
    {
        var choice = Nemesis.Choice(kind, weight: 8)
        choice.condition = condition
        return choice
    }

    @Test(arguments: [Self.second, 20 * Self.second])
    func `its times are multiples of the failover`(failover: Int64) {
        let steps = self.steps(failover: failover)
        let lengths = steps.dropLast(3).compactMap(\.duration)
        #expect(steps.count > 250 && steps.allSatisfy(\.isOptional))
        #expect(lengths.allSatisfy { (failover / 8...3 * failover).contains($0) })
        #expect(lengths.count { $0 < failover / 2 } > 50 && lengths.count { $0 > failover } > 100)
    }

    @Test func `it hits one member, the leader, a minority, a majority and all`() {
        let targets = self.steps().filter { $0.fault.kind == .kill }.map(\.fault.targets)
        #expect(targets.contains([.leader]) && Set(targets.map(\.count)) == [1, 2, 3, 5])
    }

    @Test func `process faults overlap only on different members`() {
        let steps = self.steps().filter { $0.fault.process != nil }
        let pairs = zip(steps, steps.dropFirst()).filter { $1.at < $0.end ?? 0 }
        #expect(!pairs.isEmpty && pairs.allSatisfy { !$0.fault.mayCollide(with: $1.fault) })
    }

    @Test func `it can end one process at a time, and leave time to recover`() {
        let kinds: [FaultKind] = [.kill, .stop, .restart, .failedSync]
        let steps = self.steps {
            $0.choices += kinds.map { Nemesis.Choice($0, weight: 2) }
            $0.choices.append(Self.choice(.kill, when: .log(text: "granted vote")))
            $0.endsOneAtATime = true
        }.filter { kinds.contains($0.fault.kind) }
        #expect(steps.count > 30 && steps.allSatisfy { $0.condition == nil })
        #expect(Set(steps.map(\.fault.targets)) == [[.leader], [.any]])
        for (earlier, later) in zip(steps, steps.dropFirst()) {
            #expect(later.at >= (earlier.end ?? earlier.at) + 2 * Self.second)
        }
    }

    @Test func `faults go on in spells without load, which take less than half of the time`() {
        let steps = self.steps { $0.cutsOffClients = true }
        let spells = steps.filter { $0.fault == .cut(.all, .clients, oneWay: false) }
        let length = spells.compactMap(\.duration).reduce(0, +)
        #expect((100 * Self.second...200 * Self.second).contains(length))
        let kills = steps.filter { $0.fault.kind == .kill }.map(\.at)
        #expect(spells.contains { kills.contains(where: ($0.at..<($0.end ?? .max)).contains) })
    }

    @Test func `every drawn fault can be read from its description`() throws {
        let kinds: [FaultKind] = [.stop, .restart, .delay, .powerLoss, .slow, .cut, .blackhole]
        let steps = self.steps {
            $0.choices += kinds.map { Nemesis.Choice($0, weight: 2) }
            $0.crashPoints = [nil, .anySync, .anyFunction]
            ($0.network, $0.strobesClocks, $0.cutsOffClients) = (.slow, true, true)
        }
        #expect(steps.count { $0.fault.process?.point != nil } > 30)
        for fault in steps.map(\.fault) { #expect(try Fault(parsing: "\(fault)") == fault) }
    }

    @Test(arguments: [("sync", true), ("write", true), ("sync:log", false), ("sync#9", false)])
    func `an optional step waits briefly for a call on any file`(text: String, isBrief: Bool) throws
    {
        let point = try CrashPoint(parsing: text)
        #expect(point.waitMax(isOptional: true) == (isBrief ? 3 : 30) * Self.second)
        #expect(point.waitMax(isOptional: false) == 30 * Self.second)
    }

    @Test(arguments: [("kill n1", true), ("defrag n1", true), ("remove n1", false)])
    func `an audited run skips faults and maintenance, but no other operation`(
        text: String,
        isSkipped: Bool
    ) throws {
        let step = ScheduledFault(at: 0, fault: try Fault(parsing: text), isOptional: true)
        #expect(step.mayBeSkipped(isAudited: false))
        #expect(step.mayBeSkipped(isAudited: true) == isSkipped)
    }

    @Test func `partitions go on while messages are reordered`() {
        let steps = self.steps { $0.network = .reordered }
        #expect(steps[0].fault.link?.effect.reorders == true && steps[0].end == 498 * Self.second)
        #expect(steps.contains { $0.fault.kind == .isolate })
    }

    @Test func `it aims at the writer of a log line`() {
        let aimed = self.steps { $0.choices.append(Self.choice(.kill, when: .log(text: "vote"))) }
            .filter { $0.condition != nil }
        #expect(aimed.count > 100 && aimed.allSatisfy { $0.fault.targets == [.trigger] })
    }

    @Test func `it can end by deposing as many leaders as there are members`() {
        let last = self.steps { $0.rotatesLeader = true }.suffix(5)
        #expect(last.allSatisfy { $0.fault == .pause(.leader) && $0.duration == 2 * Self.second })
    }

    @Test func `it isolates and heals the member whose thread is held`() {
        let steps = self.steps { $0.pattern = .heldThread(.anyFunction) }
        let holds = steps.filter { $0.fault.crashPoint == .anyFunction }
        let cuts = steps.filter { $0.fault.kind == .isolate }
        #expect(holds.count > 100 && steps.count == 2 * holds.count)
        #expect(zip(holds, cuts).allSatisfy { $0.at == $1.at && $1.end ?? .max < $0.end ?? 0 })
        #expect(holds.allSatisfy { $0.fault.threadDelay?.latency == $0.duration })
        let members = holds.flatMap(\.fault.namedMembers)
        #expect(members == cuts.flatMap(\.fault.namedMembers) && Set(members).count == 5)
    }

    @Test func `the leader is still down when the others follow, and returns before or after them`()
    {
        let steps = self.steps { $0.pattern = .staggeredOutage(.kill) }
        let pairs = zip(steps, steps.dropFirst()).filter { $0.0.fault.targets == [.leader] }
        #expect(pairs.count > 50 && pairs.allSatisfy { $0.1.fault.targets == [.all] })
        #expect(pairs.allSatisfy { $0.at + 2 * Self.second == $1.at && $1.at < $0.end ?? 0 })
        #expect(Set(pairs.map { $0.end ?? 0 < $1.end ?? 0 }).count == 2)
    }

    @Test func `members change only under a fault, and with time between the changes`() {
        let steps = self.steps {
            $0.choices.append(Nemesis.Choice(.replace, weight: 8))
            $0.choices[$0.choices.count - 1].isDuringFaults = true
        }
        let changes = steps.filter { $0.fault.kind == .replace }
        #expect(changes.count > 20 && changes.allSatisfy { $0.isDuringFaults == true })
        for time in changes.map(\.at) {
            #expect(steps.contains { $0.at < time && time < $0.end ?? 0 })
            let healed = steps.filter { $0.at <= time }.compactMap(\.end).reduce(time, max)
            #expect(!steps.contains { time < $0.at && $0.at < healed + 2 * Self.second })
        }
        #expect(zip(changes, changes.dropFirst()).allSatisfy { $1.at - $0.at >= 8 * Self.second })
    }

    @Test func `beside an operation that needs a quorum, it kills one member at a time`() {
        let kills = self.steps { $0.choices.append(Nemesis.Choice(.replace, weight: 1)) }
            .filter { $0.fault.kind == .kill }
        #expect(kills.count > 10 && kills.allSatisfy { $0.fault.targets.count == 1 })
        #expect(zip(kills, kills.dropFirst()).allSatisfy { $0.end ?? 0 <= $1.at })
    }

    @Test func `a member can lose power while its disk is slow`() {
        let steps = self.steps {
            $0.choices = [
                Nemesis.Choice(.slowDisk, weight: 1), Nemesis.Choice(.powerLoss, weight: 1),
            ]
        }
        let pairs = zip(steps, steps.dropFirst()).filter { $1.at < $0.end ?? 0 }
        #expect(pairs.contains { $0.fault.kind == .slowDisk && $1.fault.targets == [.all] })
    }

    @Test func `it can force a snapshot, and wait for it with a few faults`() {
        let steps = self.steps {
            $0.choices = [Self.choice(.kill, when: .activity(.sendingSnapshot))]
            ($0.opening, $0.stepsMax) = (.snapshot, 3)
        }
        let faults = steps.map { "\($0.fault)" }
        #expect(
            faults == ["isolate @any --until snapshot"] + repeatElement("kill @trigger", count: 3)
        )
    }

    @Test func `the trial of a function follows some load, and has its member to itself`() throws {
        let steps = self.steps { ($0.opening, $0.start) = (.functionTrial, 0) }
        let trial = try #require(steps.first { $0.fault.crashPoint == .anyFunction })
        let others = steps.filter { $0 != trial && $0.at < trial.end ?? 0 }
        #expect(trial.at > 0 && !others.contains { $0.fault.mayCollide(with: trial.fault) })
    }

    @Test func `a defragmentation follows each fault on its copy`() {
        let steps = self.steps {
            $0.choices = [Nemesis.Choice(.slowDisk, weight: 1)]
            $0.diskFile = Nemesis.defragmentationCopy
        }
        let (faults, triggers) = (
            steps.filter { "\($0.fault)".contains("db.tmp") },
            steps.filter { $0.fault.kind == .defrag }
        )
        #expect(triggers.count > 100)
        #expect(zip(faults, triggers).allSatisfy { $0.fault.targets == $1.fault.targets })
    }

    @Test(arguments: [false, true])
    func `it strobes clocks only on request`(strobes: Bool) {
        let steps = self.steps { $0.strobesClocks = strobes }
        #expect(steps.contains { $0.fault.clock?.strobe != nil } == strobes)
    }

    @Test(arguments: [
        "clock n1 +30s --strobe 50ms", "delay n1 1s --at call:*",
        "slow @all @all 2s --reorder --duplicate", "slow n1 @clients 1s --reorder",
        "kill n1 --at call:apply#2", "delay n1 1s --at call:Raft::apply",
    ])
    func `its faults are read as they are written`(text: String) throws {
        #expect("\(try Fault(parsing: text))".replacing(/['"]/, with: "") == text)
    }

    @Test(arguments: [
        "slow n1 n2 1s --duplicate", "slow n1 @clients 1s --reorder --duplicate",
        "slow c1 n2 1s --reorder --duplicate", "slow n1 n2 1s+-1ms --reorder",
    ])
    func `a reordering that could mislead is refused`(text: String) {
        #expect(throws: FaultSyntaxError.self) { try Fault(parsing: text) }
    }
}
