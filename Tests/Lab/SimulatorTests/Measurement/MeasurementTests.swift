import Faults
import Histories
import LabEvents
import Platform
import Simulator
import Testing
import Timelines
import Verdicts

/// The lab's times and failed requests, compared with what the simulator knows.
@Suite struct MeasurementTests {
    /// Their leaders return for a moment, or are hidden by another claimant.
    private static let hardSeeds: [UInt64] = [92, 123, 214, 343, 400]

    /// `scripts/accept elections` asks for 500 seeds.
    private static var seeds: [UInt64] {
        let first = Environment.get("TERN_MEASURED_FIRST").flatMap { UInt64($0) } ?? 1
        let count = Environment.get("TERN_MEASURED_SEEDS").flatMap { UInt64($0) }
        return Array(first..<first + (count ?? 8)) + (count == nil ? Self.hardSeeds : [])
    }

    /// A sync blocks the Raft loop of etcd as a pause does, but the lab sees no change of the process.
    @Test(arguments: [1, 2, 3] as [UInt64])
    func `a leader that freezes unseen is lost when it falls silent`(seed: UInt64) throws {
        let second: Int64 = 1_000_000_000
        var options = SwarmOptions(measured: seed)
        options.nemesis = Nemesis(
            choices: [.init(.pause, weight: 1)],
            interval: second...second,
            duration: 3 * second...3 * second,
            overlap: 1,
            quiet: 0
        )
        options.unscheduledFaults = options.unscheduledFaults.map { _ in 0 }
        options.adminOperations = options.adminOperations.map { _ in 0 }
        (options.electionTicks, options.latency, options.jitter) = (10, 100_000, 0)
        options.faultPhase = 25 * second
        let run = MeasuredRun(options, hasCanary: true)
        var history = try #require(run.result.evaluation?.analysis.history)
        history.events.removeAll {
            $0.name == MemberStateEvent.eventName && $0["state"] == "paused"
        }
        let analysis = RunAnalysis(of: history)
        let elections = analysis.elections.filter { election in
            run.truth.periods(in: election.time) { $0.isLeaderInDoubt || !$0.hasQuorum }.isEmpty
        }
        let vacancies = run.truth.periods(in: 0..<analysis.duration) { $0.leader == nil }
        #expect(!elections.isEmpty)
        for election in elections {
            let real = try #require(vacancies.last { $0.lowerBound < election.time.upperBound })
            #expect(abs(election.time.lowerBound - real.lowerBound) <= analysis.electionResolution)
        }
    }

    @Test func `the lab's figures agree with the simulator's truth`() {
        var tallies: [Bool: Tally] = [:]
        var systems: [Bool: Tally] = [:]
        for seed in Self.seeds {
            let hasCanary = seed % 2 == 1
            let run = MeasuredRun(SwarmOptions(measured: seed), hasCanary: hasCanary)
            guard run.result.violation == nil, let analysis = run.result.evaluation?.analysis else {
                Issue.record("seed \(seed): \(run.result.violation?.sentence ?? "not judged")")
                continue
            }
            var comparison = TruthComparison(analysis, with: run, hasCanary: hasCanary)
            comparison.compare(counting: &tallies[hasCanary, default: Tally()])
            for difference in comparison.differences { Issue.record("seed \(seed): \(difference)") }
            var system = TruthComparison(
                RunAnalysis(of: run.systemHistory),
                with: run,
                hasCanary: hasCanary
            )
            system.compare(counting: &systems[hasCanary, default: Tally()])
            for difference in system.differences {
                Issue.record("seed \(seed) as a system: \(difference)")
            }
        }
        let (with, without) = (tallies[true] ?? Tally(), tallies[false] ?? Tally())
        print("odd seeds, with the canary: \(with)\neven seeds, without it: \(without)")
        #expect(with.undecided <= without.undecided)
        for hasCanary in [true, false] {
            let tally = systems[hasCanary] ?? Tally()
            print(
                "as a system, \(hasCanary ? "with" : "without") the canary: \(tally); \(tally.limitsText)"
            )
            // Without the canary, as few as three requests a second have to show whether a claimant leads.
            if hasCanary { #expect(10 * tally.inconclusiveCount <= tally.limits) }
        }
        for tally in [with, without] + systems.values {
            #expect(min(tally.elections, tally.outages) >= Self.seeds.count / 4)
            #expect(min(tally.recoveries, tally.positiveShares) >= Self.seeds.count / 4)
        }
    }
}
