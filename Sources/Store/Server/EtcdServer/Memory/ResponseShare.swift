import GRPCTransport
package import NIOCore
import Platform
import Synchronization

/// One response's part of the `ResponseBudget`, which gets it back when the last holder lets go.
///
/// The member sets its size. The port holds it until the response has left, and reports the client's progress.
package final class ResponseShare: OutputObserver {
    /// A client is stalled if it has taken less than `progressBytes` in this many nanoseconds.
    ///
    /// TCP's buffers show a slow client's progress only in steps of a few hundred KiB.
    package static let stallTime: Int64 = 10_000_000_000
    /// One frame of HTTP/2.
    private static let progressBytes = 16 << 10

    let id: UInt64
    private let released: ReleasedShares
    /// Since when output has waited for the client to make progress, or 0; and what it has taken since.
    private let waitingSince = Atomic<Int64>(0)
    private let sentBytes = Atomic(0)
    private let sentTotal = Atomic(0)
    private let ending = Mutex<NIOLoopBound<() -> Void>?>(nil)

    init(id: UInt64, released: ReleasedShares) {
        self.id = id
        self.released = released
    }

    deinit { self.released.add(self.id) }

    // On the port's loop.

    package func noteOutput(sentBytes: Int, hasUnsent: Bool) {
        if sentBytes > 0 { self.sentTotal.add(sentBytes, ordering: .relaxed) }
        guard hasUnsent else { return self.waitingSince.store(0, ordering: .relaxed) }
        let sent = self.sentBytes.add(sentBytes, ordering: .relaxed).newValue
        let isNewWait = self.waitingSince.load(ordering: .relaxed) == 0
        guard isNewWait || sent >= Self.progressBytes else { return }
        self.sentBytes.store(0, ordering: .relaxed)
        self.waitingSince.store(MonotonicClock.now(), ordering: .relaxed)
    }

    /// Sets how the port discards the response.
    package func onEnd(on loop: any EventLoop, _ body: @escaping () -> Void) {
        let bound = NIOLoopBound(body, eventLoop: loop)
        self.ending.withLock { $0 = bound }
    }

    // On the consensus thread.

    /// All bytes that have left the port since it got the share.
    var takenBytes: Int { self.sentTotal.load(ordering: .relaxed) }

    /// When the client last made progress; nil unless that was at least `time` ago.
    func stalledSince(at now: Int64, for time: Int64 = ResponseShare.stallTime) -> Int64? {
        let since = self.waitingSince.load(ordering: .relaxed)
        return since != 0 && now - since >= time ? since : nil
    }

    var isStalled: Bool { self.stalledSince(at: MonotonicClock.now()) != nil }

    func end() {
        guard let ending = self.ending.withLock({ $0 }) else { return }
        ending.eventLoop.execute { ending.value() }
    }
}

extension ServerCallReference {
    func hold(_ share: ResponseShare) {
        share.onEnd(on: self.loop) { self.abandonRead(.unreadResponse) }
        self.observe(by: share)
    }

    /// Sends an applied write's response so that the budget can end it without causing a second write.
    ///
    /// Only an incomplete response can be reset with a status of our choice, so its last byte waits for the
    /// others. Clients repeat a call after `REFUSED_STREAM` or `CANCEL`, but not after this one.
    func succeed(_ response: ByteBuffer, ofWriteWith share: ResponseShare) {
        share.onEnd(on: self.loop) {
            self.fail(
                GRPCError(code: .resourceExhausted, message: GRPCError.unreadResponse.message)
            )
        }
        self.observe(by: share)
        var start = response
        let last = ByteBuffer(bytes: response.readableBytesView.suffix(1))
        start.moveWriterIndex(to: response.writerIndex - last.readableBytes)
        self.begin(length: response.readableBytes) { self.send(last) }
        self.send(start)
        if self.isWritable { self.send(last) }
    }
}

extension GRPCError {
    static var unreadResponse: GRPCError {
        GRPCError(code: .unavailable, message: "the client did not read the response in time")
    }
}
