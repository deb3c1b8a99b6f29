import Checkers
import TestSupport
import CheckerSupport
import Histories
import Platform
import Simulator
import Testing
import Verdicts
import Workloads

/// The checkers on histories with foreign writes; with `TERN_THOROUGH` set, on many more.
@Suite struct ForeignHistoryTests {

    private func simulate(_ kind: WorkloadOptions.Kind, _ options: SwarmOptions) -> SimulationResult
    {
        var options = options
        (options.workload.kind, options.workload.ttl) = (kind, 1)
        (options.faultPhase, options.operations, options.rate) = (4_000_000_000, 200, 50)
        return Simulation.run(options)
    }

    @Test func `the sweep agrees with exhaustive search`() {
        let count = TestMachine.isThorough ? 300_000 : 2_000
        let agreement = Agreement.on(seeds: 0..<UInt64(count), hasForeignWrites: true)
        #expect(agreement.disagreements.isEmpty && agreement.undecided == 0, "\(agreement)")
        #expect(agreement.linearizable > count * 2 / 5 && agreement.notLinearizable > count / 10)
    }

    @Test(arguments: [WorkloadOptions.Kind.register, .kubernetes, .watch, .lease])
    func `a simulated run with faults is not violated`(kind: WorkloadOptions.Kind) {
        let seeds: ClosedRange<UInt64> = TestMachine.isThorough ? 1...60 : 3...3
        var undecided: [String] = []
        for seed in seeds {
            let result = self.simulate(kind, SwarmOptions(drawnFrom: seed))
            let verdict = RunEvaluation(
                of: result.history.amongForeignWrites(seed: seed),
                against: result.expectations
            )
            #expect(verdict.status != .violated, "seed \(seed): \(verdict.evidence)")
            if verdict.status == .inconclusive {
                undecided.append("seed \(seed): \(verdict.sentence)")
            }
        }
        #expect(undecided.count <= seeds.count / 100, "\(undecided)")
    }

    @Test func `a watch that skips an event is violated`() throws {
        var history = self.simulate(.watch, SwarmOptions(calm: 1)).history.amongForeignWrites(
            seed: 1
        )
        let message = try #require(
            history.watchBatches.firstIndex { $0.watch == 0 && !$0.events.isEmpty }
        )
        let revision = history.watchEvents[history.watchBatches[message].events.lowerBound].keyValue
            .modRevision
        history.watchBatches.remove(at: message)
        let finding = RunEvaluation(of: history, against: .undeclared).outcome.violations.first
        #expect(finding?.name.hasPrefix("watch-") == true)
        #expect(
            finding?.detail.contains("at revision \(revision)") == true,
            "\(finding?.detail ?? "")"
        )
    }
}
