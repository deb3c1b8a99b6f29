import EtcdAPI
import Histories
import Synchronization
import Verdicts
import WorkloadMessages
import Workloads

/// The lab's own client of one member, for the requests outside the load.
final class FinalClient: Sendable {
    let name: String
    private let client: LoadClient
    /// Each request has its own process, because an earlier one may still be in flight.
    private let requests = Atomic(0)

    /// A client for each route of the target, except for members on lost hosts.
    static func all(of target: any LoadTarget, session: RunSession) -> [FinalClient] {
        let lost = session.liveState.snapshot.lostMembers
        let routes = (target.directRoutes + target.routes).filter { !lost.contains($0.name) }
        // An interim read of unknown outcome never frees its process.
        let used = session.recorder.inspect {
            $0.operations.lazy.filter($0.isBesideLoad).map(\.process).max()
        }
        let first = Int(used.map { $0 + 1 } ?? History.firstFinalReadProcess)
        return routes.enumerated().map {
            FinalClient($1, number: first + $0, of: routes.count, recorder: session.recorder)
        }
    }

    private init(_ route: LoadRoute, number: Int, of count: Int, recorder: RunRecorder) {
        self.name = route.name
        self.client = LoadClient(
            number: number,
            clients: count,
            member: route.index,
            store: route.connect(nil, nil),
            users: [:],
            recorder: recorder,
            watches: LoadWatches()
        )
    }

    /// For requests that the history does not record, and that must therefore change nothing.
    var store: LoadConnection { self.client.store }

    /// Records and sends an operation until it succeeds; false if no attempt did.
    ///
    /// `operation` gets the process number, with which each attempt can make its value unique.
    @discardableResult
    func perform(
        attempts: Int,
        _ operation: (inout SymbolTable, Int32) -> WorkloadOperation
    ) async -> Bool {
        for attempt in 0..<attempts where !Task.isCancelled {
            if attempt > 0 { try? await Task.sleep(for: .milliseconds(300)) }
            let count = self.requests.add(1, ordering: .relaxed).oldValue
            let process = Int32(self.client.number + count * self.client.clients)
            let begun = self.client.recorder.begin(process: process, member: self.client.member) {
                operation(&$0, process)
            }
            if await self.client.perform(begun) ?? .ok == .ok { return true }
        }
        return false
    }

    /// Records reads of at least the keys that have been written since a time; false if one fails.
    @discardableResult
    func readEverything(label: String, attempts: Int, writtenSince time: Int64 = .min) async -> Bool
    {
        let keys = self.client.recorder.inspect { history in
            let steps = history.operations.lazy.filter { $0.call >= time }.flatMap(
                history.valueSteps
            )
            return Set(steps.filter(\.verb.isWrite).map(\.key))
        }
        return await self.read(
            keys.sorted { $0.index < $1.index },
            label: label,
            attempts: attempts
        )
    }

    @discardableResult
    func read(_ keys: [Symbol], label: String, attempts: Int) async -> Bool {
        let recorder = self.client.recorder
        let model = recorder.inspect(\.model)
        for request in recorder.intern({ model.finalReads(of: keys, symbols: &$0) }) {
            let isRead = await self.perform(attempts: attempts) { _, _ in
                WorkloadOperation(label, request)
            }
            guard isRead else { return false }
        }
        return true
    }

    /// Whether a linearizable read succeeds, after which the member has applied everything committed.
    func catchesUp() async -> Bool {
        var request = RangeRequest()
        request.key = [0]
        request.countOnly = true
        return (try? await self.store.perform(.range(request))) != nil
    }

    func shutdown() async {
        await self.client.watches.end()
        await self.store.shutdown()
    }
}

extension [FinalClient] {
    /// Reads through all members at once, and returns those through which a read failed.
    func readEverything(label: String, attempts: Int) async -> [String] {
        await self.failing { await $0.readEverything(label: label, attempts: attempts) }
    }

    /// Runs a request on all clients at once, and returns the names of those for which it is false.
    @discardableResult
    func failing(_ request: @escaping @Sendable (FinalClient) async -> Bool) async -> [String] {
        await withTaskGroup(of: String?.self) { group in
            for client in self { group.addTask { await request(client) ? nil : client.name } }
            var failed: Set<String> = []
            for await case let name? in group { failed.insert(name) }
            return self.map(\.name).filter(failed.contains)
        }
    }
}
