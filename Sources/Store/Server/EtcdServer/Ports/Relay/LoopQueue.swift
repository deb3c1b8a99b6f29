package import GRPCTransport
package import NIOCore
import Synchronization

/// Carries work from one event loop to another, in order, as one batch for each iteration of the sender.
///
/// It counts its bytes but refuses nothing. Its senders must heed `isFull`.
package final class LoopQueue: Sendable {
    package typealias Work = @Sendable () -> Void

    /// An array of bare closures would allocate a wrapper for each.
    private struct Item {
        let work: Work
    }

    private struct Batch {
        var items: [Item] = []
        var bytes = 0

        /// Returns the new number of items.
        mutating func append(_ item: Item, bytes: Int) -> Int {
            if self.items.isEmpty { self.items.reserveCapacity(LoopQueue.batchItemsMin) }
            self.items.append(item)
            self.bytes += bytes + LoopQueue.itemBytes
            return self.items.count
        }
    }

    private struct Sender {
        var batch = Batch()
        var waiters: [() -> Void] = []
        var busyUntil = NIODeadline.distantPast
    }

    /// The room that a batch starts with, and the size at which it is handed over at once.
    private static let batchItemsMin = 32
    private static let batchItemsMax = 512
    /// What an item takes beside its payload.
    private static let itemBytes = 256
    /// Their shares of the pacer's budget: the receiver polls after 32 batches or 512 items.
    private static let batchCost = 64 << 10
    private static let itemCost = 4 << 10
    /// A queue counts as busy for this long after a batch with so many items.
    private static let busyItemsMin = 8
    private static let busyTime: TimeAmount = .milliseconds(100)

    private let bytesMax: Int
    private let senderPacer: NIOLoopBound<LoopPacer>
    private let sender: NIOLoopBoundBox<Sender>
    private let pacer: NIOLoopBound<LoopPacer>
    /// The batches that wait for the receiver's next poll.
    private let postponed: NIOLoopBoundBox<CircularBuffer<Batch>>
    /// The bytes of the batches that were handed over and have not run.
    private let bytes = Atomic(0)

    /// Makes a queue between the loops of two pacers, on any thread.
    package init(
        from senderPacer: NIOLoopBound<LoopPacer>,
        to pacer: NIOLoopBound<LoopPacer>,
        bytesMax: Int
    ) {
        self.bytesMax = bytesMax
        self.senderPacer = senderPacer
        self.sender = .makeBoxSendingValue(Sender(), eventLoop: senderPacer.eventLoop)
        self.pacer = pacer
        self.postponed = .makeBoxSendingValue([], eventLoop: pacer.eventLoop)
    }

    // On the sender's loop.

    package var isFull: Bool { self.bytes.load(ordering: .relaxed) > self.bytesMax }

    /// Calls `body` when a queue that `isFull` has room again.
    package func whenNotFull(_ body: @escaping () -> Void) {
        self.sender.value.waiters.append(body)
    }

    package func send(bytes: Int = 0, _ work: @escaping Work) {
        let count = self.sender.value.batch.append(Item(work: work), bytes: bytes)
        if count == 1 { self.sender.eventLoop.execute { self.handOver() } }
        if count == Self.batchItemsMax { self.handOver() }
    }

    private func handOver() {
        let batch = exchange(&self.sender.value.batch, with: Batch())
        guard !batch.items.isEmpty else { return }
        self.bytes.add(batch.bytes, ordering: .relaxed)
        self.pacer.eventLoop.execute { self.receive(batch) }
        self.yieldIfBusy(batchItems: batch.items.count)
    }

    /// A receiver that is woken for every few items spends its time on waking, so a busy sender lets others run.
    private func yieldIfBusy(batchItems: Int) {
        let now = NIODeadline.now()
        if batchItems >= Self.busyItemsMin { self.sender.value.busyUntil = now + Self.busyTime }
        if now < self.sender.value.busyUntil { self.senderPacer.value.yieldProcessor() }
    }

    private func resumeWaiters() {
        let waiters = self.sender.value.waiters
        self.sender.value.waiters = []
        for resume in waiters { resume() }
    }

    // On the receiver's loop.

    /// A loop polls only when it has no task, so a steady supply of batches would keep a leader from its peers.
    private func receive(_ batch: Batch) {
        guard self.postponed.value.isEmpty else { return self.postponed.value.append(batch) }
        guard self.pacer.value.isExhausted else { return self.run(batch) }
        self.postponed.value = [batch]
        self.pacer.value.afterNextPoll(self.runPostponed)
    }

    /// One batch runs even if another queue has spent the budget.
    private func runPostponed() {
        repeat {
            self.run(self.postponed.value.removeFirst())
        } while !self.postponed.value.isEmpty && !self.pacer.value.isExhausted
        if !self.postponed.value.isEmpty { self.pacer.value.afterNextPoll(self.runPostponed) }
    }

    private func run(_ batch: Batch) {
        for item in batch.items { item.work() }
        self.pacer.value.spend(Self.batchCost + batch.items.count * Self.itemCost)
        let (before, after) = self.bytes.subtract(batch.bytes, ordering: .relaxed)
        if before > self.bytesMax, after <= self.bytesMax {
            self.sender.eventLoop.execute { self.resumeWaiters() }
        }
    }
}
