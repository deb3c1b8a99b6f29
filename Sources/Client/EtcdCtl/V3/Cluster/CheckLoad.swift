import Basics
import EtcdAPI
import EtcdClient
import Platform
import StoreBasics
import Synchronization

/// The puts of `check`, below a prefix that had no keys.
struct CheckLoad: Sendable {
    struct Tally {
        /// Of the puts that were done; times in seconds.
        var (count, sum, squares, slowest) = (0, 0.0, 0.0, 0.0)
        var errors: [String: Int] = [:]
        var seconds = 0.0

        var deviation: Double {
            let count = Double(max(1, self.count))
            return max(0, self.squares / count - self.sum * self.sum / count / count).squareRoot()
        }

        var complaints: [String] {
            let each = self.errors.map { "FAIL: ERROR(\($0.key)) -> \($0.value)" }.sorted()
            return each.isEmpty ? [] : ["FAIL: too many errors"] + each
        }
    }

    let connection: Connection
    var compacts = false
    var defragments = false
    private let prefix: [UInt8]
    /// Each has a connection of its own, and they are spread over the endpoints.
    private var clients: [EtcdClient] = []

    init(_ connection: Connection, prefix: [UInt8], clients count: Int) async throws {
        (self.connection, self.prefix) = (connection, prefix)
        let keys = KeySpan(prefix: prefix)
        let request = RangeRequest(key: keys.key, rangeEnd: keys.end, limit: 1)
        guard try await connection.client().range(request).kvs.isEmpty else {
            throw Failure(
                """
                prefix \(GoValue.quoted(prefix)) has keys; delete them first, or use another \
                --prefix
                """,
                .invalidInput
            )
        }
        Limits.raiseOpenFiles()
        for place in 0..<count {
            let endpoint = connection.endpoints[place % connection.endpoints.count]
            self.clients.append(try await connection.client(of: endpoint))
        }
    }

    /// With a `rate` a second it ends when the time for all puts is over; a signal ends it and cleans up.
    func run(puts: Int, keyBytes: Int, valueBytes: Int, rate: Int?) async throws -> Tally {
        let next = Atomic(0)
        let tally = Mutex(Tally())
        let (start, progress) = (ContinuousClock.now, ProgressLine("writing"))
        let end = start + (rate.map { .seconds(puts / $0) } ?? .year)
        let value = [UInt8](repeating: 0, count: valueBytes)
        let write: @Sendable (EtcdClient) async -> Void = { client in
            while case let number = next.add(1, ordering: .relaxed).oldValue, number < puts {
                if let rate { try? await Task.sleep(until: start + .seconds(number) / rate) }
                guard !Task.isCancelled, .now < end else { return }
                progress.show(number, of: puts)
                let key = self.prefix + Entropy.bytes(10) + repeatElement(0, count: keyBytes - 10)
                let sent = ContinuousClock.now
                do {
                    _ = try await client.put(PutRequest(key: key, value: value))
                    let took = (.now - sent) / .seconds(1)
                    tally.withLock {
                        ($0.count, $0.slowest) = ($0.count + 1, max($0.slowest, took))
                        ($0.sum, $0.squares) = ($0.sum + took, $0.squares + took * took)
                    }
                } catch {
                    tally.withLock { $0.errors["\(Failure(error))", default: 0] += 1 }
                }
            }
        }
        let isInterrupted = try await Interruption.cancelling {
            await withDiscardingTaskGroup { group in
                for client in self.clients { group.addTask { await write(client) } }
            }
            return Task.isCancelled
        }
        progress.end()
        if isInterrupted {
            _ = try await self.deleteKeys()
            throw CancellationError()
        }
        var result = tally.withLock { $0 }
        result.seconds = (.now - start) / .seconds(1)
        return result
    }

    func cleanUp() async throws {
        let revision = try await self.deleteKeys()
        if self.compacts {
            Console.print("Compacting with revision \(revision)")
            let request = CompactionRequest(revision: revision, physical: true)
            _ = try await self.clients[0].compact(request, timeout: Self.patience)
            Console.print("Compacted with revision \(revision)")
        }
        for endpoint in self.defragments ? self.connection.endpoints : [] {
            Console.print("Defragmenting \(GoValue.quoted(endpoint))")
            _ = try await self.connection.client(of: endpoint).defragment(timeout: Self.patience)
            Console.print("Defragmented \(GoValue.quoted(endpoint))")
        }
    }

    private static let patience = Duration.seconds(30)

    private func deleteKeys() async throws -> Int64 {
        let keys = KeySpan(prefix: self.prefix)
        let request = DeleteRangeRequest(key: keys.key, rangeEnd: keys.end)
        return try await self.clients[0].deleteRange(request, timeout: Self.patience).header?
            .revision ?? 0
    }
}
