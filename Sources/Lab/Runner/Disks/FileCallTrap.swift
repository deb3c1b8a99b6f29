package import Faults
import Platform
import Synchronization
package import Tracing

/// Holds the thread that makes a certain call on a member's files, before the call has any effect.
package final class FileCallTrap: ThreadTrap {
    private struct Progress {
        var state = TrapState.armed
        var calls = 0
        var resume: (@Sendable () -> Void)?
    }

    private let kind: CrashPoint.FileCall
    private let pattern: String
    private let count: Int
    private let progress = Mutex(Progress())

    /// A trap for the `count`-th call on a file whose name matches a glob pattern.
    package init(_ kind: CrashPoint.FileCall, pattern: String, count: Int) {
        self.kind = kind
        self.pattern = pattern
        self.count = count
    }

    package var state: TrapState { self.progress.withLock { $0.state } }

    package func release() { self.disarm()?() }

    /// Ends the wait, and returns the continuation of a held call.
    @discardableResult
    func disarm() -> (@Sendable () -> Void)? {
        self.progress.withLock { progress in
            if progress.state == .armed { progress.state = .missed }
            return progress.resume.take()
        }
    }

    /// Whether it takes this call; `resume` then runs at the release.
    func holds(_ call: DiskCall, resume: @escaping @Sendable () -> Void) -> Bool {
        self.progress.withLock { progress in
            guard progress.state == .armed, self.matches(call)
            else {
                return false
            }
            progress.calls += 1
            guard progress.calls == self.count else { return false }
            (progress.state, progress.resume) = (.holding, resume)
            return true
        }
    }

    private func matches(_ call: DiskCall) -> Bool {
        switch (self.kind, call) {
        case (.sync, .sync), (.write, .write), (.rename, .rename): call.concerns(self.pattern)
        default: false
        }
    }
}
