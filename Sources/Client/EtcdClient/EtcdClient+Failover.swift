import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import Synchronization

/// Retries, and the choice of the endpoint.
///
/// The loops are not specialised, because a copy for each response would be most of this module's code.
extension EtcdClient {
    typealias Attempt<Value> =
        @Sendable (ConnectionSlot, NIODeadline) async throws(EtcdClientError) -> Value

    /// The retry policy; nil in lab mode.
    var policy: RetryPolicy? {
        if case .application(let policy) = self.options.mode { policy } else { nil }
    }

    /// Does `body` once in lab mode, and as often as the policy allows in application mode.
    ///
    /// With `isIdempotent`, a request that is no read by its shape is repeated like one.
    func withRetries<Value: Sendable>(
        _ shape: RPCShape,
        isIdempotent: Bool = false,
        attemptsMax: Int? = nil,
        until deadline: NIODeadline,
        _ body: @escaping Attempt<Value>
    ) async throws(EtcdClientError) -> Value {
        guard var policy = self.policy else { return try await body(self.slots[0], deadline) }
        policy.attemptsMax = attemptsMax ?? policy.attemptsMax
        let isRead = shape.effect == .none
        let retries = Retries(
            policy: policy,
            isRead: isRead,
            isIdempotent: isIdempotent,
            end: deadline
        )
        let share = Duration(deadline - .now()) / self.slots.count
        // A read whose attempts time out early enough reaches every endpoint without hedging.
        let hedges = isRead ? share < policy.attemptTimeout : isIdempotent
        guard hedges, self.slots.count > 1, policy.attemptsMax > 1 else {
            return try await self.retrying(retries, body)
        }
        return try await self.hedging(retries, every: min(share, policy.attemptTimeout), body).get()
    }

    private struct Retries {
        let policy: RetryPolicy
        let isRead: Bool
        let isIdempotent: Bool
        let end: NIODeadline
    }

    /// Sends the request to one more endpoint after each `delay` without an answer; the first answer wins.
    ///
    /// Earlier requests stay open, since a slow member cannot be told from one that is cut off.
    /// Each hedge stays at its endpoint, and moves later calls there only by winning.
    @_semantics("optimize.sil.specialize.generic.never")
    private func hedging<Value: Sendable>(
        _ retries: Retries,
        every delay: Duration,
        _ body: @escaping Attempt<Value>
    ) async -> Result<Value, EtcdClientError> {
        typealias Answer = (result: Result<Value, EtcdClientError>, hedge: Int?)
        let start = self.preferred.load(ordering: .relaxed)
        let answer = await withTaskGroup(of: Answer?.self, returning: Answer.self) { group in
            for number in self.slots.indices {
                let hedge = number == 0 ? nil : (start + number) % self.slots.count
                group.addTask {
                    if number > 0, (try? await Task.sleep(for: delay * number)) == nil {
                        return nil
                    }
                    do throws(EtcdClientError) {
                        return (.success(try await self.retrying(retries, at: hedge, body)), hedge)
                    } catch {
                        // The first request's error says whether the call may have taken effect.
                        return hedge == nil || error.isFinalRefusal ? (.failure(error), hedge) : nil
                    }
                }
            }
            defer { group.cancelAll() }
            for await case let answer? in group { return answer }
            preconditionFailure("the first of \(self.slots.count) requests ended without a result")
        }
        if let index = answer.hedge { self.preferred.store(index, ordering: .relaxed) }
        return answer.result
    }

    /// Makes every attempt at the endpoint `index`, or without one at the preferred endpoint.
    @_semantics("optimize.sil.specialize.generic.never")
    private func retrying<Value: Sendable>(
        _ retries: Retries,
        at index: Int? = nil,
        _ body: Attempt<Value>
    ) async throws(EtcdClientError) -> Value {
        let (policy, deadline) = (retries.policy, retries.end)
        var attempt = 1
        var redirects = 0
        var earlier: EtcdClientError?
        while true {
            let isBrief = .now() + TimeAmount(policy.backoffMax) > deadline
            let slot = self.slots[index ?? self.preferred.load(ordering: .relaxed)]
            let attemptEnd =
                retries.isRead
                ? min(deadline, .now() + TimeAmount(policy.attemptTimeout)) : deadline
            do throws(EtcdClientError) {
                return try await body(slot, attemptEnd)
            } catch {
                self.leave(slot, after: error)
                // Without a redirect, the attempt would have waited for a leader.
                if retries.isRead, error.etcdError == .redirected { redirects += 1 }
                guard self.mayRetry(error, isIdempotent: retries.isIdempotent),
                    attempt - redirects < policy.attemptsMax,
                    await self.pause(policy, after: attempt, before: deadline)
                else {
                    throw error.yields(to: earlier, isBrief: isBrief) ? earlier ?? error : error
                }
                if !error.wantsLogin, !error.yields(to: earlier, isBrief: isBrief) {
                    earlier = error
                }
                attempt += 1
            }
        }
    }

    /// Waits before another attempt; false when there is no time for it or the task is cancelled.
    func pause(
        _ policy: RetryPolicy,
        after attempt: Int,
        before deadline: NIODeadline = .distantFuture
    ) async -> Bool {
        let wait = self.random.withLock { policy.backoff(after: attempt, using: &$0) }
        guard NIODeadline.now() + TimeAmount(wait) < deadline else { return false }
        return (try? await Task.sleep(for: wait)) != nil
    }

    func mayRetry(_ error: EtcdClientError, isIdempotent: Bool = false) -> Bool {
        guard !Task.isCancelled, !self.isShutDown.load(ordering: .acquiring) else { return false }
        // As in etcd's Go client: a refused membership change is the operator's to repeat.
        if error.etcdError == .unhealthy || error.etcdError == .memberNotEnoughStarted {
            return false
        }
        // Reads are definite by the table, so one rule says it for them and for writes.
        return error.outcome == .definite && error.isTransient
            || isIdempotent && (error.isMemberFailure || error.wantsLogin)
    }

    /// Sends the next calls elsewhere after a call or a stream failed at `slot`.
    func leave(_ slot: ConnectionSlot, after error: EtcdClientError) {
        guard error.isMemberFailure, let index = self.slots.firstIndex(where: { $0 === slot })
        else { return }
        // Other calls may have moved on already, which the exchange leaves alone.
        _ = self.preferred.compareExchange(
            expected: index,
            desired: (index + 1) % self.slots.count,
            ordering: .relaxed
        )
    }
}

extension EtcdClientError {
    /// Whether another member may do better: the cause is neither the request, its token nor its caller.
    var isMemberFailure: Bool {
        if self.code == .cancelled { return self.origin == .server }
        return !self.wantsLogin
            && (self.isTransient || self.code == .unavailable || self.code == .deadlineExceeded)
    }

    /// Whether a member refused the request itself, as every other member would.
    fileprivate var isFinalRefusal: Bool {
        self.origin == .server && !self.isMemberFailure && !self.wantsLogin
            && self.etcdError != .notSupportedForLearner
    }

    /// Whether it says less than an earlier attempt's error: that one member was not reached, after another
    /// gave a reason or may have executed the request, or that a last moment was too short.
    fileprivate func yields(to earlier: EtcdClientError?, isBrief: Bool) -> Bool {
        guard let earlier, self.outcome == .definite else { return false }
        if earlier.outcome == .unknown, self.isTransient { return true }
        guard self.origin == .client else { return false }
        return self.code == .deadlineExceeded
            ? isBrief : self.code == .unavailable && earlier.origin == .server
    }
}
