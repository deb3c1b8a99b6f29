import Basics
import Checkers
import Faults
import Histories
import Platform
import Simulator
import Testing
import Verdicts
import Workloads

@Suite struct SimulationTests {
    /// A run short enough for a debug build.
    private func short(_ seed: UInt64) -> SwarmOptions {
        var options = SwarmOptions(drawnFrom: seed)
        options.faultPhase = 5_000_000_000
        options.operations = 150
        options.rate = 50
        return options
    }

    @Test(arguments: 1...5) func `every property holds under everything that goes wrong`(
        seed: UInt64
    ) {
        let result = Simulation.run(self.short(seed))
        #expect(result.violation == nil, "seed \(seed): \(result.trace.joined(separator: "\n"))")
        #expect(result.evaluation != nil)
    }

    @Test func `every property holds for seeds that nobody has seen`() {
        for _ in 0..<2 {
            let seed = Entropy.seed()
            let result = Simulation.run(self.short(seed))
            print("simulated the fresh seed \(seed)")
            #expect(
                result.violation == nil,
                "seed \(seed): \(result.trace.joined(separator: "\n"))"
            )
        }
    }

    @Test(arguments: SwarmShape.workloads)
    func `every offered workload holds on a correct store`(kind: WorkloadOptions.Kind) {
        var options = SwarmOptions(calm: 1)
        options.workload.kind = kind
        (options.faultPhase, options.operations, options.rate) = (5_000_000_000, 150, 50)
        let result = Simulation.run(options)
        #expect(result.violation == nil)
        #expect(!result.isUndecided)
    }

    @Test(arguments: [1, 5])
    func `the required requests succeed at a third of the election timeout`(seconds: Int) {
        var options = SwarmOptions(calm: 1)
        options.electionTicks = seconds * options.ticksPerSecond
        options.distance = Int64(seconds) * 333_000_000
        (options.faultPhase, options.operations, options.rate) = (10_000_000_000, 0, 20)
        let result = Simulation.run(options)
        #expect(result.violation == nil, "\(result.trace.joined(separator: "\n"))")
        // Authentication is off, and the learner never starts.
        #expect(result.refusedRequests == ["Auth.Authenticate", "Cluster.MemberPromote"])
    }

    @Test func `a seed without its distance has the timeouts of close members`() {
        var options = SwarmOptions(drawnFrom: 13)
        #expect(options.distance > 0)
        options.leaveOut(.distance)
        #expect(options.recoveryTime == SwarmOptions(calm: 13).recoveryTime)
        #expect(options.clientTimeout.isMultiple(of: 500_000_000))
    }

    @Test func `the same seed gives the same run`() {
        let first = Simulation.run(self.short(7))
        let again = Simulation.run(self.short(7))
        #expect(first.digest == again.digest)
        #expect(first.events == again.events)
        #expect(first.history.operations.map(\.ret) == again.history.operations.map(\.ret))
        #expect(Simulation.run(self.short(8)).digest != first.digest)
    }

    @Test func `a cluster that nothing happens to answers everything`() {
        var options = SwarmOptions(calm: 1)
        options.faultPhase = 5_000_000_000
        options.operations = 300
        let result = Simulation.run(options)
        #expect(result.violation == nil)
        let operations = result.history.operations
        #expect(operations.count >= 300)
        // Whoever comes before the first election is done waits, and may wait too long.
        #expect(operations.count { $0.outcome == .ok } > operations.count - 20)
    }

    @Test(arguments: 1...6)
    func `a bare majority recovers just after a change of the voters`(seed: UInt64) {
        var options = SwarmOptions(calm: seed)
        (options.clients, options.rate, options.operations) = (1, 2, 0)
        options.faultPhase = 40_000_000_000
        options.commitTicks = 20
        options.losesMinority = true
        options.adminOperations = AdminOperationKind.allCases.map {
            $0 == .reconfigure ? 30_000_000_000 : 0
        }
        let result = Simulation.run(options)
        #expect(result.violation == nil, "\(result.trace.joined(separator: "\n"))")
        #expect(result.lossesDuringChanges > 0)
    }

    @Test func `a group commit delays writes briefly`() {
        func meanLatency(groupsWrites: Bool) -> Int64 {
            var options = SwarmOptions(calm: 1)
            options.groupsWrites = groupsWrites
            options.faultPhase = 8_000_000_000
            options.operations = 600
            let result = Simulation.run(options)
            #expect(result.violation == nil)
            let afterElection = result.history.operations.filter { $0.call > 3_000_000_000 }
            return afterElection.reduce(0) { $0 + $1.ret - $1.call } / Int64(afterElection.count)
        }
        let delay = meanLatency(groupsWrites: true) - meanLatency(groupsWrites: false)
        #expect((200_000...2_000_000).contains(delay))
    }

    @Test(arguments: 3...7)
    func `in a ring every simulated member keeps a majority`(_ count: Int) throws {
        var options = SwarmOptions(calm: 5)
        options.voters = count
        options.faultPhase = 4_000_000_000
        options.operations = 50
        options.recordsWorld = true
        options.nemesis = Nemesis(
            choices: [.init(.ring, weight: 1)],
            interval: 1_000_000_000...1_000_000_000,
            duration: 1_000_000_000...1_000_000_000,
            quiet: 0
        )
        let result = Simulation.run(options)
        #expect(result.violation == nil)
        let rings = result.history.events.filter { $0["fault"] == "ring" && $0["phase"] == "bit" }
        let cuts = Set(try #require(rings.first?["resolved"]).split(separator: ","))
        #expect(!cuts.isEmpty)
        for member in 1...count {
            let reached = (1...count).count { other in
                !cuts.contains("n\(other)>n\(member)") && !cuts.contains("n\(member)>n\(other)")
            }
            #expect(reached > count / 2, "n\(member) of \(count)")
        }
    }

    /// What the checkers said of a run in which members are killed and stand still.
    private func judged(
        _ kind: WorkloadOptions.Kind,
        usesTokens: Bool = false
    ) throws -> [String: CheckOutcome] {
        var options = SwarmOptions(calm: 11)
        options.faultPhase = 12_000_000_000
        options.operations = 900
        options.workload.kind = kind
        options.usesTokens = usesTokens
        options.watchWindow = 1
        options.watchProgressTicks = 10
        options.watchFragmentBytes = 300
        options.downTime = 300_000_000
        for unscheduledFault in [UnscheduledFaultKind.kill, .pause] {
            let position = try #require(
                UnscheduledFaultKind.allCases.firstIndex(of: unscheduledFault)
            )
            options.unscheduledFaults[position] = 4_000_000_000
        }
        let result = Simulation.run(options)
        #expect(result.violation == nil, "\(result.trace.joined(separator: "\n"))")
        let reports = try #require(result.evaluation).checks.reports
        return Dictionary(uniqueKeysWithValues: reports.map { ($0.subject.rawValue, $0.outcome) })
    }

    @Test func `watches of every sort are judged`() throws {
        let report = try #require(try self.judged(.watch)["watch"])
        #expect(report.judged > 50 && report.evidence > 1_000, "\(report)")
    }

    @Test func `leases and the watches beside them are judged`() throws {
        let reports = try self.judged(.lease)
        let watches = try #require(reports["watch"])
        let leases = try #require(reports["lease"])
        #expect(leases.judged > 30 && leases.evidence > 300, "\(leases)")
        #expect(watches.evidence > 1_000, "\(watches)")
    }

    @Test(arguments: [true, false])
    func `users are judged, whether tokens or certificates name them`(usesTokens: Bool) throws {
        let report = try #require(try self.judged(.users, usesTokens: usesTokens)["users"])
        #expect(report.evidence > 400 && report.judged > report.evidence / 2, "\(report)")
    }

    /// Large values in small segments: nearly every batch of the log begins a segment, before a room
    /// for it could be prepared.
    @Test func `the threads that write files keep apart`() {
        var options = SwarmOptions(calm: 3)
        options.faultPhase = 3_000_000_000
        options.operations = 100
        options.segmentBytes = 2_048
        options.workload.valueSize = 900
        let result = Simulation.run(options)
        #expect(result.violation == nil)
    }

    @Test func `every run draws a world of its own`() {
        let drawn = (1...400).map { SwarmOptions(drawnFrom: UInt64($0)) }
        #expect(Set(drawn.map(\.voters)) == Set(1...7))
        // Seeds keep their meaning: `transactions` runs on request only, and `lock` never.
        for kind in WorkloadOptions.Kind.allCases
        where ![.transactions, .lock, .api, .set, .append, .own].contains(kind) {
            #expect(drawn.count { $0.workload.kind == kind } > 25, "\(kind)")
        }
        for kind in UnscheduledFaultKind.allCases.indices {
            let count = drawn.count { $0.unscheduledFaults[kind] > 0 }
            #expect(
                count > 100 && count < 300,
                "\(UnscheduledFaultKind.allCases[kind]) in \(count) of 400"
            )
        }
        for kind in AdminOperationKind.allCases.indices {
            #expect(
                drawn.contains { $0.adminOperations[kind] > 0 }
                    && drawn.contains { $0.adminOperations[kind] == 0 }
            )
        }
        #expect(drawn[0].fields.map(\.value) != drawn[1].fields.map(\.value))
    }
}

/// The world is made to lie, so that it shows which checks see.
@Suite struct SabotageTests {
    /// What breaks first when the world lies about something, over so many seeds.
    private func findings(
        _ sabotage: Sabotage,
        seeds: ClosedRange<UInt64>,
        _ change: (inout SwarmOptions) -> Void
    ) -> Set<Property> {
        var found: Set<Property> = []
        for seed in seeds {
            var options = SwarmOptions(calm: seed)
            options.faultPhase = 8_000_000_000
            options.operations = 200
            options.sabotage = sabotage
            change(&options)
            if let violation = Simulation.run(options).violation {
                found.insert(violation.property)
            }
        }
        return found
    }

    private func position(_ kind: UnscheduledFaultKind) -> Int {
        UnscheduledFaultKind.allCases.firstIndex(of: kind) ?? 0
    }

    @Test func `disks that lie are seen`() {
        let found = self.findings(.lyingDisk, seeds: 1...6) { options in
            options.unscheduledFaults[self.position(.blackout)] = 2_000_000_000
            options.downTime = 100_000_000
            options.commitTicks = 50
        }
        let expected: Set<Property> = [
            .start, .acknowledgedWrites, .linearizability, .stateMachineSafety, .singleVote,
            .leaderCompleteness, .convergence, .durableAcknowledgement, .running,
        ]
        #expect(!found.isEmpty && found.isSubset(of: expected), "\(found)")
    }

    @Test func `stale reads are seen`() {
        let found = self.findings(.staleReads, seeds: 1...2) { options in
            options.nemesis = Nemesis(
                choices: [.init(.isolate, weight: 1)],
                interval: 500_000_000...600_000_000,
                duration: 800_000_000...900_000_000,
                quiet: 0
            )
        }
        #expect(found == [.linearizability])
    }

    @Test func `watches that miss something are seen`() {
        let found = self.findings(.lossyWatches, seeds: 1...3) { $0.workload.kind = .watch }
        #expect(found == [.watches])
    }

    @Test func `a member whose link is slower than the writes is seen`() {
        var options = SwarmOptions(calm: 1)
        (options.bandwidth, options.rate, options.operations) = (2_000, 40, 0)
        #expect(Simulation.run(options).violation?.property == .catchUp)
    }

    @Test func `a kind of request that fails among distant members is seen`() {
        #expect(self.findings(.lostForwards, seeds: 1...1) { $0.distance = 1 } == [.distance])
    }

    @Test func `members that differ are seen`() {
        #expect(self.findings(.bentDatabase, seeds: 1...1) { _ in } == [.equalReplicas])
    }

    @Test func `a cluster that does not recover is seen`() {
        #expect(self.findings(.deadMajority, seeds: 1...1) { _ in } == [.election])
    }
}
