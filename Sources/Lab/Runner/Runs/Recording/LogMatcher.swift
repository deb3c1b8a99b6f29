import ClusterCommands
import Experiments
import Faults
import Foundation
import Platform
import Supervision
import Synchronization
import Verdicts

/// Runs a `LogSearch` while the logs are written.
///
/// It has its own thread, because a slow pattern must not hold up the clients.
final class LogMatcher: Sendable {
    private static let intervalSeconds = 0.05

    private let search: Mutex<LogSearch>
    /// The task that waits for the search to finish.
    private let waiter = Mutex<CheckedContinuation<Void, Never>?>(nil)

    /// Searches during `body`, which starts and stops the members.
    static func searching(
        _ directory: ClusterDirectory,
        for session: RunSession,
        during body: () async throws -> Void
    ) async throws {
        let matcher = LogMatcher(session, in: directory)
        if let matcher {
            // Lines that are still unread when the load begins would count as the load's.
            session.liveState.beforeLoad { matcher.search.withLock { $0.read() } }
            DetachedThread.start { matcher.run() }
        }
        try await RunSession.doing(body) { _ in await matcher?.finish() }
    }

    /// Nil if the run expects nothing of the logs.
    private init?(_ session: RunSession, in directory: ClusterDirectory) {
        let expectations = session.experiment.expectations
        guard !(expectations.forbiddenLogs + expectations.requiredLogs).isEmpty else { return nil }
        let logs = session.script.members.map { (member: $0, path: directory.logPath(of: $0)) }
        self.search = Mutex(LogSearch(for: expectations, in: logs, recorder: session.recorder))
    }

    private func run() {
        while self.waiter.withLock({ $0 == nil }) {
            self.search.withLock { $0.read() }
            Thread.sleep(forTimeInterval: Self.intervalSeconds)
        }
        self.search.withLock { $0.finish() }
        self.waiter.withLock { $0 }?.resume()
    }

    private func finish() async {
        await withCheckedContinuation { waiter in self.waiter.withLock { $0 = waiter } }
    }
}
