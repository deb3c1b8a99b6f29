package import Platform

/// Holds the thread of a member that reaches a certain point, while its other threads run.
package protocol ThreadTrap: Sendable {
    var state: TrapState { get }
    /// Removes the trap and lets a held thread continue.
    func release() async
}

package enum TrapState: Equatable, Sendable {
    case arming
    case armed
    case holding
    /// The process ended or was stopped before it reached the point.
    case missed
    case failed(PlatformError)
}

extension ThreadTrap {
    /// Waits until the point is reached, cannot be reached any more, or the time is over.
    package func outcome(within limit: Duration) async -> TrapState {
        let deadline = ContinuousClock.now + limit
        while [.arming, .armed].contains(self.state), ContinuousClock.now < deadline {
            try? await Task.sleep(for: .milliseconds(1))
        }
        return self.state
    }
}
