import Histories
import Timelines

/// The exact periods of constructed histories, in nanoseconds.
extension Interruption {
    var length: Int64 { self.counted.length }
    var gap: Int64 { Int64(self.time.count) }
}

extension Election {
    var lengthText: String { TimeResolution(self.error).text(of: self.bounds) }
}

/// What became of a leader, with the time that counts.
enum TimedLeadership: Hashable {
    case notHit
    case kept(member: String)
    case changed(after: Int64, member: String, term: Int64)
    case lost(after: Int64)
}

extension FaultOutage {
    var timedLeadership: TimedLeadership {
        let time = self.vacancy?.length ?? 0
        return switch self.leadership {
        case .notHit: .notHit
        case .kept(let member): .kept(member: member)
        case .changed(let member, let term): .changed(after: time, member: member, term: term)
        case .lost: .lost(after: time)
        }
    }

    /// Nil unless the lab saw the whole recovery, and no other step is a part of it.
    var recoveryTime: Int64? { self.recovery.flatMap { $0.isMeasured ? $0.gap : nil } }
}
