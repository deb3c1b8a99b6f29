import Checkers
import Faults
import Simulator
import Testing
import Verdicts
import Workloads

@Suite struct TransactionsSimulationTests {
    @Test func `transactions are checked under crashes and pauses`() throws {
        var options = SwarmOptions(calm: 11)
        options.faultPhase = 12_000_000_000
        options.operations = 900
        options.workload.kind = .transactions
        options.downTime = 300_000_000
        for unscheduledFault in [UnscheduledFaultKind.kill, .pause] {
            let place = try #require(UnscheduledFaultKind.allCases.firstIndex(of: unscheduledFault))
            options.unscheduledFaults[place] = 4_000_000_000
        }
        let result = Simulation.run(options)
        #expect(result.violation == nil, "\(result.trace.joined(separator: "\n"))")
        let sweep = try #require(result.evaluation).checks.sweep
        #expect(sweep.verdict == .valid && sweep.writes > 200 && sweep.failed > 20, "\(sweep)")
    }
}
