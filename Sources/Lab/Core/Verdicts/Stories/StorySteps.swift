import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// The steps that overlap the period of a `ViolationStory`, or else the last one before it.
struct StorySteps {
    typealias Moment = ViolationStory.Moment

    private struct Step {
        let record: FaultRecord
        let time: Range<Int64>
    }

    /// The number of steps that always get a line of their own.
    private static let linesMax = 3

    private let analysis: RunAnalysis
    private let period: ClosedRange<Int64>
    /// In the order of their starts.
    private let steps: [Step]

    init(during period: ClosedRange<Int64>, in analysis: RunAnalysis) {
        let begun = analysis.faults.filter { $0.isOperation || $0.effectiveStart != nil }
            .filter { $0.requestedStart <= period.upperBound }
            .map { Step(record: $0, time: $0.window(until: analysis.duration)) }
            .sorted { $0.time.lowerBound < $1.time.lowerBound }
        let overlapping = begun.filter { $0.time.upperBound > period.lowerBound }
        let last = begun.max { $0.time.upperBound < $1.time.upperBound }
        self.analysis = analysis
        self.period = period
        self.steps = overlapping.isEmpty ? [last].compactMap(\.self) : overlapping
    }

    /// The times within the period at which they took effect, in order.
    var starts: [Int64] { self.steps.map(\.time.lowerBound).filter(self.period.contains) }

    /// A line each for the first two steps from `time` on and for the latest ones; the others share lines.
    ///
    /// - Parameter time: The last moment at which all was still well, if that is known.
    /// - Returns: The lines of an explanation.
    func moments(from time: Int64? = nil) -> [Moment] {
        let next = self.steps.indices.filter { self.steps[$0].time.lowerBound >= time ?? .max }
        var chosen = Set(next.prefix(Self.linesMax - 1))
        for index in self.steps.indices.reversed() where chosen.count < Self.linesMax {
            chosen.insert(index)
        }
        var groups: [[Step]] = []
        for (index, step) in self.steps.enumerated() {
            if groups.isEmpty || chosen.contains(index) || chosen.contains(index - 1) {
                groups.append([])
            }
            groups[groups.count - 1].append(step)
        }
        return groups.map { $0.count == 1 ? self.moment(of: $0[0]) : self.summary(of: $0) }
    }

    private func moment(of step: Step) -> Moment {
        let (title, requested) = (step.record.rowTitle, step.record.requestedStart)
        let effect = self.analysis.clock.moment(step.time.lowerBound)
        let end = self.analysis.clock.moment(step.time.upperBound)
        let hasEnded = step.time.upperBound < self.period.upperBound && end != effect
        let until = hasEnded ? ", until \(end)" : ""
        // A fault on several links or members takes effect on one after another.
        let wasInProgress = [self.period.lowerBound, self.period.upperBound].contains {
            requested < $0 && $0 < step.time.lowerBound
        }
        return wasInProgress
            ? Moment(time: requested, text: "\(title), complete at \(effect)\(until)")
            : Moment(time: step.time.lowerBound, text: title + until)
    }

    /// As in "5 steps: 3 kill, 2 pause".
    private func summary(of steps: [Step]) -> Moment {
        let kinds = Dictionary(grouping: steps, by: \.record.fault.kind.rawValue)
            .sorted { $0.key < $1.key }
            .map { "\(Figures.count($0.value.count)) \($0.key)" }
        return Moment(
            time: steps[0].time.lowerBound,
            text: "\(Figures.quantity(steps.count, "step")): \(kinds.joined(separator: ", "))"
        )
    }
}
