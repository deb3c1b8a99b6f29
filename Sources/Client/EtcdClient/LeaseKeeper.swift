public import EtcdAPI
import GRPCTransport
import NIOCore
import Synchronization

/// A stream that renews leases, one renewal at a time.
///
/// In lab mode a failed renewal ends the stream. In application mode the stream fails over to
/// another endpoint. Renewals are idempotent, so one with an unknown outcome is repeated.
public final class LeaseKeepAliveStream: Sendable {
    private struct State {
        /// The call that the next renewal may take; nil when it has to open one.
        var idle: StreamCall?
        /// One for each attempt in progress, since a call has only one reader.
        var busy: [StreamCall] = []
        var isClosed = false
    }

    private let client: EtcdClient
    private let state: Mutex<State>

    init(_ client: EtcdClient, call: StreamCall? = nil) {
        self.client = client
        self.state = Mutex(State(idle: call))
    }

    /// Renews a lease.
    ///
    /// - Parameters:
    ///   - id: The lease ID.
    ///   - timeout: The time limit for the response; nil for the client's default.
    /// - Returns: The new TTL; 0 means that the lease does not exist.
    /// - Throws: `EtcdClientError` if no response arrives.
    public func renew(
        _ id: Int64,
        timeout: Duration? = nil
    ) async throws(EtcdClientError) -> LeaseKeepAliveResponse {
        try await self.exchange(id, timeout: timeout).response
    }

    /// Ends the stream.
    public func close() {
        self.state.withLock {
            $0.isClosed = true
            $0.idle?.cancel()
            for call in $0.busy { call.cancel() }
        }
    }

    fileprivate func exchange(
        _ id: Int64,
        timeout: Duration?
    ) async throws(EtcdClientError) -> (response: LeaseKeepAliveResponse, call: StreamCall) {
        let deadline = NIODeadline.now() + TimeAmount(timeout ?? self.client.options.timeout)
        return try await self.client.withRetries(
            .leaseKeepAlive,
            isIdempotent: true,
            until: deadline
        ) {
            (slot, deadline) async throws(EtcdClientError) in
            let call = try await self.take(at: slot, deadline: deadline)
            do throws(EtcdClientError) {
                try await call.send(LeaseKeepAliveRequest(id: id))
                let response = try await call.next(LeaseKeepAliveResponse.self, deadline: deadline)
                self.release(call, isKept: true)
                return (response, call)
            } catch {
                // In lab mode the failed call is kept, so that later renewals fail too.
                self.release(call, isKept: self.client.policy == nil)
                throw error
            }
        }
    }

    private func release(_ call: StreamCall, isKept: Bool) {
        self.state.withLock { state in
            state.busy.removeAll { $0 === call }
            if isKept { state.idle = call }
        }
    }

    /// A call for one attempt alone, until `release`: the idle one if it is at `slot`, or else a new one.
    private func take(
        at slot: ConnectionSlot,
        deadline: NIODeadline
    ) async throws(EtcdClientError) -> StreamCall {
        let (idle, isClosed) = self.state.withLock { state in
            (state.idle?.slot === slot ? state.idle.take() : nil, state.isClosed)
        }
        if isClosed {
            let closed = GRPCError(
                code: .cancelled,
                message: "the stream is closed",
                requestMayHaveLeft: false
            )
            var error = self.client.failure(.leaseKeepAlive, closed, at: slot)
            error.isTransient = false
            throw error
        }
        let call =
            if let idle { idle } else {
                try await StreamCall(self.client, .leaseKeepAlive, at: slot, deadline: deadline)
            }
        self.state.withLock { if $0.isClosed { call.cancel() } else { $0.busy.append(call) } }
        return call
    }
}

extension EtcdClient {
    /// Opens a stream that renews leases.
    ///
    /// - Parameter timeout: The time limit for opening the stream.
    /// - Returns: The stream.
    /// - Throws: `EtcdClientError` if no member is reachable.
    public func leaseKeepAliveStream(
        timeout: Duration? = nil
    ) async throws(EtcdClientError) -> LeaseKeepAliveStream {
        let deadline = NIODeadline.now() + TimeAmount(timeout ?? self.options.timeout)
        return try await self.withRetries(.leaseKeepAlive, until: deadline) {
            (slot, deadline) async throws(EtcdClientError) in
            let call = try await StreamCall(self, .leaseKeepAlive, at: slot, deadline: deadline)
            return LeaseKeepAliveStream(self, call: call)
        }
    }

    /// Renews a lease once, on a dedicated stream.
    ///
    /// - Parameters:
    ///   - request: The lease.
    ///   - timeout: The time limit for the call; nil for the client's default.
    /// - Returns: The new TTL; 0 means that the lease does not exist.
    /// - Throws: `EtcdClientError` if no response arrives.
    public func leaseKeepAlive(
        _ request: LeaseKeepAliveRequest,
        timeout: Duration? = nil
    ) async throws(EtcdClientError) -> LeaseKeepAliveResponse {
        let stream = LeaseKeepAliveStream(self)
        defer { stream.close() }
        return try await stream.renew(request.id, timeout: timeout)
    }

    /// Keeps a lease alive until the task is cancelled or the lease ends.
    ///
    /// It renews the lease every third of the TTL. In application mode it tries every endpoint
    /// within the next third, and keeps retrying for the policy's `resumeTimeout`. In lab mode it
    /// throws at the first failure.
    ///
    /// - Parameters:
    ///   - id: The lease ID.
    ///   - onRenewal: Called after every renewal.
    /// - Throws: `EtcdClientError`: `leaseNotFound` if the lease has ended, otherwise the last
    ///   failure.
    public func keepAlive(
        _ id: Int64,
        onRenewal: @Sendable (LeaseKeepAliveResponse) -> Void = { _ in }
    ) async throws(EtcdClientError) {
        let stream = try await self.leaseKeepAliveStream()
        defer { stream.close() }
        var timeout = self.options.timeout
        var lastSuccess = NIODeadline.now()
        var failures = 0
        while !Task.isCancelled {
            do throws(EtcdClientError) {
                let (response, call) = try await stream.exchange(id, timeout: timeout)
                guard response.ttl > 0 else { throw call.leaseIsGone() }
                lastSuccess = .now()
                failures = 0
                onRenewal(response)
                let third = Duration.seconds(response.ttl) / 3
                if self.slots.count > 1 { timeout = min(self.options.timeout, third) }
                guard (try? await Task.sleep(for: third)) != nil else { return }
            } catch {
                if Task.isCancelled { return }
                guard let policy = self.policy, !self.isShutDown.load(ordering: .acquiring),
                    error.etcdError != .leaseNotFound,
                    NIODeadline.now() < lastSuccess + TimeAmount(policy.resumeTimeout)
                else { throw error }
                failures += 1
                guard await self.pause(policy, after: failures) else { return }
            }
        }
    }
}

extension StreamCall {
    /// etcd says so with a TTL of 0; callers expect the error that other lease calls give.
    fileprivate func leaseIsGone() -> EtcdClientError {
        var error = self.failure(.notFound, EtcdError.leaseNotFound.message)
        error.origin = .server
        error.outcome = .definite
        error.reason = "the lease has expired or was revoked"
        error.isTransient = false
        return error
    }
}
