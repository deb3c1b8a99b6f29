package import Faults
import Glibc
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
            guard progress.state == .armed, self.paths(of: call).contains(where: self.matches)
            else {
                return false
            }
            progress.calls += 1
            guard progress.calls == self.count else { return false }
            (progress.state, progress.resume) = (.holding, resume)
            return true
        }
    }

    private func paths(of call: DiskCall) -> [String] {
        switch (self.kind, call) {
        case (.sync, .sync(let file)), (.write, .write(let file, _, _)):
            (try? [Files.destination(ofLink: file)]) ?? []
        case (.rename, .rename(let source, let destination)): [source, destination]
        default: []
        }
    }

    private func matches(_ path: String) -> Bool {
        fnmatch(self.pattern, String(path.split(separator: "/").last ?? ""), 0) == 0
    }
}
