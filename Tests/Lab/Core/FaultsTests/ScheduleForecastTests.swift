import Basics
import Faults
import Testing

@Suite struct ScheduleForecastTests {
    private static let second: Int64 = 1_000_000_000

    private func forecast(
        _ steps: [(at: Int64, fault: String, duration: Int64?)],
        of count: Int,
        seed: UInt64 = 0,
        restarts: (Int32) -> Bool = { _ in false }
    ) throws -> [String] {
        let schedule = try FaultSchedule(
            steps.map { step in
                var scheduled = try ScheduledFault(
                    at: step.at * Self.second,
                    fault: Fault(parsing: step.fault),
                    duration: step.duration.map { $0 * Self.second }
                )
                scheduled.seed = seed
                return scheduled
            }
        )
        return ScheduleForecast(
            schedule,
            members: (1...count).map { "n\($0)" },
            restarts: restarts
        ).sentences
    }

    private static let kills = [4, 8, 12, 16].map { (Int64($0), "kill @leader", Int64?.none) }

    @Test func `four leaders killed for good are more than five members can spare`() throws {
        #expect(
            try self.forecast(Self.kills, of: 5) == [
                "from 12s to the end there is no quorum: only 2 of 5 members are running; set a duration for the faults"
                    + " with \"for\"",
                "at 16s: kill @leader cannot be injected: cannot resolve @leader: the cluster has no leader: only 2"
                    + " of 5 members are running",
            ]
        )
        #expect(try self.forecast(Self.kills, of: 5, restarts: { _ in true }).isEmpty)
        #expect(try self.forecast(Self.kills.map { ($0.0, $0.1, 3) }, of: 5).isEmpty)
    }

    @Test func `a member returns after the signals for which its unit starts it again`() throws {
        let steps: [(at: Int64, fault: String, duration: Int64?)] = [
            (1, "kill n1", nil), (2, "kill n2 --signal TERM", nil),
        ]
        #expect(try self.forecast(steps, of: 3, restarts: { $0 == 9 }).isEmpty)
        #expect(try self.forecast(steps, of: 3, restarts: { $0 == 15 }).isEmpty)
        #expect(try !self.forecast(steps, of: 3).isEmpty)
    }

    @Test func `a partition beside a dead member leaves no majority for a while`() throws {
        let steps: [(at: Int64, fault: String, duration: Int64?)] = [
            (1, "kill n1", 4), (3, "isolate n2", 4),
        ]
        #expect(
            try self.forecast(steps, of: 3) == [
                "from 3s to 5s there is no quorum: no majority of the members is connected"
            ]
        )
        #expect(try self.forecast(steps, of: 5).isEmpty)
    }

    @Test func `whoever is drawn is the one that the run will draw`() throws {
        let members = ["n1", "n2", "n3"]
        let steps: [(at: Int64, fault: String, duration: Int64?)] = [
            (1, "kill @any", 4), (2, "isolate n1", 2),
        ]
        var drawn: Set<String> = []
        for seed in 0..<20 as Range<UInt64> {
            var resolver = TargetResolver(
                members: members,
                leader: nil,
                random: SeededRandom(seed: seed)
            )
            let victim = try #require(try resolver.members(of: [.any]).first)
            drawn.insert(victim)
            // Two are left that hear each other only where the isolated member is the one that is down.
            let sentences = try self.forecast(steps, of: 3, seed: seed)
            let hasGap = sentences.contains { $0.contains("there is no quorum") }
            #expect(hasGap == (victim != "n1"), "seed \(seed)")
        }
        #expect(drawn == Set(members))
    }
}
