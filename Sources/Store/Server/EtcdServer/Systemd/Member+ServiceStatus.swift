import Basics
import NIOCore
import Raft
import ReplicaCore
import StorePlatform

/// Periodic `STATUS=` and `WATCHDOG=1` notifications.
///
/// A timer on the member's event loop is their only source, and is set again when all client threads
/// have responded. So the watchdog fires if any of them is stuck, but not in a wait for a disk or a quorum.
extension Member {
    func startNotifying(watching clients: ClientThreads) {
        guard ServiceManager.isListening else { return }
        let watchdog = ServiceManager.watchdogMicroseconds
        let interval = max(1_000, min(1_000_000, (watchdog ?? .max) / 4))
        self.notify(
            every: .microseconds(Int64(interval)),
            hasWatchdog: watchdog != nil,
            clients,
            sent: ""
        )
    }

    /// For example "follower of n1, term 2, revision 5, serving http://localhost:2379".
    var serviceStatus: String {
        let role =
            switch self.core.role {
            case .leader: "leader"
            case .candidate: "candidate"
            case .preCandidate: "pre-candidate"
            case .follower: self.core.isLearner ? "learner" : "follower"
            }
        let position = "term \(self.core.term), revision \(self.core.revision)"
        let leader = self.core.leader
        guard leader != 0 else { return "\(role), \(position), waiting for a leader" }
        let name = self.name(ofMember: leader) ?? String(leader, radix: 16)
        let urls = self.configuration.listenClientURLs.map(\.text).joined(separator: ", ")
        let activity = self.becameReady == nil ? "serving \(urls)" : "catching up"
        let text = "\(role)\(self.core.isLeader ? "" : " of \(name)"), \(position), \(activity)"
        // A line break in a peer's name would start another assignment.
        return String(text.map { $0.isNewline ? " " : $0 })
    }

    /// Sends what is due and schedules the next call.
    ///
    /// `sent` is the last status that it sent.
    private func notify(
        every interval: TimeAmount,
        hasWatchdog: Bool,
        _ clients: ClientThreads,
        sent: String
    ) {
        var sent = sent
        if !ServiceStatus.isBacklogged {
            var assignments = hasWatchdog ? ["WATCHDOG=1"] : []
            let status = self.serviceStatus
            if status != sent, !self.isEnding {
                assignments.append("STATUS=\(status)")
                sent = status
            }
            if !assignments.isEmpty { ServiceStatus.tell(assignments) }
        }
        let due = self.loop.scheduleTask(in: interval) {}.futureResult
        let responded = clients.withEachService { $0.flush() }
        due.and(responded).assumeIsolated().whenSuccess { [sent] _ in
            self.notify(every: interval, hasWatchdog: hasWatchdog, clients, sent: sent)
        }
    }
}
