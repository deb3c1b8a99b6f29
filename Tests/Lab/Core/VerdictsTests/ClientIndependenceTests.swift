import Basics
import Histories
import Testing
import Timelines
import Verdicts

/// The clients, keys and timeouts of a load may leave a limit undecided, but never decide it wrongly.
///
/// Times are milliseconds.
@Suite struct ClientIndependenceTests {
    /// What happens to n1 from 3 s to 10 s.
    enum Failure: CaseIterable {
        case killedLeader, killedLeaderOfReplicas, frozenLeader, frozenLeaderThatForwards
        case isolatedFollower

        var outage: Range<Int64> { self == .isolatedFollower ? 3_000..<3_000 : 3_000..<5_500 }

        func run(under load: ClientLoad) throws -> TimedRun {
            var run = load.run { time, member, _ in self.reply(at: time, by: member) }
            let (verb, states) =
                switch self {
                case .killedLeader, .killedLeaderOfReplicas: ("kill", ["exited", "running"])
                case .frozenLeader, .frozenLeaderThatForwards: ("pause", ["paused", "running"])
                case .isolatedFollower: ("isolate", [String]())
                }
            let links = ["n1>n2", "n2>n1", "n1>n3", "n3>n1"]
            try run.fault("\(verb) n1", states.isEmpty ? links : ["n1"], 3_000..<10_000)
            for (state, time) in zip(states, [3_000, 10_000] as [Int64]) {
                run.event("member", [("member", "n1"), ("state", state)], at: time)
            }
            run.leads("n2", 3, at: self.outage.isEmpty ? 1 : self.outage.upperBound + 100)
            run.history.events.sort { $0.time < $1.time }
            return run
        }

        private func reply(at time: Int64, by member: Int) -> ClientLoad.Reply {
            let fails = self.outage.contains(time) || member == 1 && (3_000..<10_000).contains(time)
            switch self {
            case .killedLeader: return fails ? .refused : .served
            case .killedLeaderOfReplicas:
                return fails || member != (time < 3_000 ? 1 : 2) ? .refused : .served
            case .frozenLeader, .isolatedFollower: return fails ? .lost : .served
            case .frozenLeaderThatForwards: return fails ? .held(until: 10_000) : .served
            }
        }
    }

    private static let seeds = UInt64(1)...40
    private static let millisecond = TimedRun.millisecond
    /// The pause between two of the canary's requests.
    private static let resolution: Int64 = 100

    private func status(
        of subject: PercentileLimit.Subject = .writeOutage,
        under limit: Int64,
        in analysis: RunAnalysis
    ) -> RunStatus {
        TimeLimit(subject: subject, limit: limit * Self.millisecond).check(analysis).status
    }

    /// A share of the workload's keys fails from 3 s to 8 s, and a share of all requests at any time.
    private func analysis(
        under load: ClientLoad,
        losingOneKeyOf shards: Int? = nil,
        with reply: ClientLoad.Reply = .refused,
        errors: (_ time: Int64) -> Double = { _ in 0 }
    ) -> RunAnalysis {
        var random = SeededRandom(seed: load.seed + 1_000)
        return load.run { time, _, key in
            if let shards, key % shards == 0, (3_000..<8_000).contains(time) { return reply }
            return random.chance(errors(time)) ? .refused : .served
        }.analysis
    }

    /// Writes fail from 3 s to 7 s, and n1 gets none for some time before its exit at 5 s.
    @Test(arguments: [(Int64(200), RunStatus.violated), (1_000, .inconclusive)])
    func `a member may have served between its last request and its exit`(
        pause: Int64,
        expected: RunStatus
    ) {
        var run = TimedRun { time, member in
            if member == 1, (5_000 - pause..<5_100).contains(time) { return .unsent }
            return (3_000..<7_000).contains(time) ? .error("refused") : .write()
        }
        run.event("member", [("member", "n1"), ("state", "exited")], at: 5_000)
        run.event("member", [("member", "n1"), ("state", "running")], at: 5_100)
        #expect(self.status(under: 3_000, in: run.analysis) == expected)
    }

    @Test(arguments: Failure.allCases)
    func `no load moves a limit between met and violated`(failure: Failure) throws {
        let length = Int64(failure.outage.count)
        var recoveries: [Bounds] = []
        for load in Self.seeds.map(ClientLoad.random) {
            let analysis = try failure.run(under: load).analysis
            for subject in [.writeOutage, .newLeaderWithin] as [PercentileLimit.Subject] {
                let above = self.status(of: subject, under: length + Self.resolution, in: analysis)
                #expect(above != .violated, "\(subject): \(load)")
                guard length > 0 else { continue }
                let below = self.status(of: subject, under: length - Self.resolution, in: analysis)
                #expect(below != .holds, "\(subject): \(load)")
            }
            recoveries += analysis.recoveries.map(\.bounds)
        }
        #expect(recoveries.map(\.least).max() ?? 0 <= recoveries.compactMap(\.most).min() ?? .max)
    }

    @Test(arguments: Failure.allCases, [1_000, 5_000] as [Int64])
    func `the canary decides a limit whatever the timeout`(failure: Failure, timeout: Int64) throws
    {
        let analysis = try failure.run(under: ClientLoad(timeout: timeout)).analysis
        let length = Int64(failure.outage.count)
        #expect(self.status(under: length + 800, in: analysis) == .holds)
        if length > 0 { #expect(self.status(under: length - 1_000, in: analysis) == .violated) }
    }

    @Test func `the failures of the only client's member violate no limit`() throws {
        let load = ClientLoad(clients: 1, hasCanary: false)
        let analysis = try Failure.killedLeader.run(under: load).analysis
        #expect(analysis.writes.outages.map(\.bounds.least) == [0])
        #expect(self.status(under: 6_000, in: analysis) == .inconclusive)
    }

    @Test func `a request that hangs does not join the outages of two steps`() throws {
        var run = TimedRun(every: 333) { time, _ in
            (3_000..<9_000).contains(time) ? .silence(990) : .write()
        }
        #expect(self.status(under: 4_000, in: run.analysis) == .violated)
        try run.fault("pause n1", ["n1"], 6_000..<9_000)
        #expect(self.status(under: 4_000, in: run.analysis) == .inconclusive)
    }

    @Test func `a request that was only slow shows an outage for all of its wait`() {
        var slow = TimedRun { _, _ in .unsent }
        for member in Int16(0)..<3 {
            slow.request(.write(), to: member, at: 1_000 * Self.millisecond)
        }
        for (call, wait) in [(1_010, 3_000), (4_020, 1)] as [(Int64, Int64)] {
            for member in Int16(0)..<3 {
                slow.request(.write(after: wait), to: member, at: call * Self.millisecond)
            }
        }
        #expect(self.status(under: 2_500, in: slow.analysis) == .violated)
    }

    @Test(arguments: [10, 1_000, 100_000], [true, false])
    func `a lost shard does not hide behind the others`(keys: Int, hasCanary: Bool) {
        let losses: [(shards: Int, reply: ClientLoad.Reply, timeout: Int64, errors: Double)] = [
            (3, .refused, 1_000, 0), (3, .refused, 1_000, 0.02), (8, .refused, 1_000, 0),
            (3, .lost, 1_000, 0), (3, .held(until: 8_000), 10_000, 0),
        ]
        for seed in UInt64(1)...4 {
            for loss in losses {
                let load = ClientLoad(
                    keys: keys,
                    hasCanary: hasCanary,
                    timeout: loss.timeout,
                    seed: seed
                )
                let analysis = self.analysis(
                    under: load,
                    losingOneKeyOf: loss.shards,
                    with: loss.reply
                ) { _ in
                    loss.errors
                }
                // Without the canary, a long timeout hides the time until the last client hangs.
                let limit: Int64 = hasCanary || loss.timeout == 1_000 ? 4_500 : 4_000
                #expect(self.status(under: limit, in: analysis) != .holds, "\(loss): \(load)")
                #expect(self.status(under: 5_100, in: analysis) != .violated, "\(loss): \(load)")
            }
        }
    }

    @Test(arguments: [(0, 3), (2_000, 3), (2_000, 5)] as [(Int64, Int)])
    func `a shard that stays lost does not pass for sporadic errors`(
        start: Int64,
        shards: Int
    ) throws {
        var run = ClientLoad(keys: 1_000, hasCanary: false).run { time, _, key in
            time >= start && key % shards == 0 ? .refused : .served
        }
        try run.fault("kill s1", ["s1"], start..<15_000)
        #expect(self.status(under: 5_000, in: run.analysis) == .inconclusive)
    }

    @Test func `a shard that holds its requests for less than the timeout is noticed`() {
        let analysis = ClientLoad(clients: 9, timeout: 5_000).run { time, _, key in
            key % 3 == 0 && (3_000..<4_900).contains(time) ? .held(until: 4_900) : .served
        }.analysis
        #expect(self.status(under: 1_000, in: analysis) == .inconclusive)
    }

    @Test(arguments: [(false, RunStatus.holds), (true, .inconclusive)])
    func `transactions that wait show a lost shard only during a step`(
        hasStep: Bool,
        status: RunStatus
    ) throws {
        let load = ClientLoad(clients: 9, keys: 1_000, timeout: 5_000, hasTransactions: true)
        var run = load.run { time, _, key in
            key % 3 == 0 && (3_000..<5_500).contains(time) ? .held(until: 5_500) : .served
        }
        if hasStep { try run.fault("pause s1", ["s1"], 3_000..<5_500) }
        #expect(self.status(under: 1_000, in: run.analysis) == status)
    }

    @Test(arguments: [10, 1_000])
    func `a limit well above the loss of a shard holds`(keys: Int) {
        let analysis = self.analysis(under: ClientLoad(keys: keys), losingOneKeyOf: 3)
        #expect(self.status(under: 7_500, in: analysis) == .holds)
    }

    @Test(arguments: [10, 1_000], [true, false])
    func `sporadic errors are no lost shard`(keys: Int, hasCanary: Bool) {
        for seed in UInt64(1)...5 {
            let load = ClientLoad(keys: keys, hasCanary: hasCanary, seed: seed)
            for share in [0.01, 0.05, 0.2] {
                let analysis = self.analysis(under: load) { _ in share }
                #expect(self.status(under: 1_000, in: analysis) == .holds, "\(share): \(load)")
            }
        }
    }

    @Test(arguments: [10, 1_000], UInt64(1)...5)
    func `a time of errors that also hit the canary is no lost shard`(keys: Int, seed: UInt64) {
        let analysis = self.analysis(under: ClientLoad(keys: keys, seed: seed)) {
            (3_000..<8_000).contains($0) ? 0.3 : 0
        }
        #expect(self.status(under: 1_000, in: analysis) == .holds)
    }

    @Test(arguments: [ClientLoad.Reply.refused, .lost], [true, false])
    func `a dead member is no lost shard`(reply: ClientLoad.Reply, hasCanary: Bool) {
        let analysis = ClientLoad(keys: 1_000, hasCanary: hasCanary).run { time, member, _ in
            member == 1 && (3_000..<8_000).contains(time) ? reply : .served
        }.analysis
        #expect(self.status(under: 1_000, in: analysis) == .holds)
    }

    @Test(arguments: [true, false])
    func `the requests that two failovers lose are no lost shard`(hasCanary: Bool) throws {
        let outages: [Range<Int64>] = [2_000..<3_000, 6_500..<7_500]
        var run = ClientLoad(keys: 1_000, hasCanary: hasCanary, timeout: 4_000).run { time, _, _ in
            outages.contains { $0.contains(time) } ? .lost : .served
        }
        for outage in outages { try run.fault("pause n1", ["n1"], outage) }
        #expect(self.status(under: hasCanary ? 2_000 : 5_000, in: run.analysis) == .holds)
    }

    @Test func `the requests that a short failover loses are no lost shard`() {
        let analysis = ClientLoad(clients: 9, keys: 1_000, timeout: 5_000).run { time, _, _ in
            (3_000..<3_200).contains(time) ? .lost : .served
        }.analysis
        #expect(self.status(under: 1_500, in: analysis) == .holds)
    }
}
