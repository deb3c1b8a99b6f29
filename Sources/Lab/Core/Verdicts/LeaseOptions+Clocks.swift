import Checkers
import Faults

extension LeaseOptions {
    /// Allows for the expected drift and for the clock faults of a run.
    ///
    /// Every member's clock counts, because the leader at a given moment is not known for certain.
    init(_ expectations: Expectations, under faults: [FaultRecord]) {
        self.init()
        self.clockDriftMax = expectations.clockDriftMax
        for fault in faults.sorted(by: { $0.requestedStart < $1.requestedStart }) {
            guard let clock = fault.fault.clock else { continue }
            let start = fault.requestedStart
            self.clockGains += [
                ClockGain(during: start...max(start, fault.start), jump: clock.jump),
                ClockGain(during: start...max(start, fault.end ?? .max), rate: clock.rate),
            ]
        }
    }
}
