import Faults
import Simulator
import Testing

@Suite struct CoverageTests {
    /// What so many short runs covered when only this goes wrong.
    private func coverage(
        seeds: ClosedRange<UInt64>,
        _ change: (inout SwarmOptions) -> Void
    ) -> Coverage {
        var coverage = Coverage()
        for seed in seeds {
            var options = SwarmOptions(calm: seed)
            options.faultPhase = 6_000_000_000
            options.operations = 100
            change(&options)
            coverage.add(Simulation.run(options).coverage)
        }
        return coverage
    }

    private func reached(_ coverage: Coverage) -> Set<Coverage.Cell> {
        Set(Coverage.cells.filter { coverage[$0] > 0 })
    }

    @Test func `a run in which nothing goes wrong covers nothing`() {
        #expect(self.reached(self.coverage(seeds: 1...1) { _ in }).isEmpty)
    }

    @Test func `a disruption is counted under its own name, for the member that it hit`() {
        let coverage = self.coverage(seeds: 1...4) { options in
            let place = UnscheduledFaultKind.allCases.firstIndex(of: .pause) ?? 0
            options.unscheduledFaults[place] = 300_000_000
        }
        let reached = self.reached(coverage)
        #expect(Set(reached.map(\.disruption)) == [.unscheduledFault(.pause)])
        #expect(Set(reached.map(\.role)).isSuperset(of: [.leader, .follower]))
        // A leader that stands still for long is replaced, and others are struck meanwhile.
        #expect(Set(reached.map(\.phase)) == [.steady, .electing])
    }

    @Test func `a fault of the lab is counted at the members it names`() {
        let coverage = self.coverage(seeds: 1...2) { options in
            options.nemesis = Nemesis(
                choices: [.init(.isolate, weight: 1)],
                interval: 900_000_000...1_000_000_000,
                duration: 300_000_000...400_000_000,
                quiet: 0
            )
        }
        let reached = self.reached(coverage)
        #expect(Set(reached.map(\.disruption)) == [.fault(.isolate)])
        // One member is isolated at a time, about once a second.
        #expect(reached.reduce(0) { $0 + coverage[$1] } <= 2 * 7)
    }

    @Test func `isolate-leader isolates or pauses only leaders`() {
        let coverage = self.coverage(seeds: 1...8) { $0.isolateLeader = 1 }
        // A member may die while it starts, whatever else goes wrong.
        let isolations = self.reached(coverage).filter { $0.disruption.group == "faults" }
        #expect(Set(isolations.map(\.disruption)) == [.fault(.isolate), .fault(.pause)])
        #expect(Set(isolations.map(\.role)) == [.leader])
        // More than one in a run: whoever led next was sent away, too.
        #expect(isolations.reduce(0) { $0 + coverage[$1] } > 8)
    }

    @Test func `torn reconfigurations stall a follower, cut its power and isolate it`() {
        let coverage = self.coverage(seeds: 1...3) { options in
            options.tearsReconfigurations = true
            options.adminOperations = AdminOperationKind.allCases.map {
                $0 == .reconfigure ? 500_000_000 : 0
            }
        }
        let disruptions = Set(
            self.reached(coverage).filter { $0.role == .follower }.map(\.disruption)
        )
        #expect(
            disruptions.isSuperset(of: [
                .unscheduledFault(.stalledDisk), .unscheduledFault(.power), .fault(.isolate),
            ])
        )
    }

    @Test func `what cannot be reached is not reached`() {
        var coverage = Coverage()
        for seed in 1...8 as ClosedRange<UInt64> {
            var options = SwarmOptions(drawnFrom: seed)
            options.faultPhase = 6_000_000_000
            options.operations = 100
            coverage.add(Simulation.run(options).coverage)
        }
        let reached = self.reached(coverage)
        #expect(reached.count > 20)
        #expect(reached.filter { !$0.isReachable }.isEmpty)
    }

    @Test func `a coverage is the same after it was one word`() throws {
        let coverage = self.coverage(seeds: 3...3) { options in
            options.unscheduledFaults = UnscheduledFaultKind.allCases.map { _ in 500_000_000 }
        }
        #expect(try #require(Coverage(word: coverage.word)) == coverage)
        #expect(Coverage(word: Coverage().word) == Coverage())
        #expect(Coverage(word: "1:2,x") == nil)
        #expect(Coverage(word: "100000:1") == nil)
    }
}
