import Checkers
import Faults
import Histories
import LabEvents

extension LeaseOptions {
    /// Allows for the expected drift and for the clock faults of a run.
    ///
    /// Only the leader expires leases, so a member's clock counts only while it may lead.
    init(_ expectations: Expectations, of history: History) {
        self.init()
        self.clockDriftMax = expectations.clockDriftMax
        let faults = history.faults.filter { $0.fault.has(.shiftsClocks) }
        if faults.isEmpty { return }
        let leaders = PossibleLeaders(of: history)
        for fault in faults {
            guard let clock = fault.fault.clock else { continue }
            let start = fault.requestedStart
            let jump = start...max(start, fault.start)
            if !leaders.periods(of: fault.resolved, within: jump).isEmpty {
                self.clockGains.append(ClockGain(during: jump, jump: clock.monotonicJump))
            }
            self.clockGains += leaders.periods(
                of: fault.resolved,
                within: start...max(start, fault.end ?? .max)
            ).map { ClockGain(during: $0, rate: clock.rate) }
        }
        self.clockGains.sort { $0.time.lowerBound < $1.time.lowerBound }
    }
}
