import Basics
import EtcdAPI
import NIOCore

/// A lease: the keys that are written with it are deleted when it ends.
public struct EtcdLease: Hashable, Sendable {
    /// Its number at the store.
    public let id: Int64

    /// Names a lease that was granted elsewhere.
    public init(id: Int64) { self.id = id }
}

/// The lease of a scope has ended, or could not be renewed in time and may have.
public struct EtcdLeaseLost: Error, Sendable, CustomStringConvertible {
    /// The lease.
    public let lease: EtcdLease
    /// Why the last renewal failed; nil when the store said that the lease is gone.
    public let cause: (any Error)?

    /// One sentence.
    public var description: String {
        let name = "lease \(String(self.lease.id, radix: 16))"
        return self.cause.map { "\(name) was not renewed in time: \($0)" }
            ?? "\(name) has expired or was revoked"
    }
}

extension EtcdClient {
    private typealias Moment = ContinuousClock.Instant

    /// Grants a lease that nobody keeps alive: it ends after `ttl`, rounded up to whole seconds.
    ///
    /// The store lengthens what is shorter than about one and a half election timeouts.
    public func grantLease(ttl: Duration) async throws(EtcdClientError) -> EtcdLease {
        EtcdLease(id: try await self.leaseGrant(Self.grant(ttl)).id)
    }

    /// Ends a lease, and deletes its keys.
    public func revoke(_ lease: EtcdLease) async throws(EtcdClientError) {
        _ = try await self.leaseRevoke(LeaseRevokeRequest(id: lease.id))
    }

    /// Keeps a new lease alive while `body` runs, and revokes it afterwards.
    ///
    /// When the lease is lost, or has gone unrenewed for its `ttl`, the body's task is cancelled. That
    /// comes too late for a process that stood still: it goes on for a moment with a lease that is over.
    ///
    /// - Parameters:
    ///   - ttl: How long its keys outlive a process that dies; it is renewed after a third of that.
    ///   - body: What needs the lease.
    /// - Returns: What the body returns.
    /// - Throws: What the body throws, `EtcdClientError` when no lease could be had, or `EtcdLeaseLost`
    ///   once the cancelled body has ended.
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
        return try await self.trying(shape, isIdempotent: true, attemptsMax: .max, until: deadline)
        {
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
