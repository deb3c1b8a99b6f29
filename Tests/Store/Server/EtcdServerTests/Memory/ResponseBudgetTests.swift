import EtcdServer
import NIOCore
import NIOPosix
import Platform
import Testing

@Suite struct ResponseBudgetTests {
    private static let mebibyte = 1 << 20

    private final class Connection {
        func account(_ kind: ResponseLedger.Kind = .largeRead) -> ResponseLedger.Account {
            ResponseLedger.Account(kind, on: ObjectIdentifier(self))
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

    @Test func `waiting connections take turns, and a read that is not wanted takes none`()
        async throws
    {
        try await Self.withBudget { budget in
            var (shares, connections) = Self.fill(budget)
            connections += [Connection(), Connection()]
            var resumed: [String] = []
            for (name, place) in [("a1", 40), ("a2", 40), ("gone", 41), ("b1", 41)] {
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
            #expect(resumed == ["a1", "b1"])
            shares.removeAll()
            budget.update()
            #expect(resumed == ["a1", "b1", "a2"] && budget.ledger.usedBytes == Self.mebibyte)
        }
    }

    @Test func `a read that has begun goes on before one that has not`() async throws {
        try await Self.withBudget { budget in
            var (shares, connections) = Self.fill(budget)
            connections.append(Connection())
            budget.resize(shares[0], to: 2 * Self.mebibyte)
            var resumed: [String] = []
            budget.wait(for: Self.mebibyte, in: connections[40].account()) {
                true
            } then: { _ in
                resumed.append("new")
            }
            budget.awaitNextChunk(shares[1]) { resumed.append("begun") }
            #expect(resumed.isEmpty)
            shares.removeLast()
            budget.update()
            #expect(resumed == ["begun"])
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
            let watch = budget.shareForWatch()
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
