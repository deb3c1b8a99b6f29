import Faults
import Simulator
import Testing

/// Members whose data are gone, or older than what they had promised.
@Suite struct AccidentTests {
    /// What broke in short runs in which only such accidents happen, and how many there were of each kind.
    private func run(
        _ kinds: [UnscheduledFaultKind],
        seeds: ClosedRange<UInt64>,
        _ change: (inout SwarmOptions) -> Void = { _ in }
    ) -> (broken: [String], struck: Coverage) {
        var broken: [String] = []
        var struck = Coverage()
        for seed in seeds {
            var options = SwarmOptions(calm: seed)
            options.faultPhase = 20_000_000_000
            options.operations = 200
            options.rate = 30
            options.downTime = 1_000_000_000
            options.voters = 5
            for (place, kind) in UnscheduledFaultKind.allCases.enumerated()
            where kinds.contains(kind) {
                options.unscheduledFaults[place] = 1_000_000_000
            }
            for (place, kind) in AdminOperationKind.allCases.enumerated() where kind == .reconfigure
            {
                options.adminOperations[place] = 300_000_000
            }
            change(&options)
            let result = Simulation.run(options)
            struck.add(result.coverage)
            if let violation = result.violation {
                broken.append("seed \(seed), \(violation.property.rawValue): \(violation.sentence)")
            }
        }
        return (broken, struck)
    }

    @Test(arguments: [UnscheduledFaultKind.lostDisk, .olderCopy])
    func `as long as a minority is struck, nothing is lost, and the struck are replaced`(
        kind: UnscheduledFaultKind
    ) {
        let (broken, struck) = self.run([kind], seeds: 1...4)
        #expect(broken == [])
        let count = Coverage.cells.filter { $0.disruption == .unscheduledFault(kind) }
            .reduce(0) { $0 + struck[$1] }
        // More than a minority of each run: who was struck first has been replaced by then.
        #expect(count > 4 * 2, "\(kind) struck \(count) times")
    }

    @Test func `a member that lost its data and founds the cluster again is seen`() {
        let (broken, _) = self.run([.lostDisk, .pause], seeds: 1...6) { options in
            options.sabotage = .carelessOperator
            options.voters = 3
        }
        #expect(broken != [])
    }
}
