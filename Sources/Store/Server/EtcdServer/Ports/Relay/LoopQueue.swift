package import GRPCTransport
package import NIOCore
import Synchronization

/// Carries work from one event loop to another, in order, as one batch for each iteration of the sender.
///
/// It counts its bytes but refuses nothing. Its senders must heed `isFull`.
package final class LoopQueue: Sendable {
    package typealias Work = @Sendable () -> Void

    private struct Batch {
        var work: [Work] = []
        var bytes = 0
    }

    private struct Sender {
        var batch = Batch()
        var waiters: [() -> Void] = []
    }

    private static let batchItemsMax = 512
    /// What an item takes beside its payload.
    private static let itemBytes = 256
    /// Their shares of the pacer's budget: the receiver polls after 32 batches or 512 items.
    private static let batchCost = 64 << 10
    private static let itemCost = 4 << 10

    private let bytesMax: Int
    private let sender: NIOLoopBoundBox<Sender>
    private let pacer: NIOLoopBound<LoopPacer>
    /// The batches that wait for the receiver's next poll.
    private let postponed: NIOLoopBoundBox<CircularBuffer<Batch>>
    /// The bytes of the batches that were handed over and have not run.
    private let bytes = Atomic(0)

    /// Makes a queue to the loop of `pacer`, on any thread.
    package init(from sender: any EventLoop, to pacer: NIOLoopBound<LoopPacer>, bytesMax: Int) {
        self.bytesMax = bytesMax
        self.sender = .makeBoxSendingValue(Sender(), eventLoop: sender)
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
        if self.sender.value.batch.bytes == 0 { self.sender.eventLoop.execute { self.handOver() } }
        self.sender.value.batch.work.append(work)
        self.sender.value.batch.bytes += bytes + Self.itemBytes
        if self.sender.value.batch.work.count == Self.batchItemsMax { self.handOver() }
    }

    private func handOver() {
        let batch = self.sender.value.batch
        guard !batch.work.isEmpty else { return }
        self.sender.value.batch = Batch()
        self.bytes.add(batch.bytes, ordering: .relaxed)
        self.pacer.eventLoop.execute { self.receive(batch) }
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
        for work in batch.work { work() }
        self.pacer.value.spend(Self.batchCost + batch.work.count * Self.itemCost)
        let (before, after) = self.bytes.subtract(batch.bytes, ordering: .relaxed)
        if before > self.bytesMax, after <= self.bytesMax {
            self.sender.eventLoop.execute { self.resumeWaiters() }
        }
    }
}
