import Chaos
import Launchers
import Faults
import Glibc
import Platform
import TestSupport
import Testing

extension FaultInjectorTests {
    private static let kill = Fault.kill(.member("n2"), signal: SIGKILL)

    @Test func `a member comes back although a pending kill of it fails`() async throws {
        let cluster = try await self.cluster()
        let processes = FailingSecondKill(cluster)
        let injector = FaultInjector(
            members: cluster.members,
            fabric: cluster.fabric,
            units: processes,
            observation: cluster
        )
        let first = try await injector.inject(Self.kill, seed: 1, hold: true)
        let second = Task { try await injector.inject(Self.kill, seed: 1, hold: true) }
        #expect(try await eventually { await processes.kills == 2 })
        let healed = try #require(await injector.heal(first.id))
        await processes.fail()
        await #expect(throws: FixtureError.self) { try await second.value }
        #expect(healed.probes.allSatisfy { $0.passed && $0.couldObserve }, healed.seen)
        #expect(await cluster.pid(of: "n2") != nil)
        #expect(await injector.activeRecords.isEmpty)
        try await cluster.start("n2")
    }

    @Test func `a kill at a condition does not wait until its member answers`() async throws {
        let cluster = try await self.cluster()
        let injector = FaultInjector(
            members: cluster.members,
            fabric: cluster.fabric,
            units: cluster,
            observation: cluster
        )
        try await cluster.pause("n2")
        let record = try await injector.inject(Self.kill, seed: 1, hold: true, origin: .condition)
        #expect(record.tookEffect, record.seen)
        await injector.healAll()
    }

    @Test func `a link fault is probed again when the fault in its way has ended`() async throws {
        let cluster = try await self.cluster()
        let injector = FaultInjector(
            members: cluster.members,
            fabric: cluster.fabric,
            units: cluster,
            observation: cluster
        )
        let pause = try await injector.inject(Fault(parsing: "pause n2"), seed: 1)
        let cut = try await injector.inject(Fault(parsing: "cut n1 n2"), seed: 1)
        #expect(!cut.tookEffect, cut.seen)
        await injector.heal(pause.id)
        #expect(try await eventually { await injector.activeRecords.first?.tookEffect == true })
        await injector.healAll()
    }

    @Test func `a cancelled caller leaves no fault half done or half healed`() async throws {
        let cluster = try await self.cluster()
        let injector = FaultInjector(
            members: cluster.members,
            fabric: cluster.fabric,
            units: cluster,
            observation: cluster
        )
        let healed = try await Task {
            withUnsafeCurrentTask { $0?.cancel() }
            let record = try await injector.inject(Self.kill, seed: 1, hold: true)
            return await injector.heal(record.id)
        }.value
        #expect(healed?.outcome == .effective, healed?.seen)
        #expect(await cluster.pid(of: "n2") != nil)
    }
}

/// The processes of a cluster whose second kill is pending until it is told to fail.
private actor FailingSecondKill: LocalUnits {
    private let cluster: ProxiedCluster
    private var fails = false
    private(set) var kills = 0

    init(_ cluster: ProxiedCluster) {
        self.cluster = cluster
    }

    func fail() { self.fails = true }

    func kill(_ member: String, signal number: Int32, hold: Bool) async throws {
        self.kills += 1
        if self.kills == 1 {
            return try await self.cluster.kill(member, signal: number, hold: hold)
        }
        while !self.fails { try await Task.sleep(for: .milliseconds(5)) }
        throw FixtureError("\(member) had no process")
    }

    /// As if the second kill had been accepted just before the first one struck.
    func absence(of member: String) -> String? { nil }

    func pid(of member: String) async -> Int32? { await self.cluster.pid(of: member) }

    func start(_ member: String) async throws { try await self.cluster.start(member) }

    func stop(_ member: String) async throws { try await self.cluster.stop(member) }

    func pause(_ member: String) async throws { try await self.cluster.pause(member) }

    func unpause(_ member: String) async throws { try await self.cluster.unpause(member) }
}
