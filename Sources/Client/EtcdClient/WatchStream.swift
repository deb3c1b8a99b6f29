public import EtcdAPI
import GRPCTransport
import NIOCore
import Synchronization

/// The responses of one watcher, for a single consumer.
///
/// The sequence ends after delivering a response with `canceled`, which carries the compacted
/// revision or the reason. In lab mode it throws when the stream is lost. In application mode it
/// recreates the watcher, at another endpoint if necessary, from the revision after the last one
/// delivered, so that no event is lost or duplicated. Only a compaction past that revision ends it,
/// with such a response.
public final class WatchStream: AsyncSequence, Sendable {
    /// The response type.
    public typealias Element = WatchResponse
    /// The error type.
    public typealias Failure = EtcdClientError

    /// The handling of fragmented responses.
    public enum Fragments: Sendable {
        /// Fragments are reassembled into one response.
        case reassembled
        /// Fragments are delivered as they arrive, all but the last with `fragment` set.
        ///
        /// If the stream is reopened between two fragments, all of them are delivered again.
        case passed
    }

    private struct State {
        var call: StreamCall
        var watchID: Int64
        /// The first revision whose events have not been delivered.
        var nextRevision: Int64
        /// Parts of a split response, waiting for the last one.
        var parts: [Event] = []
        var isCancelled = false
        var hasEnded = false
    }

    /// The response that confirmed the watcher's creation.
    public let created: WatchResponse

    private let client: EtcdClient
    private let request: WatchCreateRequest
    private let fragments: Fragments
    private let state: Mutex<State>

    init(
        _ client: EtcdClient,
        _ request: WatchCreateRequest,
        _ fragments: Fragments,
        deadline: NIODeadline
    ) async throws(EtcdClientError) {
        let (call, created) = try await client.withRetries(.watch, until: deadline) {
            (slot, deadline) async throws(EtcdClientError) in
            try await Self.open(client, request, at: slot, deadline: deadline)
        }
        self.client = client
        self.request = request
        self.fragments = fragments
        self.created = created
        // A watcher without a start sees what comes after the revision at which it was created.
        let first =
            request.startRevision != 0
            ? request.startRevision : Self.revision(after: created.header?.revision ?? 0)
        self.state = Mutex(State(call: call, watchID: created.watchID, nextRevision: first))
    }

    /// The first revision whose events have not been delivered; a resumed watcher starts there.
    public var nextRevision: Int64 { self.state.withLock { $0.nextRevision } }

    /// The endpoint that serves the watcher.
    public var endpoint: Endpoint { self.state.withLock { $0.call.slot.endpoint } }

    /// Requests a progress notification, which is a response without events.
    ///
    /// etcd responds only when the watcher has caught up. Before 3.4.25 and 3.5.8 the response may
    /// precede events of earlier revisions (etcd #15220), so it does not advance `nextRevision`.
    public func requestProgress() async throws(EtcdClientError) {
        let call = self.state.withLock { $0.call }
        try await call.send(WatchRequest(requestUnion: .progressRequest(WatchProgressRequest())))
    }

    /// Cancels the watcher; the sequence ends when the member confirms the cancellation.
    public func cancel() async throws(EtcdClientError) {
        let (call, id) = self.state.withLock { state in
            state.isCancelled = true
            return (state.call, state.watchID)
        }
        let cancel = WatchCancelRequest(watchID: id)
        try await call.send(WatchRequest(requestUnion: .cancelRequest(cancel)))
    }

    /// The sequence's only iterator.
    public func makeAsyncIterator() -> Iterator {
        Iterator(watch: self)
    }

    /// An iterator over the responses.
    public struct Iterator: AsyncIteratorProtocol {
        let watch: WatchStream

        /// The next response, or nil after the watcher was closed.
        public mutating func next(
            isolation actor: isolated (any Actor)? = #isolation
        ) async throws(EtcdClientError) -> WatchResponse? {
            try await self.watch.next()
        }
    }

    /// The next response, or nil after the watcher was closed.
    public func next() async throws(EtcdClientError) -> WatchResponse? {
        while true {
            let (call, hasEnded) = self.state.withLock { ($0.call, $0.hasEnded) }
            if hasEnded { return nil }
            do throws(EtcdClientError) {
                guard let response = try await call.next(WatchResponse.self) else {
                    throw call.failure(.unavailable, "the member ended the watch stream")
                }
                if response.canceled {
                    // As when authentication is enabled: the watcher may go on with a login.
                    let end = call.failure(.invalidArgument, response.cancelReason)
                    if self.client.reopens(after: end) { throw end }
                }
                if let whole = self.take(response) { return whole }
            } catch {
                try await self.recover(from: error)
            }
        }
    }

    /// Notes what a response says; nil when it is a part that waits for the others, or an answer to
    /// the request that opened the watcher again.
    private func take(_ response: WatchResponse) -> WatchResponse? {
        self.state.withLock { state in
            if response.canceled {
                state.hasEnded = true
                state.call.cancel()
                return response
            }
            if response.created { return nil }
            var whole = response
            if self.fragments == .reassembled {
                state.parts += response.events
                if response.fragment { return nil }
                whole.events = state.parts
                state.parts = []
            }
            if !response.fragment { state.nextRevision = Self.revision(after: whole, state) }
            return whole
        }
    }

    private static func revision(after response: WatchResponse, _ state: State) -> Int64 {
        if let last = response.events.last?.kv?.modRevision {
            return Swift.max(state.nextRevision, Self.revision(after: last))
        }
        // A notice for this watcher alone travels behind its events; one for the whole stream may
        // overtake them.
        guard response.watchID == state.watchID, let revision = response.header?.revision else {
            return state.nextRevision
        }
        return Swift.max(state.nextRevision, Self.revision(after: revision))
    }

    /// The member says the revision, and may say anything.
    private static func revision(after revision: Int64) -> Int64 {
        revision == .max ? revision : revision + 1
    }

    private func recover(from error: EtcdClientError) async throws(EtcdClientError) {
        let (isCancelled, revision) = self.state.withLock { state in
            state.parts = []
            if state.isCancelled { state.hasEnded = true }
            return (state.isCancelled, state.nextRevision)
        }
        if isCancelled { return }
        guard case .application(let policy) = self.client.options.mode,
            error.isTransient, !Task.isCancelled
        else { throw error }
        var request = self.request
        request.startRevision = revision
        let deadline = NIODeadline.now() + TimeAmount(policy.resumeTimeout)
        let again = request
        let (call, created) = try await self.client.withRetries(
            .watch,
            attemptsMax: .max,
            until: deadline
        ) {
            (slot, deadline) async throws(EtcdClientError) in
            try await Self.open(self.client, again, at: slot, deadline: deadline)
        }
        self.state.withLock { state in
            state.call = call
            state.watchID = created.watchID
        }
    }

    /// Opens a stream with this one watcher on it.
    private static func open(
        _ client: EtcdClient,
        _ request: WatchCreateRequest,
        at slot: ConnectionSlot,
        deadline: NIODeadline
    ) async throws(EtcdClientError) -> (StreamCall, WatchResponse) {
        let call = try await StreamCall(client, .watch, at: slot, deadline: deadline)
        try await call.send(WatchRequest(requestUnion: .createRequest(request)))
        let response = try await call.next(WatchResponse.self, deadline: deadline)
        guard response.created else {
            throw call.failure(
                .internal,
                "the first response on the watch stream did not confirm the watch"
            )
        }
        guard !response.canceled else {
            let reason = response.cancelReason
            let refusal = call.failure(
                .invalidArgument,
                reason.isEmpty ? "the watch was refused" : reason
            )
            // etcd 3.4 has these words for a token that has ended, too.
            let isDoubted = CallCredentials.denies(reason) && !call.callCredentials.isFresh
            throw client.refused(refusal, showing: call.callCredentials, isDoubted: isDoubted)
        }
        return (call, response)
    }
}

extension EtcdClient {
    /// Creates a watcher on a dedicated stream.
    ///
    /// - Parameters:
    ///   - request: The keys to watch and the start revision.
    ///   - fragments: The handling of fragmented responses, if the request allows them.
    ///   - timeout: The time limit for creating the watcher.
    /// - Returns: The watcher, confirmed by the member.
    /// - Throws: `EtcdClientError` if no member confirms the watcher, or one rejects it with a
    ///   reason.
    public func watch(
        _ request: WatchCreateRequest,
        fragments: WatchStream.Fragments = .reassembled,
        timeout: Duration? = nil
    ) async throws(EtcdClientError) -> WatchStream {
        let deadline = NIODeadline.now() + TimeAmount(timeout ?? self.options.timeout)
        return try await WatchStream(self, request, fragments, deadline: deadline)
    }
}
