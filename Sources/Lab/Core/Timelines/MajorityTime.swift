package import Histories
import LabEvents

/// The times in which the steps left a majority able to serve, and no restore was in progress.
///
/// Only those count against a limit.
package struct MajorityTime: Sendable {
    /// The excluded times, ascending.
    package let gaps: [Range<Int64>]
    /// The times in which the lab could not tell, ascending.
    let unknown: [Range<Int64>]
    private let restores: [Range<Int64>]

    init(
        _ states: ClusterStates,
        _ timeline: ClusterTimeline,
        restores requested: [Range<Int64>],
        until end: Int64
    ) {
        let run = 0..<max(0, end)
        // Without a fault record, a restore lasts for as long as any member is not ready.
        let unready = timeline.members.flatMap(\.spans).filter { $0.state != .running }
            .map(\.time).merged
        let others = timeline.restores.filter { time in !requested.contains { $0.contains(time) } }
            .map { time in unready.first { $0.contains(time) } ?? time..<time + 1 }
        self.restores = requested + others
        self.gaps = (states.periods(within: run) { $0.hasQuorum == false } + self.restores).merged
        self.unknown = states.periods(within: run) { $0.hasQuorum == nil }
    }

    /// Whether a restore was in progress during a period, or at one of its ends.
    package func touchesRestore(_ time: Range<Int64>) -> Bool {
        self.restores.contains {
            $0.lowerBound <= time.upperBound && time.lowerBound <= $0.upperBound
        }
    }

    /// The parts of a period with a quorum and without a restore.
    package func pieces(of time: Range<Int64>) -> [Range<Int64>] { self.gaps.gaps(in: time) }

    func length(within time: Range<Int64>) -> Int64 { self.pieces(of: time).length }
}

extension History {
    /// Whether the events up to a time show that the steps leave no quorum then.
    package func lacksQuorum(at time: Int64) -> Bool {
        ClusterStates(of: self, ClusterTimeline(of: self, until: time + 1), faults: self.faults)
            .state(at: time).hasQuorum == false
    }
}
