import Clusters
import Glibc
import LabEvents
import LabPlatform
import Platform

/// The reason for ending a member's container.
package enum Eviction: Equatable, Sendable {
    case memoryLimit
    case probe(gracePeriod: Duration)
}

extension ProcessLauncher {
    /// The kubelet raises a shorter grace period to this.
    private static let gracePeriodMin = Duration.seconds(2)

    /// From now on, every automatic restart waits for the kubelet's back-off.
    package func enableBackoff() { self.hasBackoff = true }

    /// Ends a process as a Kubernetes node does, and restarts its member whatever its restart policy says.
    ///
    /// After a probe it gets SIGTERM, and SIGKILL after the grace period. A frozen process stays frozen meanwhile.
    ///
    /// - Returns: False if the process has ended or is being ended already.
    package func evict(_ name: String, pid: Int32, for eviction: Eviction) -> Bool {
        guard let managed = self.members[name], let child = managed.child, child.pid == pid,
            child.exitStatus == nil, managed.state != .stopping, !managed.isHeld,
            managed.eviction == nil
        else { return false }
        self.members[name]?.eviction = eviction
        var grace = Duration.zero
        if case .probe(let gracePeriod) = eviction {
            grace = max(gracePeriod, Self.gracePeriodMin)
            self.send(MemberEvent(signal: SIGTERM, to: name, pid: pid, from: .container))
            child.signal(SIGTERM)
        }
        Task { [grace] in
            await pollUntil(within: grace) { child.exitStatus != nil }
            guard child.exitStatus == nil else { return }
            self.send(MemberEvent(signal: SIGKILL, to: name, pid: pid, from: .container))
            managed.tree?.signal(SIGKILL)
        }
        return true
    }

    /// Counts the exit of a member towards its back-off, and returns the wait before its restart.
    func restartDelay(of managed: Managed, advancing backoff: inout RestartBackoff) -> Duration {
        let unitDelay = managed.eviction == nil ? managed.service.unit.restartDelay : .zero
        guard self.hasBackoff else { return unitDelay }
        let byProbe = if case .probe = managed.eviction { true } else { false }
        let delay = backoff.delay(afterExitAt: .nanoseconds(MonotonicClock.now()), byProbe: byProbe)
        return max(delay, unitDelay)
    }
}
