import Faults

/// Moves a wall clock between its jump and the true time until it is stopped.
actor ClockStrobe {
    private var task: Task<Void, Never>?
    private var isStopped = false
    private var jumps = 0

    /// Does nothing unless the fault is a strobe. `set` takes the distance from the true time in nanoseconds.
    func start(_ clock: ClockFault, set: @escaping @Sendable (Int64) async throws -> Void) {
        guard let interval = clock.strobe, self.task == nil, !self.isStopped else { return }
        self.task = Task {
            while (try? await Task.sleep(for: .nanoseconds(interval))) != nil {
                // A cancelled jump could leave the process stopped.
                let jump = Task { [jumps] in try await set(jumps % 2 == 0 ? 0 : clock.jump) }
                if (try? await jump.value) != nil { self.jumps += 1 }
            }
        }
    }

    func stop() async {
        self.isStopped = true
        self.task?.cancel()
        await self.task?.value
    }

    /// The number of jumps after the first; empty unless the strobe had started.
    var results: [ProbeResult] {
        guard self.task != nil else { return [] }
        let detail = "further jumps: \(self.jumps)"
        return [ProbeResult(phase: .after, name: "strobe", passed: true, detail: detail)]
    }
}
