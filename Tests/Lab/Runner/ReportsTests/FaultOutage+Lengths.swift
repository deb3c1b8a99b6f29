import Histories
import Timelines
import Verdicts

/// The exact periods of constructed histories, in nanoseconds.
extension FaultOutage {
    var timeWithoutLeader: Int64? { self.vacancy?.counted.length }

    /// Nil unless the lab saw the whole recovery, and no other step is a part of it.
    var recoveryTime: Int64? {
        self.recovery.flatMap { $0.isMeasured ? Int64($0.time.count) : nil }
    }
}

extension ExpectationResult.Observation {
    static func exactly(_ time: Int64) -> Self { .time(Bounds(exactly: time), .fine) }
}
