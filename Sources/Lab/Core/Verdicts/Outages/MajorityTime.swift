import Checkers
import Faults

/// When a majority of the members ran and heard each other: only then can a store be held to answers.
package struct MajorityTime: Sendable {
    /// The times in which none did or a restore was in progress, ascending.
    package let gaps: [Range<Int64>]
    private let restores: [Range<Int64>]

    init(
        of voters: [(time: Int64, members: [String])],
        under faults: [FaultRecord],
        excluding restores: [Range<Int64>],
        until end: Int64
    ) {
        var found = restores.filter { !$0.isEmpty }
        // Where nobody says who the members are, nothing is known against them.
        for (index, span) in voters.enumerated() where !span.members.isEmpty {
            let begin = index == 0 ? .min : span.time
            let finish = index + 1 < voters.count ? min(voters[index + 1].time, end) : end
            for gap in MajorityGap.all(members: span.members, under: faults) {
                let start = max(gap.start, begin)
                let stop = min(gap.end ?? finish, finish)
                if start < stop { found.append(start..<stop) }
            }
        }
        var gaps: [Range<Int64>] = []
        for gap in found.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = gaps.last, last.upperBound >= gap.lowerBound {
                gaps[gaps.count - 1] = last.lowerBound..<max(last.upperBound, gap.upperBound)
            } else {
                gaps.append(gap)
            }
        }
        self.gaps = gaps
        self.restores = restores
    }

    /// Whether a restore was in progress during a period, or at one of its ends.
    func touchesRestore(_ time: Range<Int64>) -> Bool {
        self.restores.contains {
            $0.lowerBound <= time.upperBound && time.lowerBound <= $0.upperBound
        }
    }

    /// The pieces of a stretch of time in which there was one.
    package func pieces(of time: Range<Int64>) -> [Range<Int64>] {
        var pieces: [Range<Int64>] = []
        var start = time.lowerBound
        let first = self.gaps.countInFront { $0.upperBound <= time.lowerBound }
        for gap in self.gaps[first...].prefix(while: { $0.lowerBound < time.upperBound }) {
            if start < gap.lowerBound { pieces.append(start..<gap.lowerBound) }
            start = gap.upperBound
        }
        if start < time.upperBound { pieces.append(start..<time.upperBound) }
        return pieces
    }

    func length(within time: Range<Int64>) -> Int64 {
        self.pieces(of: time).reduce(0) { $0 + $1.upperBound - $1.lowerBound }
    }
}
