package import Faults

/// Moves a wall clock between its jump and the true time until it is stopped.
package actor ClockStrobe {
    private var task: Task<Void, Never>?
    private var isStopped = false
    private var jumps = 0
    private var failure: String?

    package init() {}

    /// Does nothing unless the fault is a strobe.
    ///
    /// `set` takes the distance from the true time in nanoseconds.
    package func start(_ clock: ClockFault, set: @escaping @Sendable (Int64) async throws -> Void) {
        guard let interval = clock.strobe, self.task == nil, !self.isStopped else { return }
        self.task = Task {
            while (try? await Task.sleep(for: .nanoseconds(interval))) != nil {
                // A cancelled jump could leave the process stopped.
                let jump = Task { [jumps] in try await set(jumps % 2 == 0 ? 0 : clock.jump) }
                do {
                    try await jump.value
                    self.jumps += 1
                } catch { self.failure = self.failure ?? "a jump failed: \(error)" }
            }
        }
    }

    package func stop() async {
        self.isStopped = true
        self.task?.cancel()
        await self.task?.value
    }

    /// The number of jumps after the first, or the first failure; empty unless the strobe had started.
    package var results: [ProbeResult] {
        guard self.task != nil else { return [] }
        if let failure = self.failure {
            return [ProbeResult(phase: .during, name: "strobe", passed: false, detail: failure)]
        }
        let detail = "further jumps: \(self.jumps)"
        return [ProbeResult(phase: .after, name: "strobe", passed: true, detail: detail)]
    }
}
