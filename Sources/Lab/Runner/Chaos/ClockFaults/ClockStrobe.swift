package import Faults

/// Moves a wall clock between its jump and the true time until it is stopped, and checks each move.
package actor ClockStrobe {
    /// Takes the distance from the true time in nanoseconds, and returns those read back from the processes.
    package typealias Setter = @Sendable (Int64) async throws -> [Int64]

    private var task: Task<Void, Never>?
    private var isStopped = false
    /// The jumps that were read back from a process.
    private var provenJumps = 0
    private var failure: String?

    package init() {}

    /// Does nothing unless the fault is a strobe.
    package func start(_ clock: ClockFault, set: @escaping Setter) {
        guard let interval = clock.strobe, self.task == nil, !self.isStopped else { return }
        self.task = Task {
            var wanted: Int64 = 0
            while (try? await Task.sleep(for: .nanoseconds(interval))) != nil {
                // A cancelled jump could leave the process stopped.
                let jump = Task { [wanted] in try await set(wanted) }
                do {
                    self.check(try await jump.value, wanted: wanted)
                    wanted = clock.jump - wanted
                } catch { self.failure = self.failure ?? "a jump failed: \(error)" }
            }
        }
    }

    /// The offset that a process shows after a jump; nil if it was replaced meanwhile, or had no need to move.
    package static func evidence(
        before: (pid: Int32, offset: Int64),
        after: (pid: Int32, offset: Int64),
        wanted: Int64
    ) -> Int64? {
        let hasStayed = before.offset == wanted && after.offset == wanted
        return before.pid != after.pid || hasStayed ? nil : after.offset
    }

    private func check(_ offsets: [Int64], wanted: Int64) {
        if offsets.contains(where: { $0 != wanted }) {
            self.failure = self.failure ?? "a process did not follow a jump"
        } else if !offsets.isEmpty {
            self.provenJumps += 1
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
        guard self.provenJumps > 0 else {
            let reason = "no further jump has reached a process"
            return [ProbeResult(phase: .after, name: "strobe", preventedBy: reason)]
        }
        let detail = "further jumps: \(self.provenJumps)"
        return [ProbeResult(phase: .after, name: "strobe", passed: true, detail: detail)]
    }
}
