import Faults
import LabEvents
import LabPlatform
import Platform
import Runs
import Synchronization
import Timelines
import Verdicts

/// Performs work with a limit on the number of items in progress.
package final class Jobs: Sendable {
    private let state: Mutex<JobCount>

    /// Without a count, it follows the machine and the lab's delays.
    package init(_ count: Int?) {
        self.state = Mutex(
            count.map(JobCount.init(fixed:))
                ?? JobCount(processors: Processors.usable, memoryBytes: UsableMemory.bytes())
        )
    }

    var count: Int { self.state.withLock { $0.current } }
    var isFixed: Bool { self.state.withLock { $0.isFixed } }

    func note(_ run: Judgement) {
        let wasLate = run.course.wasLabLate
        let (before, after) = self.state.withLock { state in
            let before = state.current
            state.noteRun(wasLate: wasLate)
            return (before, state.current)
        }
        if after < before { ProgressPrinter().say("the lab was late: now \(after) at a time") }
    }

    /// Takes items from `next` whenever a job is free, and passes their results to `finish`.
    ///
    /// When `finish` returns false, no item starts any more, and those in progress are cancelled.
    /// Their results still reach it.
    package func perform<Item: Sendable, Result: Sendable>(
        next: () async throws -> Item?,
        work: @escaping @Sendable (Item) async throws -> Result,
        finish: (Item, Result) throws -> Bool
    ) async throws {
        try await withThrowingTaskGroup(of: (Item, Result).self) { group in
            var running = 0
            while true {
                while running < self.count, !group.isCancelled, let item = try await next() {
                    group.addTask { (item, try await work(item)) }
                    running += 1
                }
                guard let (item, result) = try await group.next() else { return }
                running -= 1
                if try !finish(item, result) { group.cancelAll() }
            }
        }
    }
}

extension RunCourse {
    /// Whether the machine was overloaded, which shows well before the delays would make the run Inconclusive.
    var wasLabLate: Bool { self.delay?.length ?? 0 > LabDelay.lengthMax / 2 }
}
