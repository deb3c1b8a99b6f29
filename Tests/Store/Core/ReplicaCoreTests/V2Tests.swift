import Basics
import EtcdAPI
import Raft
import ReplicaCore
import Testing
import V2

/// The v2 store, which is in no row, through crashes and snapshots.
@Suite struct V2Tests {
    private static let now = 1_800_000_000 * V2Time.second

    private func command(
        _ method: V2Command.Method,
        _ key: String,
        _ value: String = ""
    ) -> V2Command {
        var command = V2Command(method, V2Path.keys.appending(key), Array(value.utf8))
        command.time = Self.now
        return command
    }

    private func started(
        seed: UInt64,
        _ settings: Simulation.Settings = .init()
    ) throws -> Simulation {
        let simulation = try Simulation(3, seed: seed, settings)
        _ = try simulation.waitForQuiet()
        self.introduce(simulation)
        return simulation
    }

    private func introduce(_ simulation: Simulation) {
        for core in simulation.members.compactMap(\.core) {
            for other in simulation.members { core.peerAbility(other.id, .same) }
        }
    }

    private func write(
        _ simulation: Simulation,
        _ id: UInt64,
        _ command: V2Command
    ) throws -> V2Answer {
        let outcome = try simulation.call(id, .v2(command))
        guard case .message(let bytes) = outcome else { throw Simulation.Refusal(outcome: outcome) }
        return V2Answer(bytes: bytes)
    }

    /// What all members have, tree, index and history alike.
    private func agreed(_ simulation: Simulation) throws -> V2Store {
        try #require(try simulation.waitForAgreement())
        let stores = simulation.members.compactMap(\.core?.v2Store)
        #expect(Set(stores.map { $0.dump() }).count == 1)
        return try #require(stores.first)
    }

    /// Has the leader hear an entry of an etcd's.
    private func hear(_ simulation: Simulation, _ data: [UInt8]) throws {
        let leader = try simulation.waitForLeader()
        let entries = [Entry(data: data)]
        simulation[leader].core?.receive(
            Message(type: .prop, to: leader, from: leader % 3 + 1, entries: entries)
        )
    }

    @Test(arguments: UInt64(1)...3)
    func `no write is lost or repeated by crashes, and snapshots that take many turns`(
        seed: UInt64
    ) throws {
        let simulation = try self.started(seed: seed, .init(snapshotCount: 12, snapshotCatchUp: 3))
        for member in simulation.members { member.options.dumpBytes = 2_000 }
        var acknowledged: Set<[UInt8]> = []
        for round in 0..<6 {
            let victims = round == 3 ? [1, 2, 3] : [UInt64(1 + simulation.random.below(3))]
            for number in 0..<24 {
                let command = self.command(.post, "queue", "\(round).\(number)")
                simulation.ask(UInt64(1 + number % 3), .v2(command)) { outcome in
                    guard case .message(let bytes) = outcome, V2Answer(bytes: bytes).isSuccess
                    else {
                        return
                    }
                    acknowledged.insert(command.value)
                }
                try simulation.run(turns: 8)
                if number == 8 { victims.forEach(simulation.crash) }
            }
            for id in victims { try simulation.start(id) }
            try simulation.run(turns: 150)
        }
        let store = try self.agreed(simulation)
        let values = store.children(of: V2Path("/1/queue")).compactMap { store[$0]?.value }
        #expect(Set(values).count == values.count && acknowledged.isSubset(of: values))
        #expect(acknowledged.count > 40)
        let events = simulation.members.flatMap(\.events)
        #expect(events.contains { if case .snapshotInstalled = $0 { true } else { false } })
    }

    @Test func `a member that goes on alone keeps the keys, and counts the removals`() throws {
        let simulation = try self.started(seed: 4)
        let index = try self.write(simulation, 1, self.command(.put, "k", "v")).index
        _ = try self.agreed(simulation)
        [1, 2, 3].forEach(simulation.crash)
        try simulation.start(1, alone: true)
        let store = try self.agreed(simulation)
        #expect(store[V2Path("/1/k")]?.modified == index && store.index == index + 4)
    }

    @Test func `only the leader's clock ends a key, by one entry, and none comes before`() throws {
        let simulation = try self.started(seed: 5)
        var command = self.command(.put, "k")
        command.expiry = Self.now + 1
        _ = try self.write(simulation, 1, command)
        _ = try self.agreed(simulation)
        let leader = try #require(simulation.leader?.core)
        let last = leader.lastIndex
        for core in simulation.members.compactMap(\.core) {
            core.expireV2(at: core.isLeader ? Self.now : .max)
        }
        try simulation.run(turns: 40)
        #expect(try self.agreed(simulation).hasContent && leader.lastIndex == last)
        for _ in 0..<3 { leader.expireV2(at: Self.now + 1) }
        try simulation.run(turns: 40)
        #expect(try !self.agreed(simulation).hasContent && leader.lastIndex == last + 1)
    }

    @Test(arguments: [
        (V2Ability?.none, "until member 3 has reported"), (.passesOver, "3 runs a ternd without"),
        (.etcd(ClusterVersion(major: 3, minor: 6)), "3 runs etcd 3.6.0"),
    ])
    func `nothing enters the log that a member may not apply`(
        ability: V2Ability?,
        words: String
    ) throws {
        let simulation = try Simulation(3, seed: 6)
        _ = try simulation.waitForQuiet()
        let core = try #require(simulation[1].core)
        core.peerAbility(2, .same)
        if let ability { core.peerAbility(3, ability) }
        let last = core.lastIndex
        let answer = try self.write(simulation, 1, self.command(.put, "k"))
        #expect(answer.isRefusal && String(decoding: answer.body, as: UTF8.self).contains(words))
        #expect(core.lastIndex == last)
        core.peerAbility(3, .etcd(ClusterVersion(major: 3, minor: 5)))
        #expect(try self.write(simulation, 1, self.command(.put, "d/k")).status == 201)
        var update = self.command(.put, "d")
        update.prevExist = true
        #expect(try self.write(simulation, 1, update).isRefusal)
    }

    @Test func `members count alike though one has a snapshot with a made-up index`() throws {
        let simulation = try self.started(seed: 7, .init(snapshotCount: 10, snapshotCatchUp: 1))
        let behind = try simulation.waitForLeader() % 3 + 1
        simulation.crash(behind)
        for _ in 0..<15 {
            let version = ClusterVersion(major: 3, minor: 6)
            try self.hear(simulation, ClusterModel.versionRequest(requestID: 1, version).encode())
            try simulation.run(turns: 15)
        }
        simulation.alters = { message in
            guard let data = message.snapshot?.data else { return }
            message.snapshot?.data = try ClusterModel(v2Dump: data).v2Dump()
        }
        try simulation.start(behind)
        self.introduce(simulation)
        #expect(try simulation.waitForAgreement())
        #expect(Set(simulation.members.map(\.core?.v2Store.index)).count == 2)
        let index = try self.write(simulation, behind % 3 + 1, self.command(.post, "q")).index
        #expect(try simulation.waitForAgreement())
        for store in simulation.members.compactMap(\.core?.v2Store) {
            #expect(store.index == index && store[V2Path("/1/q")]?.created == index)
        }
    }

    @Test func `who joins a cluster with v2 keys gets a snapshot, not the log`() throws {
        let simulation = try self.started(seed: 8, .init(snapshotCatchUp: 1_000))
        _ = try self.write(simulation, 1, self.command(.put, "k"))
        try simulation.run(turns: 250)
        let addition = MemberAddRequest(peerURLs: ["http://127.0.0.4:2380"], isLearner: true)
        _ = try simulation.answer(1, .memberAdd(addition, id: 4), as: MemberAddResponse.self)
        try simulation.run(turns: 100)
        try simulation.join(4)
        try simulation.run(turns: 200)
        #expect(try self.agreed(simulation).hasContent)
        #expect(
            simulation[4].events.contains {
                if case .snapshotInstalled = $0 { true } else { false }
            }
        )
    }

    @Test func `etcd's entries do what they do there, again after a crash`() throws {
        let simulation = try self.started(seed: 9)
        let bytes = V2Request(method: "PUT", path: "/1/d/k", val: "a?b").encode()
        try self.hear(simulation, bytes.map { $0 == UInt8(ascii: "?") ? 0xFF : $0 })
        // From 3.5 on this fails.
        let update = V2Request(method: "PUT", path: "/1/d", prevExist: true, expiration: Self.now)
        try self.hear(simulation, update.encode())
        try self.hear(simulation, V2Request(method: "QGET", path: "/1/d").encode())
        try simulation.run(turns: 100)
        simulation.crash(2)
        try simulation.start(2)
        let store = try self.agreed(simulation)
        #expect(
            store[V2Path("/1/d/k")]?.value == Array("a\u{FFFD}b".utf8) && store.nextExpiry == nil
        )
    }

    @Test func `the quota and the size of a request hold, and deletions make room`() throws {
        let simulation = try self.started(seed: 10, .init(quotaBytes: 100_000))
        let value = String(repeating: "x", count: 60_000)
        #expect(try self.write(simulation, 1, self.command(.put, "a", value)).isSuccess)
        #expect(try simulation.call(1, .v2(self.command(.put, "b", value))) == .failed(.noSpace))
        let huge = self.command(.put, "b", String(repeating: value, count: 27))
        #expect(try simulation.call(1, .v2(huge)) == .failed(.requestTooLarge))
        #expect(try self.write(simulation, 1, self.command(.delete, "a")).isSuccess)
        #expect(try self.write(simulation, 1, self.command(.put, "b", value)).isSuccess)
        #expect(try self.write(simulation, 1, V2Command(.put, V2Path("/0/version"))).isRefusal)
    }

    @Test func `the core itself refuses a guest's changes`() throws {
        let simulation = try self.started(seed: 11)
        let guest = #"{"role":"guest","permissions":{"kv":{"read":[],"write":["/open/*"]}}}"#
        for (path, value) in [("/2/roles/guest", guest), ("/2/enabled", "true")] {
            let command = V2Command(.put, V2Path(path), Array(value.utf8))
            #expect(try self.write(simulation, 1, command).isSuccess)
        }
        #expect(try self.write(simulation, 1, self.command(.put, "open/a")).isSuccess)
        var removal = self.command(.delete, "open")
        removal.isRecursive = true
        let refused: [ReplicaRequest] = [
            .v2(self.command(.put, "closed")), .v2(removal),
            .v2(V2Command(.put, V2Path("/2/enabled"), Array("false".utf8))),
            .v2Membership(.memberRemove(MemberRemoveRequest(id: 3))),
        ]
        for request in refused {
            #expect(try simulation.call(1, request) == .failed(.permissionDenied))
        }
        removal.hasFinalSlash = true
        #expect(try self.write(simulation, 1, removal).isSuccess)
    }

    @Test func `users have a reserve beyond the quota, and no more`() throws {
        let simulation = try self.started(seed: 10, .init(quotaBytes: 100_000))
        let value = [UInt8](repeating: UInt8(ascii: "x"), count: 600_000)
        let users = (1...2).map { V2Command(.put, V2Path("/2/users/\($0)"), value) }
        #expect(try self.write(simulation, 1, users[0]).isSuccess)
        #expect(try simulation.call(1, .v2(users[1])) == .failed(.noSpace))
    }
}
