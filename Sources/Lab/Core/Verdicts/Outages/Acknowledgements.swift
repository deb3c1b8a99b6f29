import Checkers
import Histories

/// A stretch of time without an answer, although there was load.
package struct Silence: Sendable, Hashable {
    /// From the last acknowledgement, or the first request, to the next one, or the last request.
    package var time: Range<Int64>
    /// Whether it ended before the load did.
    package var isClosed: Bool

    /// Its length in nanoseconds.
    package var length: Int64 { self.time.upperBound - self.time.lowerBound }
}

/// When the cluster answered one class of operation, and how that compares with being asked.
///
/// A silence is counted only while a majority ran and heard each other; one that outlasts that falls
/// into pieces.
package struct Acknowledgements: Sendable {
    /// The moments of acknowledgement, ascending.
    package private(set) var moments: [Int64] = []
    /// When the load of this class began and ended: its first and last request; empty without one.
    package private(set) var load: Range<Int64> = 0..<0
    private let majority: MajorityTime

    /// Collects the operations of a class that were invoked before `end`.
    ///
    /// `end` is when the final reads began: they come alone, after a silence nobody suffered from.
    init(
        of wanted: OperationClass,
        in history: History,
        before end: Int64,
        while majority: MajorityTime
    ) {
        self.majority = majority
        var first = Int64.max
        var last = Int64.min
        for operation in history.operations
        where operation.call < end && history.operationClass(operation) == wanted {
            first = min(first, operation.call)
            last = max(last, operation.call)
            if operation.outcome == .ok || history.isDenied(operation) {
                self.moments.append(operation.ret)
            }
        }
        self.moments.sort()
        guard first <= last else { return }
        self.load = first..<max(last, first + 1)
    }

    /// The longest silence that overlaps a window, however little.
    ///
    /// It counts whole, also what lies before and after the window. Nil when nothing of this class
    /// was asked for around the window.
    package func longestSilence(during window: Range<Int64>) -> Silence? {
        guard self.wereAwaited(around: window) else { return nil }
        let first = self.countOfMoments(before: window.lowerBound)
        var longest: Silence?
        for index in first...self.moments.count {
            if index > first, self.moments[index - 1] > window.upperBound { break }
            for silence in self.silence(before: index)
            where silence.time.upperBound >= window.lowerBound
                && silence.time.lowerBound <= window.upperBound
                && silence.length > longest?.length ?? -1
            {
                longest = silence
            }
        }
        return longest
    }

    /// Every interval between two acknowledgements, with or without a quorum, ascending.
    package var gaps: some Sequence<Silence> {
        (self.load.isEmpty ? 0..<0 : 0..<self.moments.count + 1).lazy.map { self.gap(before: $0) }
    }

    /// The longest of `gaps` that overlaps a window; nil if there was no load around it.
    func longestGap(during window: Range<Int64>) -> Silence? {
        guard self.wereAwaited(around: window) else { return nil }
        let first = self.countOfMoments(before: window.lowerBound)
        return (first...self.countOfMoments(before: window.upperBound)).lazy
            .map { self.gap(before: $0) }.max { $0.length < $1.length }
    }

    /// Every silence, ascending.
    var silences: some Sequence<Silence> {
        (self.load.isEmpty ? 0..<0 : 0..<self.moments.count + 1).lazy
            .flatMap { self.silence(before: $0) }
    }

    /// Whether something of this class was asked for around a window.
    func wereAwaited(around window: Range<Int64>) -> Bool {
        !self.load.isEmpty && window.lowerBound < self.load.upperBound
            && window.upperBound >= self.load.lowerBound
    }

    /// The interval that an acknowledgement ended, or after the last one the end of the load.
    private func gap(before index: Int) -> Silence {
        let isClosed = index < self.moments.count
        let start = index == 0 ? self.load.lowerBound : self.moments[index - 1]
        let stop = isClosed ? self.moments[index] : self.load.upperBound
        return Silence(time: start..<max(start, stop), isClosed: isClosed)
    }

    /// The parts of `gap(before:)` in which there was a quorum.
    private func silence(before index: Int) -> [Silence] {
        let gap = self.gap(before: index)
        return self.majority.pieces(of: gap.time).map {
            Silence(time: $0, isClosed: gap.isClosed || $0.upperBound < gap.time.upperBound)
        }
    }

    package func count(in time: Range<Int64>) -> Int {
        self.countOfMoments(before: time.upperBound) - self.countOfMoments(before: time.lowerBound)
    }

    /// The first acknowledgement at or after a moment.
    func next(from time: Int64) -> Int64? {
        let index = self.countOfMoments(before: time)
        return index < self.moments.count ? self.moments[index] : nil
    }

    /// How many acknowledgements came before a moment.
    func countOfMoments(before time: Int64) -> Int { self.moments.countInFront { $0 < time } }
}
