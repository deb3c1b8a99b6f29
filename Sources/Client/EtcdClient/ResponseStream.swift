public import Basics
public import EtcdAPI
import GRPCTransport
import NIOCore

/// The responses of a server-streaming call, for a single consumer.
///
/// It ends when the member ends the call, and throws when the call fails. In application mode a
/// call that fails before its first response is retried at another endpoint. `observe` does not end
/// in that mode: it resumes whenever its call fails or ends, and throws if resuming is rejected or
/// `resumeTimeout` has passed.
public struct ResponseStream<Response: WireMessage>: AsyncSequence, Sendable {
    /// The response type.
    public typealias Element = Response
    /// The error type.
    public typealias Failure = EtcdClientError

    typealias Opening =
        @Sendable (NIODeadline, _ attemptsMax: Int?) async throws(EtcdClientError) -> StreamCall

    let call: StreamCall
    let opening: Opening
    let timeout: Duration
    /// For a stream that is resumed: whether a new call's first response repeats the last one.
    var repeats: (@Sendable (Response, Response) -> Bool)?

    /// The sequence's only iterator.
    public func makeAsyncIterator() -> Iterator {
        Iterator(stream: self, call: self.call)
    }

    /// An iterator over the responses.
    public struct Iterator: AsyncIteratorProtocol {
        let stream: ResponseStream
        var call: StreamCall
        var last: Response?

        /// The next response, or nil at the end.
        public mutating func next(
            isolation actor: isolated (any Actor)? = #isolation
        ) async throws(EtcdClientError) -> Response? {
            let client = self.call.client
            guard let policy = client.policy, self.last == nil || self.stream.repeats != nil else {
                return try await self.call.next()
            }
            let resumes = self.stream.repeats != nil
            var (failures, end) = (0, NIODeadline.now())
            while true {
                let start = ContinuousClock.now
                do throws(EtcdClientError) {
                    return try await self.read(isReopened: failures > 0)
                } catch {
                    // An election without a leader is silent, so a call that lasted counts as a success.
                    if resumes, .now - start > self.stream.timeout { failures = 0 }
                    if failures == 0 {
                        end =
                            .now()
                            + TimeAmount(resumes ? policy.resumeTimeout : self.stream.timeout)
                    }
                    failures += 1
                    // Election reports a denial with the status Unknown, which counts as transient.
                    guard client.mayRetry(error),
                        error.wantsLogin || !CallCredentials.denies(error.message),
                        resumes || failures < policy.attemptsMax,
                        await client.pause(policy, after: failures, before: end)
                    else { throw error }
                    self.call = try await self.stream.opening(end, resumes ? .max : nil)
                }
            }
        }

        private mutating func read(
            isReopened: Bool,
            isolation actor: isolated (any Actor)? = #isolation
        ) async throws(EtcdClientError) -> Response? {
            var response: Response? = try await self.call.next()
            if isReopened, let first = response, let last, self.stream.repeats?(first, last) == true
            {
                response = try await self.call.next()
            }
            // etcd ends an Observe call with OK when its member fails.
            guard response != nil || self.stream.repeats == nil else {
                throw self.call.failure(.unavailable, "the member ended the stream")
            }
            self.last = response
            return response
        }
    }
}

extension EtcdClient {
    /// Streams a snapshot of a member's backend.
    ///
    /// - Parameter timeout: The time limit for opening the stream.
    /// - Returns: The chunks; the last 32 bytes are the SHA-256 of the preceding bytes.
    /// - Throws: `EtcdClientError` if no member is reachable.
    public func snapshot(
        timeout: Duration? = nil
    ) async throws(EtcdClientError) -> ResponseStream<SnapshotResponse> {
        try await self.open(.snapshot, SnapshotRequest(), timeout: timeout)
    }

    /// Streams a range in chunks; requires `ternd`, or etcd 3.7 or later.
    ///
    /// - Parameters:
    ///   - request: The range, in key order and without revision filters.
    ///   - timeout: The time limit for opening the stream.
    /// - Returns: The keys at one revision; the last chunk has the header, `more` and `count`.
    /// - Throws: `EtcdClientError` if no member is reachable.
    public func rangeStream(
        _ request: RangeRequest,
        timeout: Duration? = nil
    ) async throws(EtcdClientError) -> ResponseStream<RangeStreamResponse> {
        try await self.open(.rangeStream, request, timeout: timeout)
    }

    /// Observes the leaders of an election.
    ///
    /// In application mode it resumes at another endpoint, starting with the leader at that time.
    ///
    /// - Parameters:
    ///   - request: The election's name.
    ///   - timeout: The time limit for opening the stream.
    /// - Returns: The current leader, if any, and every later one.
    /// - Throws: `EtcdClientError` if no member is reachable.
    public func observe(
        _ request: LeaderRequest,
        timeout: Duration? = nil
    ) async throws(EtcdClientError) -> ResponseStream<LeaderResponse> {
        var leaders: ResponseStream<LeaderResponse> = try await self.open(
            .observe,
            request,
            timeout: timeout
        )
        leaders.repeats = { $0.kv == $1.kv }
        return leaders
    }

    private func open<Request: WireMessage, Response: WireMessage>(
        _ shape: RPCShape,
        _ request: Request,
        timeout: Duration?
    ) async throws(EtcdClientError) -> ResponseStream<Response> {
        let opening: ResponseStream<Response>.Opening = {
            (deadline, attemptsMax) async throws(EtcdClientError) in
            try await self.withRetries(shape, attemptsMax: attemptsMax, until: deadline) {
                (slot, deadline) async throws(EtcdClientError) in
                let call = try await StreamCall(self, shape, at: slot, deadline: deadline)
                try await call.send(request)
                await call.finish()
                return call
            }
        }
        let timeout = timeout ?? self.options.timeout
        let call = try await opening(.now() + TimeAmount(timeout), nil)
        return ResponseStream(call: call, opening: opening, timeout: timeout)
    }
}
