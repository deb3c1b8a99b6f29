import Faults
import Testing

@Suite struct ReachabilityTests {
    private static let five = (1...5).map { "n\($0)" }

    private func record(
        _ fault: Fault,
        _ resolved: [String],
        _ start: Int64 = 0,
        _ end: Int64? = nil,
        outcome: FaultRecord.Outcome = .effective
    ) -> FaultRecord {
        FaultRecord(
            id: 1,
            fault: fault,
            resolved: resolved,
            requestedStart: start,
            requestedEnd: end,
            effectiveStart: start,
            effectiveEnd: end,
            outcome: outcome
        )
    }

    @Test func `nobody can lead while three of five are down`() {
        let faults = [
            self.record(.kill(.leader, signal: 9), ["n1"], 10),
            self.record(.kill(.leader, signal: 9), ["n2"], 20),
            self.record(.pause(.leader), ["n3"], 30, 40),
        ]
        let leaders = [15, 25, 35, 45].map { time in
            Reachability(members: Self.five, under: faults, at: time).possibleLeaders.first
        }
        #expect(leaders == ["n2", "n3", nil, "n3"])
    }

    @Test func `a link that is silent one way does not carry a majority`() {
        let round = self.record(
            .cut(.all, .all, oneWay: true),
            ["n1>n2", "n2>n3", "n3>n1"]
        )
        let three = Array(Self.five.prefix(3))
        #expect(Reachability(members: three, under: [round], at: 0).possibleLeaders.isEmpty)
        let bridge = self.record(.bridge(.member("n2")), ["n1>n3", "n3>n1"])
        #expect(Reachability(members: three, under: [bridge], at: 0).possibleLeaders == three)
        let slow = self.record(
            .slow(.member("n1"), .member("n2"), latencyMilliseconds: 9, jitterMilliseconds: 0),
            ["n1>n2", "n2>n1"]
        )
        let slowed = Reachability(members: three, under: [slow, bridge], at: 0)
        #expect(slowed.possibleLeaders == three && three.allSatisfy(slowed.canServe))
    }

    @Test func `a member serves clients that reach it while it reaches a possible leader`() {
        let hole = self.record(.blackhole(.member("n2")), ["n2>n1", "n1>n2", "n2>clients"])
        let cut = self.record(.isolate(.member("n4")), ["n4>n1", "n1>n4", "n4>n3", "n3>n4"])
        let cluster = Reachability(members: Self.five, under: [hole, cut], at: 0)
        #expect(Self.five.filter(cluster.canServe) == ["n1", "n3", "n4", "n5"])
    }

    @Test func `a fault that did not bite takes nobody away`() {
        let kill = self.record(.kill(.all, signal: 9), Self.five, outcome: .ineffective)
        #expect(Reachability(members: Self.five, under: [kill], at: 0).running == Self.five)
    }
}
