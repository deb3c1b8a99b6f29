import Basics
import EtcdAPI
import NIOCore

/// A lease: keys attached to it are deleted when it expires or is revoked.
public struct EtcdLease: Hashable, Sendable {
    /// The lease ID.
    public let id: Int64

    /// Refers to an existing lease by its ID.
    public init(id: Int64) { self.id = id }
}

/// The lease of a closure has ended, or was not renewed in time and may have expired.
public struct EtcdLeaseLost: Error, Sendable, CustomStringConvertible {
    /// The lease.
    public let lease: EtcdLease
    /// The error of the last renewal; nil if the store reported that the lease does not exist.
    public let cause: (any Error)?

    /// A one-sentence description.
    public var description: String {
        let name = "lease \(String(self.lease.id, radix: 16))"
        return self.cause.map { "\(name) was not renewed in time: \($0)" }
            ?? "\(name) has expired or was revoked"
    }
}

extension EtcdClient {
    private typealias Moment = ContinuousClock.Instant

    /// Grants a lease without keeping it alive: it expires after `ttl`, rounded up to whole
    /// seconds.
    ///
    /// The store enforces a minimum TTL of about one and a half election timeouts.
    public func grantLease(ttl: Duration) async throws(EtcdClientError) -> EtcdLease {
        EtcdLease(id: try await self.leaseGrant(Self.grant(ttl)).id)
    }

    /// Revokes a lease and deletes its keys.
    public func revoke(_ lease: EtcdLease) async throws(EtcdClientError) {
        _ = try await self.leaseRevoke(LeaseRevokeRequest(id: lease.id))
    }

    /// Keeps a new lease alive while `body` runs, and revokes it afterwards.
    ///
    /// If the lease is lost, or is not renewed within `ttl`, the body's task is cancelled. A paused
    /// process can resume and run briefly with an expired lease before the cancellation.
    ///
    /// - Parameters:
    ///   - ttl: How long the lease's keys outlive a dead process; the lease is renewed every third
    ///     of it.
    ///   - body: The work that needs the lease.
    /// - Returns: The result of `body`.
    /// - Throws: The error of `body`, `EtcdClientError` if no lease could be granted, or
    ///   `EtcdLeaseLost` after the cancelled body has returned.
    public func withLease<Value: Sendable>(
        ttl: Duration = .seconds(60),
        _ body: @escaping @Sendable (EtcdLease) async throws -> Value
    ) async throws -> Value {
        // A grant whose answer was lost has no keys, and ends by itself.
        let (asked, grant) = try await self.idempotent(
            .leaseGrant,
            Self.grant(ttl),
            LeaseGrantResponse.self
        )
        let lease = EtcdLease(id: grant.id)
        let result = await withTaskGroup(of: Result<Value, any Error>?.self) { group in
            group.addTask {
                do { return .success(try await body(lease)) } catch { return .failure(error) }
            }
            // A body that is cancelled has its lease until it has ended.
            let keeper = Task { await self.keep(lease, for: .seconds(grant.ttl), from: asked) }
            group.addTask { await keeper.value.map { .failure($0) } }
            let first = await group.next() ?? nil
            keeper.cancel()
            group.cancelAll()
            return first
        }
        // In a task of its own, since this one may be cancelled; a lease that stays ends by itself.
        await Task {
            let request = LeaseRevokeRequest(id: lease.id)
            _ = try? await self.idempotent(.leaseRevoke, request, LeaseRevokeResponse.self)
        }.value
        return try (result ?? .failure(CancellationError())).get()
    }

    /// Makes a write that is harmless to repeat; also returns when the answered request was sent.
    private func idempotent<Request: WireMessage, Response: WireMessage>(
        _ shape: RPCShape,
        _ request: Request,
        _ type: Response.Type
    ) async throws(EtcdClientError) -> (Moment, Response) {
        let deadline = NIODeadline.now() + TimeAmount(self.options.timeout)
        return try await self.withRetries(
            shape,
            isIdempotent: true,
            attemptsMax: .max,
            until: deadline
        ) {
            (slot, deadline) async throws(EtcdClientError) in
            (Moment.now, try await self.attempt(shape, request, at: slot, deadline: deadline))
        }
    }

    private static func grant(_ ttl: Duration) -> LeaseGrantRequest {
        let (seconds, fraction) = min(max(ttl, .zero), .seconds(Int64.max)).components
        return LeaseGrantRequest(ttl: seconds + (fraction > 0 ? 1 : 0))
    }

    /// Renews a lease until it is lost; nil when the task is cancelled before.
    ///
    /// Its time counts from when a renewal was sent, which is never later than the store begins to count.
    private func keep(
        _ lease: EtcdLease,
        for ttl: Duration,
        from asked: Moment
    ) async -> EtcdLeaseLost? {
        var end = asked + ttl
        var due = asked + ttl / 3
        while (try? await Task.sleep(until: due)) != nil {
            let sent = Moment.now
            do throws(EtcdClientError) {
                let request = LeaseKeepAliveRequest(id: lease.id)
                let renewed = try await self.leaseKeepAlive(
                    request,
                    timeout: min(ttl / 4, end - sent)
                )
                guard renewed.ttl > 0 else { return EtcdLeaseLost(lease: lease, cause: nil) }
                (end, due) = (sent + ttl, sent + ttl / 3)
            } catch {
                if Task.isCancelled { return nil }
                due = Moment.now + .milliseconds(100)
                guard due < end else { return EtcdLeaseLost(lease: lease, cause: error) }
            }
        }
        return nil
    }
}
