import Backends
import NIOCore
import Platform
import ReplicaCore
import Storage
import Synchronization

/// The WAL's batches and the background work on its files, each on a thread of its own.
extension Member {
    func write(_ batch: DiskBatch) {
        self.logBatch = batch
        self.logCompletion.reset()
        let bound = NIOLoopBound(self, eventLoop: self.loop)
        self.logThread.run { [loop, logger, disk, logCompletion] in
            let began = MonotonicClock.now()
            DiskWork.perform(batch.steps, disk, logger)
            guard logCompletion.finish(took: MonotonicClock.now() - began) else { return }
            loop.execute { bound.value.collectLogBatch() }
        }
    }

    /// Has the loop woken when the batch in flight is durable, if the core waits for that.
    func awaitLogBatch() {
        guard self.logBatch != nil, self.core.awaitsDisk else { return }
        if !self.logCompletion.requestWakeUp() { self.collectLogBatch() }
    }

    /// Reports the batch in flight to the core, if it is durable.
    func collectLogBatch() {
        guard let took = self.logCompletion.took, let batch = self.logBatch.take() else { return }
        self.count(batch.steps, took)
        self.core.diskDone(batch.number)
        self.scheduleTurn()
    }

    private func count(_ steps: [DiskStep], _ took: Int64) {
        var isSynced = false
        for step in steps {
            if case .write(_, _, let bytes) = step { self.counts.logBytes += bytes.count }
            if case .sync = step { isSynced = true }
        }
        guard isSynced else { return }
        self.counts.logSyncs.add(took)
        self.groupCommit.noteSync(took: took)
    }

    func clean(_ batch: DiskBatch) {
        self.forgetReceived(batch.steps)
        let bound = NIOLoopBound(self, eventLoop: self.loop)
        self.fileThread.run { [loop, logger, disk] in
            DiskWork.perform(batch.steps, disk, logger)
            loop.execute {
                bound.value.core.housekeepingDone(batch.number)
                bound.value.scheduleTurn()
            }
        }
    }
}

/// The state of the WAL batch in flight, which the log's thread shares with the loop.
final class LogCompletion: Sendable {
    private static let running: Int64 = -1
    private static let awaited: Int64 = -2

    /// One of the two above, or the nanoseconds that the finished batch took.
    private let state = Atomic(LogCompletion.running)

    /// Nil until the batch is durable.
    var took: Int64? {
        let state = self.state.load(ordering: .acquiring)
        return state < 0 ? nil : state
    }

    func reset() { self.state.store(Self.running, ordering: .releasing) }

    /// Returns false if the batch has finished already, so that no wake-up may follow.
    func requestWakeUp() -> Bool {
        self.state.compareExchange(
            expected: Self.running,
            desired: Self.awaited,
            ordering: .acquiringAndReleasing
        ).original < 0
    }

    /// Returns whether the loop must be woken.
    func finish(took: Int64) -> Bool {
        self.state.exchange(max(0, took), ordering: .acquiringAndReleasing) == Self.awaited
    }
}

/// Steps on the disk, performed on a thread of their own.
enum DiskWork {
    /// Performs steps in order; waits where there is no room, and ends the process where a step
    /// failed: after a failed sync nobody can say what is durable.
    static func perform(_ steps: [DiskStep], _ disk: FileDisk, _ logger: Logger) {
        var next = 0
        var isTold = false
        while true {
            do throws(DiskError) {
                try disk.perform(steps, from: &next)
                break
            } catch {
                guard error.isOutOfSpace else {
                    Program.die(logger, "cannot write the WAL", error.description)
                }
                if !isTold {
                    logger.error(
                        "WAL writes are waiting for disk space",
                        .text("error", error.description)
                    )
                }
                isTold = true
                Pause.milliseconds(500)
            }
        }
        if isTold { logger.info("WAL writes resumed") }
    }
}
