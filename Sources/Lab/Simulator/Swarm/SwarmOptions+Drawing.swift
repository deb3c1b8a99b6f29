import Basics
import Faults
import Workloads

extension SwarmOptions {
    package init(drawnFrom seed: UInt64) {
        self.init(calm: seed)
        // A stream of its own: what a run draws while it runs does not depend on these draws.
        var random = SeededRandom(seed: seed &* 0x9E37_79B9_7F4A_7C15 ^ 0x5741_524D)
        self.drawCluster(&random)
        self.drawClients(&random)
        self.drawWorld(&random)
        self.drawFaults(&random)
        self.drawAdminOperations(&random)
        if random.chance(0.5) { self.triggeredFault = random.pick([0.3, 0.9]) }
        self.promotion = random.pick([0.1, 0.7])
        self.damagesLearners = random.chance(0.25)
        self.removalPartition = random.pick([0, 0.7])
        self.killNewLeader = random.pick([0, 0, 0.6])
        self.appendBytesMax = random.pick([1, 1 << 20])
        self.isolateLeader = random.pick([0, 0.7])
        self.upgrades = random.chance(0.25)
        self.drawAccidents(&random)
        // Drawn last, so that a stored seed of another workload stays the run that it was.
        if random.chance(0.5), self.workload.kind == .register { self.workload.kind = .users }
        self.usesTokens = random.chance(0.5)
        self.drawStalls(&random)
        self.drawSlowLink(&random)
        self.redirects = seed % 3 == 2
        self.isRestored = seed % 5 == 1
        self.groupsWrites = seed % 7 > 4
        self.tearsReconfigurations =
            (1...4).contains(seed % 11) && self.contains(.adminOperation(.reconfigure))
        self.losesMinority = seed % 13 < 7 && self.contains(.adminOperation(.reconfigure))
        if seed % 4 == 0, self.contains(.unscheduledFault(.stalledDisk)) {
            self.backlogBytesMax = 8_192
        }
        if (13...14).contains(seed % 17) { self.drawDistance(&random) }
    }

    private mutating func drawCluster(_ random: inout SeededRandom) {
        self.voters = random.pick([3, 3, 3, 3, 3, 5, 5, 1, 2, 4, 6, 7])
        let tick = random.pick([(10, 10, 1), (10, 10, 1), (20, 20, 2), (10, 15, 1), (50, 50, 5)])
        (self.ticksPerSecond, self.electionTicks, self.heartbeatTicks) = tick
        self.preVote = random.chance(0.85)
        self.snapshotCount = random.pick([10, 30, 100, 300, 1_000, 10_000])
        self.snapshotCatchUp = random.pick([0, 5, 50, 500, 5_000])
        self.snapshotsKept = random.pick([1, 2, 5])
        self.segmentBytes = random.pick([4_096, 8_192, 16_384, 65_536])
        self.commitTicks = UInt64(random.pick([1, 1, 2, 20]))
        self.leaseCheckpointTicks = random.chance(0.3) ? UInt64(2 * self.ticksPerSecond) : 0
    }

    private mutating func drawClients(_ random: inout SeededRandom) {
        self.workload.kind = random.pick([
            .register, .register, .lease, .kubernetes, .kubernetes, .watch, .watch, .watch,
            .lease, .lease,
        ])
        self.workload.keys = random.pick([2, 5, 10, 30])
        self.workload.valueSize = random.pick([1, 16, 200])
        self.clients = random.pick([3, 6, 10, 20])
        self.rate = random.pick([90, 100, 120, 160])
        self.clientTimeout = random.pick([500, 1_000, 3_000, 8_000]) * 1_000_000
        self.drawWatches(&random)
    }

    private mutating func drawWatches(_ random: inout SeededRandom) {
        self.workload.watchers = random.pick([1, 3, 6])
        self.workload.ttl = random.pick([1, 2, 5])
        self.watchWindow = random.pick([1, 3, 100])
        self.readTime = random.pick([0, 0, 5_000_000, 200_000_000])
        let seconds = random.pick([1, 5, 600])
        self.watchProgressTicks = UInt64(seconds * self.ticksPerSecond)
        self.watchFragmentBytes = random.pick([300, 1_572_864])
    }

    private mutating func drawWorld(_ random: inout SeededRandom) {
        self.latency = random.pick([20_000, 100_000, 500_000, 5_000_000])
        self.jitter = self.latency * random.pick([0, 1, 3])
        if random.chance(0.4) { self.loss = random.pick([0.001, 0.01, 0.05, 0.2]) }
        if random.chance(0.4) { self.repetition = random.pick([0.001, 0.01, 0.05, 0.3]) }
        if random.chance(0.4) { self.reordering = random.pick([0.001, 0.01, 0.1]) }
        self.cutHolds = random.pick([0, 0.5, 1])
        self.turnDelay = random.pick([5_000, 50_000, 1_000_000])
        self.syncTime = random.pick([100_000, 1_000_000, 10_000_000])
        self.commitTime = random.pick([200_000, 5_000_000, 100_000_000])
        self.downTime = random.pick([500_000_000, 3_000_000_000, 15_000_000_000])
    }

    private mutating func drawFaults(_ random: inout SeededRandom) {
        for (kindIndex, kind) in UnscheduledFaultKind.allCases.enumerated() {
            // Accidents and stalls are drawn last.
            guard ![.lostDisk, .olderCopy, .stalledDisk].contains(kind), random.chance(0.45) else {
                continue
            }
            self.unscheduledFaults[kindIndex] = random.pick([1, 3, 10, 30]) * 1_000_000_000
        }
        // Where a clock jumps, a lease may end at any time.
        if self.workload.kind == .lease, random.chance(0.8) {
            self.leaveOut(.unscheduledFault(.jump))
        }
        // A cluster that is never up shows nothing.
        self.space(.kill, by: self.downTime / 2)
        self.space(.power, by: self.downTime / 2)
        self.space(.pause, by: 2_000_000_000)
        self.space(.failedSync, by: self.downTime / 2)
        self.space(.blackout, by: 10_000_000_000 + 2 * self.downTime)
        guard random.chance(0.75) else { return }
        var choices: [Nemesis.Choice] = []
        for kind in FaultKind.simulated where random.chance(0.5) {
            choices.append(Nemesis.Choice(kind, weight: random.pick([1, 2, 5])))
        }
        let interval = random.pick([300, 1_000, 4_000]) as Int64 * 1_000_000
        let length = random.pick([200, 1_000, 6_000]) as Int64 * 1_000_000
        self.nemesis = Nemesis(
            choices: choices,
            interval: interval...(2 * interval),
            duration: length...(3 * length),
            overlap: random.pick([1, 2, 4]),
            quiet: 0
        )
    }

    /// Accidents with all of a member's data happen where data get lost anyway: the operator of such a run
    /// removes only those that died.
    private mutating func drawAccidents(_ random: inout SeededRandom) {
        let destroying = UnscheduledFaultKind.allCases.filter(\.destroysData)
        guard destroying.contains(where: { self.contains(.unscheduledFault($0)) }),
            random.chance(0.7)
        else {
            return
        }
        // Damage would leave few members to strike: it stays until they start again.
        if random.chance(0.4) { for kind in destroying { self.leaveOut(.unscheduledFault(kind)) } }
        for (kindIndex, kind) in UnscheduledFaultKind.allCases.enumerated() {
            guard kind == .lostDisk || kind == .olderCopy, random.chance(0.7) else { continue }
            self.unscheduledFaults[kindIndex] = random.pick([1, 3, 10]) * 1_000_000_000
            self.space(kind, by: self.downTime / 2)
        }
    }

    private mutating func drawStalls(_ random: inout SeededRandom) {
        guard random.chance(0.45),
            let kindIndex = UnscheduledFaultKind.allCases.firstIndex(of: .stalledDisk)
        else { return }
        // A leader can be blamed for keeping its place only while its followers stay healthy for many seconds.
        let isAlone = random.chance(0.15) && self.voters >= 3
        if isAlone {
            let parts: [SwarmPart] = [
                .isolateLeader, .killNewLeader, .triggeredFaults, .loss,
                .adminOperation(.moveLeader), .adminOperation(.reconfigure),
            ]
            for part in parts + UnscheduledFaultKind.allCases.map(SwarmPart.unscheduledFault) {
                self.leaveOut(part)
            }
            self.nemesis = nil
        }
        self.unscheduledFaults[kindIndex] = (isAlone ? 10 : random.pick([10, 20])) * 1_000_000_000
    }

    /// Other faults would interrupt the catch-up before its time limit.
    private mutating func drawSlowLink(_ random: inout SeededRandom) {
        guard random.chance(0.05), self.voters >= 3 else { return }
        for part in SwarmPart.allCases where part != .adminOperation(.compact) {
            self.leaveOut(part)
        }
        self.bandwidth = random.pick([1, 2]) << 20
        self.snapshotPadding = random.pick([1, 2]) << 20
        self.snapshotCount = random.pick([10, 30])
        self.snapshotCatchUp = random.pick([0, 5, 50])
    }

    /// With the other latencies, a message takes up to a third of the election timeout.
    private mutating func drawDistance(_ random: inout SeededRandom) {
        let election = Int64(self.electionTicks) * 1_000_000_000 / Int64(self.ticksPerSecond)
        let most = election / 3 - self.latency - self.jitter
        self.distance = random.chance(0.5) ? most : most - random.upTo(most - 1)
        self.variesDistance = random.chance(0.3)
    }

    /// Raises the mean interval of an unscheduled fault to at least `time`.
    private mutating func space(_ kind: UnscheduledFaultKind, by time: Int64) {
        guard let kindIndex = UnscheduledFaultKind.allCases.firstIndex(of: kind),
            self.unscheduledFaults[kindIndex] > 0
        else {
            return
        }
        self.unscheduledFaults[kindIndex] = max(self.unscheduledFaults[kindIndex], time)
    }

    private mutating func drawAdminOperations(_ random: inout SeededRandom) {
        for kind in AdminOperationKind.allCases.indices where random.chance(0.6) {
            self.adminOperations[kind] = random.pick([500, 2_000, 10_000]) * 1_000_000
        }
    }
}

extension SeededRandom {
    mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[self.below(elements.count)]
    }

    /// From 0 up to and including `bound`.
    mutating func upTo(_ bound: Int64) -> Int64 {
        bound <= 0 ? 0 : Int64(self.below(Int(bound) + 1))
    }
}
