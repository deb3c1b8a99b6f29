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
    /// The time over which the use of the processors is measured.
    private static let measuringTime = Duration.seconds(2)

    private let state: Mutex<JobCount>

    /// Without a count, it follows the machine and the lab's delays.
    package init(_ count: Int?) {
        self.state = Mutex(
            count.map(JobCount.init(fixed:))
                ?? JobCount(processors: Processors.usable, memoryBytes: UsableMemory.bytes())
        )
    }

    var count: Int { self.state.withLock { $0.current } }
    var limit: Int { self.state.withLock { $0.limit } }
    var isFixed: Bool { self.state.withLock { $0.isFixed } }

    func note(_ run: RunEvaluation) {
        let wasLate = run.analysis.wasLabLate
        let (before, after) = self.state.withLock { state in
            let before = state.current
            state.noteRun(wasLate: wasLate)
            return (before, state.current)
        }
        if after < before { ProgressPrinter().say("the lab was late: now \(after) at a time") }
    }

    /// Nil if it is unknown, or the task is cancelled.
    private static func measureUtilisation() async -> Double? {
        let earlier = ProcessorTimes()
        guard (try? await Task.sleep(for: Self.measuringTime)) != nil, let earlier else {
            return nil
        }
        return ProcessorTimes()?.utilisation(since: earlier, usable: Processors.usable)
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
        try await withThrowingTaskGroup(of: Outcome<Item, Result>.self) { group in
            var (running, isMeasuring) = (0, false)
            while true {
                while running < self.count, !group.isCancelled, let item = try await next() {
                    group.addTask { .finished(item, try await work(item)) }
                    running += 1
                }
                guard running > 0 else { return group.cancelAll() }
                if !self.isFixed, !isMeasuring, !group.isCancelled {
                    group.addTask { .measured(await Self.measureUtilisation()) }
                    isMeasuring = true
                }
                switch try await group.next() {
                case .finished(let item, let result)?:
                    running -= 1
                    if try !finish(item, result) { group.cancelAll() }
                case .measured(let share)?:
                    isMeasuring = false
                    // The last few items say nothing about the number that would fit.
                    guard let share, running >= self.count else { continue }
                    self.state.withLock { [running] in $0.noteUtilisation(share, running: running) }
                case nil: return
                }
            }
        }
    }
}

/// What a task of `Jobs.perform` ends with.
private enum Outcome<Item: Sendable, Result: Sendable>: Sendable {
    case finished(Item, Result)
    case measured(Double?)
}

extension RunAnalysis {
    /// Whether the machine was overloaded, which shows well before the delays would make the run Inconclusive.
    var wasLabLate: Bool { self.delay?.length ?? 0 > LabDelay.lengthMax / 2 }
}
