import Glibc
import Platform
package import Tracing

extension ProcessLauncher {
    /// A member's current process; nil when it has none.
    package func tracedProcess(of name: String) -> TracedProcess? {
        self.members[name]?.child.map { TracedProcess($0.identity) }
    }

    /// Stops a member for a moment and runs `change`, repeatedly until that returns true.
    ///
    /// It does nothing if the member has no process. A paused member stays paused, but runs briefly
    /// between two attempts.
    package func whileStopped(
        _ name: String,
        _ change: @Sendable (TracedProcess) throws -> Bool
    ) async throws {
        try await self.settle(name)
        guard let child = try self.managed(name).child else { return }
        let process = TracedProcess(child.identity)
        defer { if self.members[name]?.pausedChild !== child { child.signal(SIGCONT) } }
        for _ in 0..<5_000 {
            guard child.identity.isAlive else { return }
            if ProcessTable.isFrozen(child.pid) {
                do { if try change(process) { return } } catch {
                    // A process that was killed meanwhile is no longer stopped.
                    if ProcessTable.isFrozen(child.pid) { throw error }
                }
                child.signal(SIGCONT)
                usleep(100)
            }
            process.stopThreads()
            try? await Task.sleep(for: .milliseconds(1))
        }
        throw LaunchError.timedOut(name, "stopped")
    }
}
