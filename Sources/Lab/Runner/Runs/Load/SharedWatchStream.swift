import EtcdAPI
import EtcdClient
import Histories

/// All watches of one connection on one stream, as etcd's Go client has them.
actor SharedWatchStream {
    typealias Responses = AsyncThrowingStream<WatchResponse, any Error>

    private let client: EtcdClient
    private let pause: @Sendable () async -> Void
    private var requests: AsyncStream<WatchRequest>.Continuation?
    private var watchers: [Int64: (sink: Responses.Continuation, isCreated: Bool)] = [:]
    private var unconfirmed: [Int64] = []
    private var lastID: Int64 = 0

    /// `pause` runs after each message.
    init(_ client: EtcdClient, pause: @escaping @Sendable () async -> Void) {
        self.client = client
        self.pause = pause
    }

    /// The responses of a new watcher, beginning with its confirmation.
    func watch(_ request: WatchCreateRequest) -> Responses {
        if self.requests == nil { self.open() }
        self.lastID += 1
        self.unconfirmed.append(self.lastID)
        var request = request
        request.watchID = self.lastID
        let (responses, sink) = Responses.makeStream()
        sink.onTermination = { [id = self.lastID] _ in Task { await self.cancel(id) } }
        self.watchers[self.lastID] = (sink, false)
        self.requests?.yield(WatchRequest(requestUnion: .createRequest(request)))
        return responses
    }

    func requestProgress() {
        self.requests?.yield(WatchRequest(requestUnion: .progressRequest(WatchProgressRequest())))
    }

    private func cancel(_ id: Int64) {
        guard self.watchers.removeValue(forKey: id) != nil else { return }
        self.requests?.yield(
            WatchRequest(requestUnion: .cancelRequest(WatchCancelRequest(watchID: id)))
        )
    }

    private func open() {
        let (requests, sink) = AsyncStream.makeStream(of: WatchRequest.self)
        self.requests = sink
        Task {
            do {
                let call = try await RawWatchCall(self.client)
                let sending = Task {
                    for await request in requests { try await call.send(request) }
                }
                defer { sending.cancel() }
                while true {
                    try self.deliver(await call.next())
                    await self.pause()
                }
            } catch {
                for watcher in self.watchers.values { watcher.sink.finish(throwing: error) }
                (self.watchers, self.unconfirmed, self.requests) = ([:], [], nil)
            }
        }
    }

    private func deliver(_ response: WatchResponse) {
        // A refusal does not name its watcher, but requests are answered in order.
        let answered =
            response.created && !self.unconfirmed.isEmpty ? self.unconfirmed.removeFirst() : 0
        guard !response.created || !response.canceled else {
            self.watchers.removeValue(forKey: answered)?.sink.finish(
                throwing: LoadConnection.Failure(outcome: .fail, label: response.cancelReason)
            )
            return
        }
        guard response.watchID >= 0 else {
            for watcher in self.watchers.values where watcher.isCreated {
                watcher.sink.yield(response)
            }
            return
        }
        self.watchers[response.watchID]?.isCreated = true
        self.watchers[response.watchID]?.sink.yield(response)
        if response.canceled { self.watchers[response.watchID]?.sink.finish() }
    }
}
