/// The kubelet's CrashLoopBackOff for one container: none at first, and then 10 s, doubling up to five minutes.
///
/// `scripts/accept kubelet` compares it with a real kubelet.
package struct RestartBackoff: Sendable {
    /// The kubelet forgets a back-off this long after the last restart, even during a wait.
    private static let lifetime = Duration.seconds(600)

    private var length = Duration.zero
    private var expiry = Duration.zero
    private var lastExit: Duration?

    package init() {}

    /// Records an exit at a time on a monotonic clock, and returns the wait before the restart.
    ///
    /// After a failed probe, the kubelet kills and restarts in one pass, with a status from before the kill.
    /// That pass measures the back-off from the previous exit, and skips it if there is none. If it has to
    /// wait, later passes measure from the new exit.
    package mutating func delay(afterExitAt now: Duration, byProbe: Bool) -> Duration {
        defer { self.lastExit = now }
        guard let knownExit = byProbe ? self.lastExit : now else { return .zero }
        var restart = now
        if now - knownExit < self.length {
            restart = max(now, min(now + self.length, self.expiry))
        }
        if restart >= self.expiry { self.length = .zero }
        self.length = min(max(self.length * 2, .seconds(10)), .seconds(300))
        self.expiry = restart + Self.lifetime
        return restart - now
    }
}
