import Basics
import Faults

extension SwarmOptions {
    /// The options of a short `MeasuredRun`: random latency and rates, overlapping faults and unplanned exits.
    package init(measured seed: UInt64) {
        let millisecond: Int64 = 1_000_000
        self.init(calm: seed)
        var random = SeededRandom(seed: seed &* 0x9E37_79B9_7F4A_7C15 ^ 0x5452_5554)
        self.isMeasured = true
        self.voters = random.pick([3, 3, 3, 3, 3, 3, 4, 5])
        self.electionTicks = random.pick([10, 10, 10, 20])
        self.preVote = random.chance(0.75)

        self.clients = random.pick([1, 3, 6])
        self.rate = random.pick([3, 10, 20, 40])
        self.clientTimeout = random.pick([1_000, 1_000, 3_000]) * millisecond
        self.latency = random.pick([100, 100, 2_000, 20_000, 60_000]) * 1_000
        self.jitter = random.upTo(self.latency / 2)
        self.cutHolds = random.pick([0, 1])

        self.faultPhase = 7_000 * millisecond
        self.operations = 0
        self.downTime = random.pick([500, 3_000]) * millisecond
        let frequent: [FaultKind] = [.kill, .pause, .isolate]
        self.nemesis = Nemesis(
            choices: FaultKind.simulated.map { .init($0, weight: frequent.contains($0) ? 5 : 1) },
            interval: 300 * millisecond...2_000 * millisecond,
            duration: 100 * millisecond...3_000 * millisecond,
            overlap: random.pick([1, 2, 3]),
            quiet: 0
        )
        let unplanned: [UnscheduledFaultKind] = [
            .kill, .power, .failedSync, .blackout, .pause, .cut,
        ]
        self.unscheduledFaults = UnscheduledFaultKind.allCases.map {
            unplanned.contains($0) && random.chance(0.25)
                ? random.pick([4, 10]) * 1_000_000_000 : 0
        }
        self.adminOperations = AdminOperationKind.allCases.map {
            $0 == .moveLeader && random.chance(0.25) ? 4_000 * millisecond : 0
        }
    }
}
