import Faults
import Testing

@Suite struct NemesisTests {
    private static let members = ["n1", "n2", "n3"]
    private static let second: Int64 = 1_000_000_000
    private static let nemesis = Nemesis(
        choices: FaultKind.simulated.map { Nemesis.Choice($0, weight: 1) },
        interval: second...(2 * second),
        duration: second...(4 * second),
        overlap: 3,
        quiet: 3 * second
    )

    @Test func `a seed gives the schedule it always gave`() {
        let schedule = Self.nemesis.schedule(
            members: Self.members,
            length: 20 * Self.second,
            seed: 7
        )
        #expect(
            schedule.steps.map(\.description) == [
                "at 1.389s: kill @leader for 3.702s",
                "at 2.523s: isolate n3 for 1.31s",
                "at 4.402s: cut n3 n1 --one-way for 2.857s",
                "at 7.687s: restart n2",
                "at 9.33s: throttle n1 n2 170kB/s for 2.146s",
                "at 12.673s: cut n2 n1 for 2.711s",
                "at 14.136s: cut n3 n1 --one-way for 2.864s",
            ]
        )
    }

    @Test func `another seed gives another schedule`() {
        let one = Self.nemesis.schedule(members: Self.members, length: 60 * Self.second, seed: 1)
        let other = Self.nemesis.schedule(members: Self.members, length: 60 * Self.second, seed: 2)
        #expect(one != other)
    }

    @Test func `no more faults overlap than allowed, and all are healed before the quiet end`() {
        var deepest = 0
        for seed in UInt64(0)..<200 {
            let length = 120 * Self.second
            let steps = Self.nemesis.schedule(members: Self.members, length: length, seed: seed)
                .steps
            for step in steps {
                #expect((step.end ?? step.at) <= length - Self.nemesis.quiet)
                let active = steps.count { $0.at <= step.at && step.at < $0.end ?? $0.at }
                deepest = max(deepest, active)
            }
        }
        #expect(deepest == Self.nemesis.overlap)
    }

    @Test func `the quiet end cuts no fault below its least length`() {
        let nemesis = Nemesis(
            choices: [Nemesis.Choice(.pause, weight: 1), Nemesis.Choice(.cut, weight: 1)],
            interval: (2 * Self.second)...(3 * Self.second),
            duration: Self.second...(2 * Self.second),
            quiet: 2 * Self.second
        )
        // In the shorter run, only the least interval leaves time for a fault.
        for length in [5 * Self.second, 10 * Self.second] {
            for seed in UInt64(0)..<100 {
                let steps = nemesis.schedule(members: Self.members, length: length, seed: seed)
                    .steps
                #expect(!steps.isEmpty)
                #expect(steps.allSatisfy { nemesis.duration.contains($0.duration ?? 0) })
            }
        }
    }

    @Test func `process faults never overlap each other`() {
        for seed in UInt64(0)..<200 {
            let steps = Self.nemesis.schedule(
                members: Self.members,
                length: 120 * Self.second,
                seed: seed
            ).steps.filter(\.fault.hitsProcesses)
            for (one, next) in zip(steps, steps.dropFirst()) {
                #expect(one.end ?? one.at <= next.at)
            }
        }
    }

    @Test func `every kind with a weight is drawn and none without`() {
        var nemesis = Self.nemesis
        nemesis.choices.removeAll { $0.kind == .ring }
        let length = 3_000 * Self.second
        let steps = nemesis.schedule(members: Self.members, length: length, seed: 3).steps
        let kinds = Set(steps.map(\.fault.kind))
        #expect(kinds == Set(FaultKind.simulated).subtracting([.ring]))
    }

    @Test func `a kind's own duration wins over the nemesis's`() {
        let short: ClosedRange<Int64> = 300_000_000...1_400_000_000
        let pause = Nemesis.Choice(.pause, weight: 1, duration: short)
        let nemesis = Nemesis(choices: [pause], quiet: 0)
        let steps = nemesis.schedule(members: Self.members, length: 600 * Self.second, seed: 4)
            .steps
        #expect(steps.count > 50)
        #expect(steps.allSatisfy { short.contains($0.duration ?? 0) })
    }

    @Test func `one member alone gets no link fault`() {
        let length = 600 * Self.second
        let steps = Self.nemesis.schedule(members: ["n1"], length: length, seed: 5).steps
        #expect(!steps.isEmpty)
        #expect(steps.allSatisfy { $0.fault.hitsProcesses })
    }

    @Test func `an interval of no time fills the schedule, and comes to its end`() {
        let nemesis = Nemesis(
            choices: [Nemesis.Choice(.pause, weight: 1)],
            interval: 0...0,
            duration: Self.second...Self.second,
            quiet: 0
        )
        let steps = nemesis.schedule(members: Self.members, length: 3 * Self.second, seed: 6).steps
        #expect(steps.map(\.at) == [0, Self.second, 2 * Self.second])
    }

    @Test func `a sequence takes its allowed choices in turn, with a pause between them`() {
        var nemesis = Nemesis(
            choices: [.kill, .isolate, .add, .remove].map { Nemesis.Choice($0, weight: 1) },
            duration: Self.second...Self.second
        )
        (nemesis.gap, nemesis.stepsMax, nemesis.takesChoicesInTurn) = (Self.second, 3, true)
        let steps = nemesis.schedule(members: Self.members, length: 0, seed: 1) { fault, _ in
            fault.kind != .add
        }.steps
        #expect(steps.map(\.fault.kind) == [.kill, .isolate, .kill])
        #expect(steps.map(\.at) == [Self.second, 3 * Self.second, 5 * Self.second])
        #expect(steps.allSatisfy { !$0.isOptional })
    }

    @Test(arguments: [FaultKind.reset, .slowDisk, .delay], [false, true])
    func `a drawn fault that may find nothing to act on is optional`(
        kind: FaultKind,
        isSequence: Bool
    ) {
        var nemesis = Nemesis(choices: [Nemesis.Choice(kind, weight: 1)])
        if isSequence { (nemesis.gap, nemesis.stepsMax) = (Self.second, 3) }
        nemesis.avoidsLeader = true
        let steps = nemesis.schedule(members: Self.members, length: 60 * Self.second, seed: 1).steps
        #expect(!steps.isEmpty && steps.allSatisfy(\.isOptional))
    }

    @Test func `a fault that would outlast all time ends with it`() {
        let fault = ScheduledFault(at: Int64.max - 5, fault: .ring, duration: 9)
        #expect(fault.end == Int64.max)
    }

    @Test func `a schedule puts its faults in order of time`() {
        let late = ScheduledFault(at: 5, fault: .ring, duration: 4)
        let early = ScheduledFault(at: 1, fault: .pause(.leader))
        let schedule = FaultSchedule([late, early])
        #expect(schedule.steps == [early, late])
        #expect(schedule.end == 9)
    }
}

extension Fault {
    fileprivate var hitsProcesses: Bool {
        self.process != nil
    }
}
