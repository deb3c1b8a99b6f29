import EtcdServer
import NIOCore
import NIOPosix
import Platform
import Testing

@Suite struct ResponseBudgetTests {
    private static let mebibyte = 1 << 20

    private final class Connection {
        func account(
            _ kind: ResponseAccount.Kind = .largeRead,
            isStreaming: Bool = false
        ) -> ResponseAccount {
            ResponseAccount(
                kind,
                of: .init(connection: ObjectIdentifier(self)),
                isStreaming: isStreaming
            )
        }
    }

    /// Runs `body` on the loop of a budget of 80 MiB, which has 40 for large reads.
    private static func withBudget(
        _ body: @escaping @Sendable (ResponseBudget) throws -> Void
    ) async throws {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        try await loop.submit {
            let budget = ResponseBudget(on: loop)
            budget.follow(freeBytes: 240 * Self.mebibyte)
            try body(budget)
        }.get()
    }

    private static func admit(_ budget: ResponseBudget, on connection: Connection) -> ResponseShare?
    {
        budget.admit(Self.mebibyte, to: connection.account())
    }

    /// Takes all room for large reads, with one response on each of 40 connections.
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

    @Test(arguments: [ResponseAccount.Kind.smallRead, .write])
    func `a small read or a write waits only for the unread responses of its own connection`(
        kind: ResponseAccount.Kind
    ) async throws {
        try await Self.withBudget { budget in
            let (held, connections) = (Self.fill(budget), (0..<1_000).map { _ in Connection() })
            let shares = connections.compactMap { budget.admit(64 << 10, to: $0.account(kind)) }
            #expect(shares.count == 1_000)
            #expect(budget.admit(64 << 10, to: connections[0].account(kind)) == nil)
            for share in shares { share.noteOutput(sentBytes: 0, hasUnsent: true) }
            budget.endStalledResponses(at: Self.afterStall)
            #expect((budget.endedCount == 0) == (kind == .write))
            withExtendedLifetime((held, shares)) {}
        }
    }

    @Test func `a huge write holds up only other large ones, and only until it has stalled`()
        async throws
    {
        try await Self.withBudget { budget in
            let connections = (0..<3).map { _ in Connection() }
            func account(_ place: Int, _ bytes: Int) -> ResponseAccount {
                let client = ResponseAccount.Client(
                    connection: ObjectIdentifier(connections[place])
                )
                return ResponseAccount(writeReturning: bytes, of: client)
            }
            let huge = 100 * Self.mebibyte
            var shares = [try #require(budget.admit(huge, to: account(0, huge)))]
            shares[0].noteOutput(sentBytes: 0, hasUnsent: true)
            #expect(budget.admit(Self.mebibyte, to: account(1, Self.mebibyte)) != nil)
            #expect(budget.admit(huge, to: account(2, huge)) == nil)
            budget.wait(for: huge, in: account(2, huge)) {
                true
            } then: {
                shares.append($0)
            }
            budget.endStalledResponses(at: MonotonicClock.now())
            #expect(budget.endedCount == 0 && shares.count == 1)
            budget.endStalledResponses(at: Self.afterStall)
            #expect(budget.endedCount == 1 && shares.count == 2)
        }
    }

    @Test func `waiting connections take turns in order, and a read that is not wanted takes none`()
        async throws
    {
        try await Self.withBudget { budget in
            var (shares, connections) = Self.fill(budget)
            connections += [Connection(), Connection(), Connection(), Connection()]
            var resumed: [String] = []
            for (name, place) in [("gone", 40), ("a1", 41), ("a2", 41), ("b", 42), ("c", 43)] {
                budget.wait(for: Self.mebibyte, in: connections[place].account()) {
                    name != "gone"
                } then: { share in
                    resumed.append(name)
                    shares.append(share)
                }
            }
            #expect(resumed.isEmpty && budget.waitingCount == 5)
            shares.removeFirst(2)
            #expect(Self.admit(budget, on: Connection()) == nil)
            #expect(resumed == ["a1", "b"])
            shares.removeAll()
            budget.update()
            #expect(resumed == ["a1", "b", "c", "a2"] && budget.usedBytes == 2 * Self.mebibyte)
        }
    }

    @Test func `a list keeps its room for one turn, and then queues behind those that wait`()
        async throws
    {
        try await Self.withBudget { budget in
            var (shares, connections) = Self.fill(budget)
            connections.append(Connection())
            var resumed: [String] = []
            budget.wait(for: Self.mebibyte, in: connections[40].account()) {
                true
            } then: { share in
                resumed.append("new")
                shares.append(share)
            }
            let list = shares[0]
            for now in [0, ResponseBudget.turnTime - 1, ResponseBudget.turnTime] {
                budget.awaitNextChunk(list, at: now) { resumed.append("list") }
            }
            #expect(resumed == ["list", "list", "new"])
            shares.removeLast()
            budget.update()
            #expect(resumed == ["list", "list", "new", "list"])
            #expect(budget.usedBytes == 40 * Self.mebibyte)
        }
    }

    @Test func `a list waits within its turn if chunks have outgrown the pool`() async throws {
        try await Self.withBudget { budget in
            let held = Self.fill(budget)
            for share in held.0 { budget.resize(share, to: 2 * Self.mebibyte) }
            budget.awaitNextChunk(held.0[0], at: 0) {}
            #expect(budget.waitingCount == 1)
            withExtendedLifetime(held) {}
        }
    }

    @Test func `unread streams hold up their connection only once they can be ended`() async throws
    {
        try await Self.withBudget { budget in
            let connection = Connection()
            let account = connection.account(isStreaming: true)
            var streams = (0..<50).compactMap { _ in budget.admit(Self.mebibyte, to: account) }
            for stream in streams { stream.noteOutput(sentBytes: 0, hasUnsent: true) }
            #expect(streams.count == 40)
            budget.wait(for: Self.mebibyte, in: account) {
                true
            } then: {
                streams.append($0)
            }
            budget.endStalledResponses(at: Self.afterStall)
            #expect(streams.count == 41)
        }
    }

    @Test(arguments: [(false, 1), (true, 2)])
    func `a response counts with the capacity of its buffer, and twice in JSON`(
        isJSON: Bool,
        mebibytes: Int
    ) async throws {
        try await Self.withBudget { budget in
            let client = ResponseAccount.Client(connection: nil, isJSON: isJSON)
            let share = budget.admit(600_000, to: .init(.largeRead, of: client))
            #expect(share != nil && budget.usedBytes == mebibytes * Self.mebibyte)
            withExtendedLifetime(share) {}
        }
    }

    @Test func `the budget does not shrink by the memory of its own responses`() async throws {
        try await Self.withBudget { budget in
            let held = Self.fill(budget)
            budget.follow(freeBytes: 200 * Self.mebibyte)
            #expect(abs(budget.bytesMax - 80 * Self.mebibyte) <= 1)
            withExtendedLifetime(held) {}
        }
    }

    @Test func `stalled reads are ended only as far as others need their room`() async throws {
        try await Self.withBudget { budget in
            var (shares, connections) = Self.fill(budget)
            for share in shares[..<20] { share.noteOutput(sentBytes: 0, hasUnsent: true) }
            shares.removeLast()
            budget.endStalledResponses(at: Self.afterStall)
            #expect(budget.endedCount == 0)
            connections += [Connection(), Connection()]
            for connection in connections[40...] {
                budget.wait(for: Self.mebibyte, in: connection.account()) {
                    true
                } then: {
                    shares.append($0)
                }
            }
            budget.endStalledResponses(at: MonotonicClock.now())
            #expect(budget.endedCount == 0 && shares.count == 40)
            budget.endStalledResponses(at: Self.afterStall)
            #expect(budget.endedCount == 2 && shares.count == 41)
        }
    }

    @Test func `one huge sort holds up no other read, and sorted lists never wait for a chunk`()
        async throws
    {
        try await Self.withBudget { budget in
            let connection = Connection()
            let list = try #require(Self.admit(budget, on: connection))
            let sort = { budget.share(ofMemory: 100 * Self.mebibyte, for: .largeRead) }
            budget.keep(sort(), for: list)
            #expect(Self.admit(budget, on: connection) != nil)
            let others = (0..<4).map { _ in sort() }
            #expect(Self.admit(budget, on: Connection()) == nil)
            var isResumed = false
            budget.awaitNextChunk(list, at: 0) { isResumed = true }
            #expect(isResumed)
            withExtendedLifetime(others) {}
        }
    }

    @Test func `stalled watches hold up no read, and are ended only when they fill their own pool`()
        async throws
    {
        try await Self.withBudget { budget in
            let account = Connection().account(.watch, isStreaming: true)
            func stall() -> ResponseShare {
                let share = budget.share(64, in: account)
                budget.keep(budget.share(ofMemory: Self.mebibyte, for: .watch), for: share)
                share.noteOutput(sentBytes: 0, hasUnsent: true)
                return share
            }
            var watches = (0..<19).map { _ in stall() }
            let held = Self.fill(budget)
            budget.endStalledResponses(at: Self.afterStall)
            #expect(held.0.count == 40 && budget.endedCount == 0)
            watches += [stall(), stall()]
            budget.endStalledResponses(at: Self.afterStall)
            #expect(budget.endedCount == 2)
            withExtendedLifetime((watches, held)) {}
        }
    }
}
