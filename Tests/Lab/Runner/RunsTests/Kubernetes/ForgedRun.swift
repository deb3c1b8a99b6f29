import Basics
import EtcdAPI
import Histories
import LabEvents
import NIOCore
import NIOHTTP1
import NIOPosix
import Runs
import TLS
import Testing
import WorkloadMessages
import Workloads

/// The workload `api` against a forging server, one request at a time and with a counter for a clock.
struct ForgedRun {
    private let client: APIClient
    private var workload: any Workload
    private var history = History()
    private var watches = WatchRegister()
    private var time: Int64 = 0

    static func history(with behavior: ForgingAPIServer.Behavior) async throws -> History {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let server = try await loop.submit {
            NIOLoopBoundBox(ForgingAPIServer(behavior), eventLoop: loop)
        }.get()
        let listener = try await ServerBootstrap(group: loop).childChannelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                try channel.pipeline.syncOperations.addHandler(ForgingConnection(to: server))
            }
        }.bind(host: "127.0.0.1", port: 0).get()
        defer { listener.close(promise: nil) }
        var run = ForgedRun(port: try #require(listener.localAddress?.port))
        for _ in 0..<300 { await run.step() }
        return run.history
    }

    private init(port: Int) {
        self.client = APIClient(
            namespace: "test",
            url: MemberURL(.http, "127.0.0.1", port),
            tls: .anonymous,
            timeout: .seconds(60),
            revisions: APIRevisions()
        )
        let weights = ["list-not-older", "get-not-older"].map { WorkloadOptions.Weight($0, 20) }
        self.workload = WorkloadOptions(kind: .api, keys: 4, weights: weights, pageSize: 1)
            .workload(clients: 1, seed: 1)
        self.history.header = HeaderKey.fields([
            .workload: "api", .clients: "1",
            .expected: "linearizable watch staleReads apiReads failedRequests=0%",
        ])
        self.history.members = ["api1"]
        self.history.hasForeignWrites = true
    }

    private mutating func tick() -> Int64 {
        self.time += 1_000_000
        return self.time
    }

    private mutating func step() async {
        let operation = self.workload.next(client: 0, symbols: &self.history.symbols)
        if case .watch(let watch) = operation.request { await self.follow(watch) }
        guard case .transaction(let transaction, let isSerializable) = operation.request else {
            return
        }
        let id = self.history.invoke(operation, process: 0, member: 0, at: self.tick())
        let request = LoadRequest(
            transaction,
            isSerializable: isSerializable,
            symbols: self.history.symbols
        )
        do {
            let response: LoadResponse
            if let read = operation.apiRead, case .range(let range) = request {
                let (objects, event) = try await self.client.read(range, with: read, as: id)
                if let event { self.history.events.append(event.event(at: self.time)) }
                response = .range(objects)
            } else {
                response = try await self.client.perform(request)
            }
            guard let answer = response.answer(symbols: &self.history.symbols) else { return }
            self.history.complete(id, with: answer, at: self.tick())
            self.workload.completed(client: 0, result: .answered(answer))
        } catch {
            self.history.complete(
                id,
                outcome: error.outcome,
                error: self.history.label(error.label),
                at: self.tick()
            )
            self.workload.completed(client: 0, result: .failed)
        }
    }

    private mutating func follow(_ request: Workloads.WatchRequest) async {
        // The server ends every watch at once, so the long one would be opened forever.
        guard request.wantsProgress else { return }
        let order = self.watches.open(client: 0, member: 0, slot: request.slot)
        self.history.open(request, order, at: self.tick())
        do {
            let watch = try await self.client.watch(.init(request, symbols: self.history.symbols))
            _ = self.history.receive(watch.created, order, at: self.tick())
            while let response = try await watch.next() {
                guard let notice = self.history.receive(response, order, at: self.tick()) else {
                    continue
                }
                self.workload.watched(client: 0, slot: request.slot, notice)
            }
        } catch {
            self.history.lose(order, because: error.label, at: self.tick())
            self.workload.watched(client: 0, slot: request.slot, .broken)
        }
    }
}
