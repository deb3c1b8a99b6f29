import EtcdServer
import NIOCore
import NIOPosix
import Platform
import Testing

@Suite struct ResponseBudgetTests {
    private static let mebibyte = 1 << 20

    private final class Connection {
        func account(_ kind: ResponseLedger.Kind = .largeRead) -> ResponseLedger.Account {
            ResponseLedger.Account(kind, of: .init(connection: ObjectIdentifier(self)))
        }
    }

    /// Runs `body` on the loop of a budget of 40 MiB.
    private static func withBudget(
        _ body: @escaping @Sendable (ResponseBudget) throws -> Void
    ) async throws {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        try await loop.submit {
            let budget = ResponseBudget(on: loop)
            budget.follow(freeBytes: 120 * Self.mebibyte)
            try body(budget)
        }.get()
    }

    private static func admit(_ budget: ResponseBudget, on connection: Connection) -> ResponseShare?
    {
        budget.admit(Self.mebibyte, to: connection.account())
    }

    /// Takes all room, with one response on each of 40 connections.
    private static func fill(_ budget: ResponseBudget) -> ([ResponseShare], [Connection]) {
        let connections = (0..<40).map { _ in Connection() }
        return (connections.compactMap { Self.admit(budget, on: $0) }, connections)
    }

    private static var afterStall: Int64 { MonotonicClock.now() + ResponseShare.stallTime }

    @Test func `one connection gets a fifth, and holds up neither others nor its small reads`()
        async throws
    {
        try await Self.withBudget { budget in
            let (frozen, other) = (Connection(), Connection())
            let shares = (0..<40).compactMap { _ in Self.admit(budget, on: frozen) }
            #expect(shares.count == 8)
            #expect(Self.admit(budget, on: other) != nil)
            #expect(budget.admit(64 << 10, to: frozen.account(.smallRead)) != nil)
            withExtendedLifetime(shares) {}
        }
    }

    @Test func `small reads need no room, but one connection cannot pile them up`() async throws {
        try await Self.withBudget { budget in
            let (held, connection) = (Self.fill(budget), Connection())
            #expect(Self.admit(budget, on: connection) == nil)
            let small = (0..<1_000).compactMap { _ in
                budget.admit(64 << 10, to: connection.account(.smallRead))
            }
            #expect(small.count == 4)
            withExtendedLifetime(held) {}
        }
    }

    @Test
    func
        `waiting connections take turns, the newest first, and a read that is not wanted takes none`()
        async throws
    {
        try await Self.withBudget { budget in
            var (shares, connections) = Self.fill(budget)
            connections += [Connection(), Connection()]
            var resumed: [String] = []
            for (name, place) in [("gone", 40), ("a1", 40), ("a2", 40), ("b1", 41)] {
                budget.wait(for: Self.mebibyte, in: connections[place].account()) {
                    name != "gone"
                } then: { share in
                    resumed.append(name)
                    shares.append(share)
                }
            }
            #expect(resumed.isEmpty && budget.waitingCount == 4)
            shares.removeFirst(2)
            budget.update()
            #expect(resumed == ["b1", "a1"])
            shares.removeAll()
            budget.update()
            #expect(resumed == ["b1", "a1", "a2"] && budget.ledger.usedBytes == Self.mebibyte)
        }
    }

    @Test func `lists leave a quarter to other reads, and one that has begun goes first`()
        async throws
    {
        try await Self.withBudget { budget in
            let connections = (0..<40).map { _ in Connection() }
            var lists = connections.compactMap {
                budget.admit(Self.mebibyte, to: $0.account(.list))
            }
            #expect(lists.count == 30)
            #expect(Self.admit(budget, on: connections[0]) != nil)
            budget.resize(lists[0], to: 2 * Self.mebibyte)
            var resumed: [String] = []
            budget.wait(for: Self.mebibyte, in: connections[39].account(.list)) {
                true
            } then: { _ in
                resumed.append("new")
            }
            budget.awaitNextChunk(lists[1]) { resumed.append("begun") }
            #expect(resumed.isEmpty)
            lists.removeLast()
            budget.update()
            #expect(resumed == ["begun"])
        }
    }

    @Test func `unread streams hold up their connection only once they can be ended`() async throws
    {
        try await Self.withBudget { budget in
            let connection = Connection()
            let account = connection.account(.streamedList)
            var streams = (0..<40).compactMap { _ in budget.admit(Self.mebibyte, to: account) }
            for stream in streams { stream.noteOutput(sentBytes: 0, hasUnsent: true) }
            #expect(streams.count == 30 && Self.admit(budget, on: connection) != nil)
            budget.wait(for: Self.mebibyte, in: account) {
                true
            } then: {
                streams.append($0)
            }
            budget.endStalledReads(at: Self.afterStall)
            #expect(streams.count == 31)
        }
    }

    @Test func `a response in JSON counts twice`() async throws {
        try await Self.withBudget { budget in
            let client = ResponseLedger.Client(connection: nil, isJSON: true)
            let share = budget.admit(Self.mebibyte, to: .init(.largeRead, of: client))
            #expect(share != nil && budget.ledger.usedBytes == 2 * Self.mebibyte)
            withExtendedLifetime(share) {}
        }
    }

    @Test func `stalled reads are ended only as far as others need their room`() async throws {
        try await Self.withBudget { budget in
            var (shares, connections) = Self.fill(budget)
            for share in shares[..<20] { share.noteOutput(sentBytes: 0, hasUnsent: true) }
            budget.endStalledReads(at: Self.afterStall)
            #expect(budget.endedCount == 0)
            connections.append(Connection())
            budget.wait(for: Self.mebibyte, in: connections[40].account()) {
                true
            } then: {
                shares.append($0)
            }
            budget.endStalledReads(at: MonotonicClock.now())
            #expect(budget.endedCount == 0)
            budget.endStalledReads(at: Self.afterStall)
            #expect(budget.endedCount == 1 && shares.count == 41)
        }
    }

    @Test func `what long reads keep holds up neither their connection nor their next chunks`()
        async throws
    {
        try await Self.withBudget { budget in
            let connection = Connection()
            let share = try #require(Self.admit(budget, on: connection))
            budget.keep(25 * Self.mebibyte, for: share)
            #expect(Self.admit(budget, on: connection) != nil)
            budget.keep(25 * Self.mebibyte, for: share)
            #expect(Self.admit(budget, on: Connection()) == nil)
            var isResumed = false
            budget.awaitNextChunk(share) { isResumed = true }
            #expect(isResumed)
        }
    }

    @Test func `a write waits only for the unread responses of its own connection`() async throws {
        try await Self.withBudget { budget in
            let (held, frozen, other) = (Self.fill(budget), Connection(), Connection())
            let large = try #require(budget.admit(100 * Self.mebibyte, to: frozen.account(.write)))
            #expect(budget.admit(Self.mebibyte, to: frozen.account(.write)) == nil)
            #expect(budget.admit(Self.mebibyte, to: other.account(.write)) != nil)
            withExtendedLifetime((held, large)) {}
        }
    }

    @Test func `watches are never ended, and leave half of the budget to reads`() async throws {
        try await Self.withBudget { budget in
            let watch = budget.shareForWatch(of: .init(connection: nil))
            budget.resize(watch, to: 100 * Self.mebibyte)
            watch.noteOutput(sentBytes: 0, hasUnsent: true)
            let held = Self.fill(budget)
            #expect(held.0.count == 20)
            budget.resize(held.0[0], to: 2 * Self.mebibyte)
            budget.endStalledReads(at: Self.afterStall)
            #expect(budget.endedCount == 0)
            withExtendedLifetime((watch, held)) {}
        }
    }
}
