import Chaos
import Clusters
import Faults
import Testing

extension FaultInjectorTests {
    @Test(arguments: ["pause n2", "kill n2", "cut n1 n2"])
    func `a fault that is undone outside the injector has ended early`(text: String) async throws {
        let cluster = try await self.cluster()
        let injector = FaultInjector(
            members: cluster.members,
            fabric: cluster.fabric,
            units: cluster,
            observation: cluster
        )
        let record = try await injector.inject(Fault(parsing: text), seed: 1, hold: true)
        switch record.fault.kind {
        case .pause: try await cluster.unpause("n2")
        case .kill: try await cluster.start("n2")
        default: await cluster.fabric.lift("fault-\(record.id)")
        }
        let healed = try #require(await injector.heal(record.id))
        #expect(healed.outcome == .ineffective && healed.earlyEnd != nil, healed.seen)
        let names = cluster.members.map(\.name)
        #expect(
            Reachability(members: names, under: [healed], at: healed.start)
                != Reachability(members: names)
        )
    }

    @Test func `a pause that the user or another fault ends has not ended early`() async throws {
        let cluster = try await self.cluster()
        let injector = FaultInjector(
            members: cluster.members,
            fabric: cluster.fabric,
            units: cluster,
            observation: cluster
        )
        let pause = try await injector.inject(Fault(parsing: "pause n1 n2"), seed: 1)
        try await injector.unpause("n1")
        await injector.heal(
            try await injector.inject(Fault(parsing: "kill n2"), seed: 1, hold: true).id
        )
        let healed = try #require(await injector.heal(pause.id))
        #expect(healed.outcome == .effective, healed.seen)
    }
}
