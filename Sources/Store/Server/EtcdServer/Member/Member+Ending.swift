import Access
import EtcdAPI
import NIOCore
import PeerTransport
import Platform
import ReplicaCore

extension Member {
    /// How long the calls of clients may go on after they were told to leave.
    private static let drainTime: TimeAmount = .milliseconds(500)
    /// How long responses that are being read may go on, and the nanoseconds without progress that end this.
    private static let deliveryTime: TimeAmount = .seconds(5)
    private static let deliveryPauseMax: Int64 = 1_500_000_000

    /// Hands over leadership, sends the clients away, makes durable what is applied, and ends.
    ///
    /// - Parameters:
    ///   - dismissClients: Stops accepting connections and tells the open ones to begin no more calls;
    ///     its result succeeds when they are closed.
    ///   - body: Called at the end.
    func shutDown(
        dismissClients: @escaping () -> EventLoopFuture<Void>,
        _ body: @escaping () -> Void
    ) {
        guard !self.isEnding else { return }
        self.isEnding = true
        self.ask(.handOver, by: .member) { _ in
            self.drain(until: dismissClients()) {
                // What was applied is in the log; the commit only spares the next start its replay.
                self.ask(.commitBarrier, by: .member) { _ in
                    // Another one that stops may have handed over to this one meanwhile.
                    self.ask(.handOver, by: .member) { _ in self.stopCore(body) }
                }
            }
        }
    }

    /// Ends the watches, and serves the other calls until the connections are closed or the time is over.
    ///
    /// Watches must end after their clients were sent away. etcd's Go client logs in before it opens a
    /// watch again, and gives the watch up if a stopping member refuses the login.
    private func drain(until closed: EventLoopFuture<Void>, _ body: @escaping () -> Void) {
        self.endWatches()
        let deliveryEnd = NIODeadline.now() + Self.deliveryTime
        let done = self.loop.makePromise(of: Void.self)
        closed.cascade(to: done)
        let timer = self.loop.assumeIsolated().scheduleTask(in: Self.drainTime) {
            self.awaitCallsInFlight(then: done)
        }
        done.futureResult.assumeIsolated().whenComplete { _ in
            timer.cancel()
            self.awaitDeliveries(until: deliveryEnd, body)
        }
    }

    private func awaitDeliveries(until end: NIODeadline, _ body: @escaping () -> Void) {
        guard .now() < end, self.hasClients(),
            self.budget.isDelivering(within: Self.deliveryPauseMax, at: MonotonicClock.now())
        else { return body() }
        self.loop.assumeIsolated().scheduleTask(in: .milliseconds(100)) {
            self.awaitDeliveries(until: end, body)
        }
    }

    /// Gives the calls that wait for distant members the time of one more read, which takes as long.
    private func awaitCallsInFlight(then done: EventLoopPromise<Void>) {
        guard self.core.leader != 0, self.core.hasPendingRequests else { return done.succeed() }
        self.ask(.readBarrier, by: .member) { _ in done.succeed() }
        let limit = TimeAmount.milliseconds(2 * Int64(self.configuration.electionMilliseconds))
        self.loop.scheduleTask(in: limit) { done.succeed() }
    }

    private func endWatches() {
        for stream in self.watchStreams.values { stream.end(self.status(.stopped)) }
        self.v2.endWatches()
    }

    private func stopCore(_ body: @escaping () -> Void) {
        self.endWatches()
        self.core.stop()
        self.scheduleTurn()
        let bound = NIOLoopBound((self, body), eventLoop: self.loop)
        // After the turn that answers the pending calls.
        self.loop.scheduleTask(in: .milliseconds(20)) {
            let (member, body) = bound.value
            guard let transport = member.transport else { return body() }
            transport.stop().assumeIsolated().whenComplete { _ in body() }
        }
    }
}
