import Basics
import EtcdAPI
import MVCC
import Testing

@Suite("Leases")
struct LessorTests {
    private let keyspace = Keyspace(
        MemoryBackend(),
        leases: LeaseSettings(ticksPerSecond: 10, ttlMin: 2, retryTicks: 30, checkpointTicks: 50)
    )

    private func put(_ key: String, lease: Int64) throws {
        var writer = WireWriter()
        let request = PutRequest(key: Array(key.utf8), lease: lease)
        try self.keyspace.put(request, header: ResponseHeader(), into: &writer)
    }

    private func needsConfirmation() -> Bool { self.keyspace.lessor.needsConfirmation() }

    private func expired() -> [Int64] { self.keyspace.lessor.takeExpired(limit: 10) }

    private func checkpoints() -> [Int64] {
        self.keyspace.lessor.takeCheckpoints(limit: 10).map(\.id)
    }

    private func renew(_ id: Int64) -> Lessor.Renewal { self.keyspace.lessor.renew(id) }

    /// As a leader does who is confirmed at once.
    private func confirmed() -> [Int64] {
        self.keyspace.lessor.confirmLeadership(began: self.keyspace.lessor.tick)
        return self.keyspace.lessor.takeExpired(limit: 10)
    }

    @Test func `a lease with many keys has bounds around them, also after a restart`() throws {
        _ = try self.keyspace.grantLease(7, ttl: 60)
        for key in ["b"] + (0..<30).map({ "c\($0)" }) + ["d"] { try self.put(key, lease: 7) }
        try self.put("a", lease: 0)
        for keyspace in [self.keyspace, try Keyspace(checking: self.keyspace.store)] {
            let bounds = try #require(keyspace.attachedKeys(7).bounds)
            #expect(bounds.first == Array("b".utf8) && bounds.last == Array("d".utf8))
        }
    }

    @Test
    func `a grant is raised to the shortest time, and refused when it is too long or there`() throws
    {
        #expect(try self.keyspace.grantLease(1, ttl: -5) == 2)
        #expect(try self.keyspace.grantLease(2, ttl: 60) == 60)
        #expect(throws: EtcdError.leaseExist) { try self.keyspace.grantLease(1, ttl: 5) }
        #expect(throws: EtcdError.leaseNotFound) { try self.keyspace.grantLease(0, ttl: 5) }
        #expect(throws: EtcdError.leaseTTLTooLarge) {
            try self.keyspace.grantLease(3, ttl: 9_000_000_001)
        }
        #expect(throws: EtcdError.leaseNotFound) { try self.put("k", lease: 3) }
        #expect(throws: EtcdError.leaseNotFound) { try self.keyspace.revokeLease(3) }
        #expect(self.keyspace.currentRevision == 1)
    }

    @Test
    func `leases expire once and on time among many renewals and revocations`() throws {
        var random = SeededRandom(seed: 1)
        var deadlines: [Int64: UInt64] = [:]
        self.keyspace.lessor.promote(extension: 0)
        for _ in 0..<600 {
            let now = self.keyspace.lessor.tick
            for _ in 0..<20 {
                let id = Int64(1 + random.below(200))
                let ttl = id % 2 == 0 ? 2 : 500 + id
                if deadlines[id] == nil {
                    _ = try self.keyspace.grantLease(id, ttl: ttl)
                } else if id % 2 == 0 {
                    #expect(self.renew(id) == .renewed(ttl: ttl, clearsCheckpoint: false))
                } else {
                    try self.keyspace.revokeLease(id)
                    deadlines[id] = nil
                    continue
                }
                deadlines[id] = now + UInt64(ttl) * 10 + 1
            }
            self.keyspace.lessor.advance(ticks: 1)
            self.keyspace.lessor.confirmLeadership(began: now + 1)
            let expired = self.keyspace.lessor.takeExpired(limit: 200)
            try #require(expired == deadlines.filter { $0.value == now + 1 }.keys.sorted())
            for id in expired {
                try self.keyspace.revokeLease(id)
                deadlines[id] = nil
            }
        }
    }

    @Test
    func `revoking deletes the attached keys in their order and in one revision`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 60)
        _ = try self.keyspace.grantLease(2, ttl: 60)
        for key in ["c", "a", "b"] { try self.put(key, lease: 1) }
        try self.put("b", lease: 2)
        try self.put("d", lease: 1)
        try self.put("d", lease: 0)
        self.keyspace.watch(1, WatchCreateRequest(key: [0], rangeEnd: [0]))
        self.keyspace.watchMessages.removeAll()
        try self.keyspace.revokeLease(1)
        #expect(self.keyspace.currentRevision == 8)
        let range = try #require(self.keyspace.watchMessages.messages.first?.range)
        let told = try WatchResponse(
            decoding: Array(self.keyspace.watchMessages.bytes[range])
        )
        #expect(told.events.map { $0.kv?.key } == [[UInt8(ascii: "a")], [UInt8(ascii: "c")]])
        #expect(self.keyspace.keyCount == 2)
        // A lease without keys makes no revision.
        try self.put("b", lease: 0)
        try self.keyspace.revokeLease(2)
        #expect(self.keyspace.currentRevision == 9)
    }

    @Test
    func `only a leader counts, and it proposes only what a confirmed leadership covers`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 2)
        self.keyspace.lessor.advance(ticks: 1000)
        #expect(self.confirmed().isEmpty)
        #expect(self.keyspace.lessor.describe(1)?.remaining == nil)
        self.keyspace.lessor.promote(extension: 10)
        #expect(self.keyspace.lessor.describe(1)?.remaining == 3)
        // One more than three seconds: the tick under way had begun before.
        self.keyspace.lessor.advance(ticks: 30)
        #expect(!self.needsConfirmation())
        let before = self.keyspace.lessor.tick
        self.keyspace.lessor.advance(ticks: 1)
        #expect(self.needsConfirmation())
        // A round that began before the deadline says nothing about the time after it.
        self.keyspace.lessor.confirmLeadership(began: before)
        #expect(self.expired().isEmpty)
        #expect(self.confirmed() == [1])
        #expect(!self.needsConfirmation())
    }

    @Test
    func `a leader that was stopped and replaced revokes nothing`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 5)
        self.keyspace.lessor.promote(extension: 0)
        self.keyspace.lessor.confirmLeadership(began: self.keyspace.lessor.tick)
        self.keyspace.lessor.advance(ticks: 100_000)
        #expect(self.needsConfirmation())
        #expect(self.expired().isEmpty)
        self.keyspace.lessor.demote()
        #expect(self.confirmed().isEmpty)
        #expect(self.renew(1) == .notLeader)
        self.keyspace.lessor.promote(extension: 0)
        #expect(self.confirmed().isEmpty)
        #expect(self.keyspace.lessor.describe(1)?.remaining == 5)
    }

    @Test
    func `a lost proposal is made again, and what was proposed cannot be renewed`() throws {
        for id in Int64(1)...3 { _ = try self.keyspace.grantLease(id, ttl: 1 + id) }
        self.keyspace.lessor.promote(extension: 0)
        self.keyspace.lessor.advance(ticks: 21)
        let renewal = Lessor.Renewal.renewed(ttl: 3, clearsCheckpoint: false)
        #expect(self.renew(2) == renewal)
        #expect(self.confirmed() == [1])
        #expect(self.renew(1) == .ending)
        #expect(self.renew(9) == .missing)
        self.keyspace.lessor.advance(ticks: 29)
        #expect(self.confirmed() == [3])
        self.keyspace.lessor.advance(ticks: 2)
        #expect(self.confirmed() == [1, 2])
        try self.keyspace.revokeLease(1)
        self.keyspace.lessor.advance(ticks: 1000)
        #expect(self.confirmed() == [3, 2])
        #expect(self.keyspace.lessor.count == 2)
    }

    @Test
    func `a renewal takes back a checkpoint that is still under way`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 100)
        self.keyspace.lessor.promote(extension: 0)
        self.keyspace.lessor.advance(ticks: 50)
        #expect(self.checkpoints() == [1])
        let clearing = Lessor.Renewal.renewed(ttl: 100, clearsCheckpoint: true)
        #expect(self.renew(1) == clearing)
        self.keyspace.checkpointLease(1, remaining: 95)
        self.keyspace.checkpointLease(1, remaining: 0)
        let plain = Lessor.Renewal.renewed(ttl: 100, clearsCheckpoint: false)
        #expect(self.renew(1) == plain)
    }

    @Test
    func `a checkpoint in the last second does not clear the earlier ones`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 100)
        self.keyspace.lessor.promote(extension: 0)
        self.keyspace.lessor.advance(ticks: 995)
        let due = self.keyspace.lessor.takeCheckpoints(limit: 10)
        #expect(due.map(\.remaining) == [1])
    }

    @Test
    func `each lease gets its checkpoint in its own time, rounded up`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 100)
        self.keyspace.lessor.promote(extension: 0)
        self.keyspace.lessor.advance(ticks: 20)
        _ = try self.keyspace.grantLease(2, ttl: 100)
        #expect(self.checkpoints().isEmpty)
        self.keyspace.lessor.advance(ticks: 35)
        let due = self.keyspace.lessor.takeCheckpoints(limit: 10)
        #expect(due.map(\.id) == [1] && due.map(\.remaining) == [95])
        self.keyspace.lessor.advance(ticks: 15)
        #expect(self.checkpoints() == [2])
    }

    @Test
    func `the next leader goes on from a checkpoint`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 100)
        self.keyspace.lessor.promote(extension: 0)
        self.keyspace.lessor.advance(ticks: 49)
        #expect(self.checkpoints().isEmpty)
        self.keyspace.lessor.advance(ticks: 1)
        let due = self.keyspace.lessor.takeCheckpoints(limit: 10)
        #expect(due.map(\.id) == [1] && due.map(\.remaining) == [95])
        #expect(self.checkpoints().isEmpty)
        self.keyspace.checkpointLease(1, remaining: 95)
        let next = Keyspace(self.keyspace.store)
        next.lessor.promote(extension: 0)
        #expect(next.lessor.describe(1)?.remaining == 95)
        #expect(next.lessor.describe(1)?.grantedTTL == 100)
        let renewal = Lessor.Renewal.renewed(ttl: 100, clearsCheckpoint: true)
        let renewed = next.lessor.renew(1)
        #expect(renewed == renewal)
        #expect(next.lessor.list().map(\.id) == [1])
    }

    @Test
    func `a checkpoint of any number of seconds can be counted down`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 100)
        self.keyspace.checkpointLease(1, remaining: .max)
        self.keyspace.lessor.promote(extension: 0)
        #expect(self.keyspace.lessor.describe(1)?.remaining == LeaseSettings.ttlMax)
    }

    @Test
    func `a key whose lease is gone is written without one`() throws {
        _ = try self.keyspace.grantLease(1, ttl: 100)
        try self.put("k", lease: 1)
        // A database that others have written may have the row without the lease.
        var store = self.keyspace.store
        let row: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 1]
        store.delete(.lease, row.span)
        let found = Keyspace(store)
        var writer = WireWriter()
        var keysOnly = RangeRequest(key: Array("k".utf8))
        keysOnly.keysOnly = true
        try found.range(keysOnly, header: ResponseHeader(), into: &writer)
        #expect(try RangeResponse(decoding: writer.bytes).kvs.map(\.lease) == [1])
        let request = PutRequest(key: Array("k".utf8), value: [1], ignoreLease: true)
        try found.put(request, header: ResponseHeader(), into: &writer)
        #expect(found.currentRevision == 3)
        writer.removeAll()
        try found.range(RangeRequest(key: request.key), header: ResponseHeader(), into: &writer)
        #expect(try RangeResponse(decoding: writer.bytes).kvs.map(\.lease) == [0])
    }

    @Test
    func `the expiry queue names every lease in the order of deadlines`() throws {
        var random = SeededRandom(seed: 3)
        var deadlines: [Int64: Int64] = [:]
        for id in Int64(1)...300 {
            deadlines[id] = Int64(2 + random.below(50))
            _ = try self.keyspace.grantLease(id, ttl: deadlines[id] ?? 0)
        }
        self.keyspace.lessor.promote(extension: 0)
        for _ in 0..<200 {
            let id = Int64(1 + random.below(300))
            if random.chance(0.3) {
                if deadlines.removeValue(forKey: id) != nil {
                    try self.keyspace.revokeLease(id)
                }
            } else if deadlines[id] != nil {
                _ = self.keyspace.lessor.renew(id)
            }
        }
        self.keyspace.lessor.advance(ticks: 520)
        self.keyspace.lessor.confirmLeadership(began: self.keyspace.lessor.tick)
        let expired = self.keyspace.lessor.takeExpired(limit: 1000)
        let expected = deadlines.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.map(\.key)
        #expect(expired == expected)
    }
}
