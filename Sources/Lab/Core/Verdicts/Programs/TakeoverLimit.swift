import Faults
import Histories
import LabEvents
import Timelines

/// A limit on the time from each fault on a holder until the user's program has a working one.
struct TakeoverLimit: Checker {
    let name = CheckName.takeoverWithin
    let limit: Int64

    var expected: ExpectationResult.Limit { .time(self.limit) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let program = analysis.program
        guard program.holders.isObserved else {
            return .undecided(
                "A takeover can be timed only with --election KEY, or with the lines \"tern: claim\" and \"tern: act\"."
            )
        }
        guard let widest = program.longestTakeover(),
            let surest = program.takeovers.max(by: { $0.bounds.least < $1.bounds.least })
        else { return .met(program.holderEvidence, observed: .nothing) }
        let cause = analysis.obstacle(to: surest.takeover).map { " \($0)" } ?? ""
        let wasTaken = ![nil, surest.takeover.holder].contains(surest.takeover.successor)
        return Figure(
            noun: "The longest takeover",
            bounds: program.takeovers.map(\.bounds).maximum,
            resolution: ProgramTimeline.resolution,
            evidence: program.holderEvidence,
            excess: (
                wasTaken
                    ? "A takeover exceeded its time limit."
                    : "No other instance took over within \(SpanText.print(self.limit)).\(cause)",
                self.detail(of: surest, on: analysis.clock)
            ),
            widest: self.detail(of: widest, on: analysis.clock)
        ).result(under: self.expected)
    }

    private func detail(of timed: ProgramTimeline.TimedTakeover, on clock: LoadClock) -> String {
        let takeover = timed.takeover
        let length = ProgramTimeline.resolution.limited(by: [self.limit]).duration(of: timed.bounds)
        return "After \(takeover.fault.title) at \(clock.moment(takeover.time.lowerBound)),"
            + " there was no working holder for \(length)."
    }
}
