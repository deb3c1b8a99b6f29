import EtcdAPI
import EtcdClient
import TestSupport
import Testing

private func connect(_ members: [EtcdMember]) throws -> EtcdClient {
    try EtcdClient(members.map(\.clientURL).joined(separator: ", "), timeout: .seconds(60))
}

/// Sleeps until its task is cancelled.
private func stay() async throws { try await Task.sleep(for: .seconds(600)) }

@Suite("What applications call", .timeLimit(.minutes(5)))
struct ApplicationTests {
    private let etcd: EtcdClient
    private let here = freshPrefix()

    init() async throws { self.etcd = try connect([try await SharedCluster.one()]) }

    @Test func `strings, bytes and Codable values are written, read and deleted`() async throws {
        let key = self.here + "größe"
        let first = try await self.etcd.put(key, "één")
        try await self.etcd.put(key, [0, 0xff] as [UInt8])
        let entry = try #require(try await self.etcd.get(key))
        #expect(entry.key == key && entry.bytes == [0, 0xff] && entry.version == 2)
        #expect(try await self.etcd.get(key, at: first)?.text == "één")
        try await self.etcd.put(key, EtcdJSON(["b": [1], "a/": []]))
        #expect(try await self.etcd.get(key)?.text == #"{"a/":[],"b":[1]}"#)
        #expect(try await self.etcd.get(key)?.decoded(as: [String: [Int]].self)["b"] == [1])
        #expect(try await self.etcd.delete(key))
        #expect(try await !self.etcd.delete(key))
        #expect(try await self.etcd.get(key) == nil)
    }

    @Test(arguments: ["", " , ", "ftp://a", "a:b"])
    func `endpoints that are none are refused`(text: String) {
        #expect(throws: EndpointError.self) { try EtcdClient(text) }
    }

    @Test func `pages are of one revision, and the changes since it are the rest`() async throws {
        for name in ["a", "a\0", "b", "c", "d"] { try await self.etcd.put(self.here + name, name) }
        try await self.etcd.put(self.here.dropLast() + "0", "beyond")
        var pages: [EtcdPage] = []
        for try await page in self.etcd.pages(prefix: self.here, size: 2) {
            if pages.isEmpty {
                let steps: [EtcdStep] = [.delete(self.here + "c"), .put(self.here + "e", "e")]
                _ = try await self.etcd.transaction(then: steps)
            }
            pages.append(page)
        }
        #expect(pages.map { $0.entries.map(\.text) } == [["a", "a\0"], ["b", "c"], ["d"]])
        let revision = try #require(pages.last).revision
        var changes: [String?] = []
        for try await change in self.etcd.changes(prefix: self.here, since: revision)
            .prefix(2)
        {
            changes.append(change.entry?.text)
        }
        #expect(changes == [nil, "e"])
        let texts = try await self.etcd.entries(prefix: self.here).reduce("") { $0 + $1.text }
        #expect(texts == "aa\0bde")
        #expect(try await self.etcd.delete(prefix: self.here) == 5)
    }

    @Test func `a transaction takes the branch that its conditions choose`() async throws {
        let (key, other) = (self.here + "k", self.here + "other")
        try await self.etcd.put(key, "old")
        let stale = try #require(try await self.etcd.get(key))
        try await self.etcd.put(key, "new")
        let fresh = try #require(try await self.etcd.get(key))
        let all: [EtcdCondition] = [
            .exists(key), .absent(other), .value(of: key, is: "new"), .unchanged(fresh),
        ]
        for wrong in [
            EtcdCondition.exists(other), .absent(key), .value(of: key, is: "old"),
            .unchanged(stale),
        ] {
            let result = try await self.etcd.transaction(
                if: all + [wrong],
                then: [.delete(key)],
                else: [.get(other), .get(key)]
            )
            #expect(!result.succeeded && result.entries == [fresh])
        }
        let result = try await self.etcd.transaction(
            if: all,
            then: [.put(other, "1"), .get(prefix: self.here)]
        )
        #expect(result.succeeded && result.entries.map(\.text) == ["new", "1"])
        #expect(result.revision == result.entries.last?.revision)
    }

    @Test func `a lease outlives its time within its scope, and not the scope`() async throws {
        let (etcd, here) = (self.etcd, self.here)
        var isKept: Bool?
        // A machine that stands still for seconds loses a lease rightly; not three times.
        for _ in 0..<3 where isKept != true {
            isKept = try? await etcd.withLease(ttl: .seconds(3)) { lease in
                try await etcd.put(here + "kept", "", lease: lease)
                let left = try await etcd.grantLease(ttl: .seconds(4))
                let written = try await etcd.put(here + "left", "", lease: left)
                for try await _ in etcd.changes(of: here + "left", since: written) { break }
                return try await etcd.get(here + "kept")?.lease == lease
            }
        }
        #expect(isKept == true)
        #expect(try await etcd.get(here + "kept") == nil)
    }

    @Test func `holders take turns, with rising fencing revisions`() async throws {
        let (etcd, name, count) = (self.etcd, self.here + "job", self.here + "count")
        try await withThrowingTaskGroup(of: (Int, Int64).self) { group in
            for _ in 0..<8 {
                group.addTask {
                    try await etcd.withLock(name) { hold in
                        let turn = try await etcd.get(count)?.decoded() ?? 0
                        try await etcd.put(count, "\(turn + 1)")
                        return (turn, hold.fencingRevision)
                    }
                }
            }
            let turns = try await group.reduce(into: []) { $0.append($1) }.sorted(by: <)
            #expect(turns.map(\.0) == Array(0..<8))
            #expect(zip(turns, turns.dropFirst()).allSatisfy { $0.1 < $1.1 })
        }
        #expect(try await etcd.withLock(name) { 7 } == 7)
    }

    @Test func `the store's own candidates wait behind a leader, and one that gives up leaves`()
        async throws
    {
        let (etcd, name) = (self.etcd, self.here + "lead")
        let etcdctl = Etcdctl(endpoint: try await SharedCluster.one().clientURL)
        @Sendable func waitFor(_ count: Int) async throws {
            try await eventually("\(count) in the line") {
                try await etcd.entries(prefix: name).reduce(0) { sum, _ in sum + 1 } == count
            }
        }
        let next = try await etcd.withLeadership(of: name, as: "me") { _ in
            let impatient = Task { try await etcd.withLock(name) { Issue.record("two hold it") } }
            try await waitFor(2)
            impatient.cancel()
            await #expect(throws: CancellationError.self) { try await impatient.value }
            try await waitFor(1)
            let next = Task { try await etcdctl.run(["lock", name, "echo", "next"]) }
            try await waitFor(2)
            #expect(try await etcd.leader(of: name)?.text == "me")
            return next
        }
        #expect(try await next.value == "next\n")
    }

    @Test func `a holder whose lease is revoked is fenced off, cancelled and told`() async throws {
        let (etcd, here) = (self.etcd, self.here)
        await #expect(throws: EtcdLeaseLost.self) {
            try await etcd.withLock(here + "job", ttl: .seconds(6)) { hold in
                let write: [EtcdStep] = [.put(here + "k", "")]
                #expect(try await etcd.transaction(if: [.holds(hold)], then: write).succeeded)
                // Out of the reach of the cancellation that it brings about.
                let late = Task {
                    try await etcd.revoke(hold.lease)
                    return try await etcd.transaction(if: [.holds(hold)], then: write)
                }
                #expect(try await !late.value.succeeded)
                try await stay()
            }
        }
    }
}

@Suite("What applications call, when things go wrong", .timeLimit(.minutes(5)))
struct ApplicationTroubleTests {
    @Test func `changes go on at another member`()
        async throws
    {
        let fixture = try await EtcdFixture.start(members: 3, program: try BuiltTool.path("ternd"))
        let etcd = try connect(fixture.members)
        var changes = etcd.changes(prefix: "", since: 0).makeAsyncIterator()
        try await etcd.put("a", "1")
        #expect(try await changes.next()?.key == "a")
        let other = try connect(Array(fixture.members.dropFirst()))
        fixture.members[0].kill()
        // Under a condition a write of unknown outcome can be made again.
        try await eventually("b is written") {
            (try? await other.transaction(if: [.absent("b")], then: [.put("b", "2")])) != nil
        }
        #expect(try await changes.next()?.key == "b")
    }

    @Test func `changes say when what they need is compacted`() async throws {
        let fixture = try await EtcdFixture.start(program: try BuiltTool.path("ternd"))
        let etcd = try connect(fixture.members)
        try await etcd.put("a", "1")
        _ = try await etcd.compact(CompactionRequest(revision: try await etcd.put("a", "2")))
        let error = await #expect(throws: EtcdClientError.self) {
            for try await _ in etcd.changes(prefix: "", since: 1).prefix(1) {}
        }
        #expect(error?.isCompacted == true && error?.mayHaveHappened == false)
    }

    @Test func `a member that is cut off does not say that conditions hold`() async throws {
        let fixture = try await EtcdFixture.start(
            members: 2,
            flags: ["--heartbeat-interval=50", "--election-timeout=500"]
        )
        let etcd = fixture.members[0].client { $0.timeout = .seconds(1) }
        try await eventually("it is connected") {
            (try? await etcd.transaction(if: [.absent("a")], then: []))?.succeeded == true
        }
        fixture.members[1].kill()
        await #expect(throws: EtcdClientError.self) {
            try await etcd.transaction(if: [.absent("a")], then: [])
        }
    }

    @Test func `a lease that cannot be renewed ends its scope, and a write then may have happened`()
        async throws
    {
        let fixture = try await EtcdFixture.start(program: try BuiltTool.path("ternd"))
        let (member, etcd) = (fixture.members[0], try connect(fixture.members))
        let lost = await #expect(throws: EtcdLeaseLost.self) {
            try await etcd.withLease(ttl: .seconds(2)) { _ in
                member.pause()
                defer { member.resume() }
                // Out of the reach of the cancellation, which must not keep it from leaving.
                let write = Task { try await etcd.put(PutRequest(key: [1]), timeout: .seconds(3)) }
                do {
                    _ = try await write.value
                    Issue.record("a member that stands still has answered")
                } catch {
                    #expect((error as? EtcdClientError)?.mayHaveHappened == true)
                }
                try await stay()
            }
        }
        #expect(lost?.cause != nil)
    }
}
