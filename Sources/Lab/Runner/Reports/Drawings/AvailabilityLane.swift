import Histories
import Timelines

/// When one class of operation succeeded, and when it did not although clients were waiting.
///
/// The outages are those of the tables and the limits.
struct AvailabilityLane {
    /// The periods with acknowledgements, ascending.
    private(set) var served: [Range<Int64>] = []
    /// Ascending.
    let outages: [Outage]

    /// Leaves out the periods that end before `start`.
    init(of wanted: OperationClass, in analysis: RunAnalysis, from start: Int64) {
        let answers = analysis.acknowledgements(of: wanted)
        self.outages = answers.outages.filter { $0.time.upperBound > start }
        // A break narrower than a third of a pixel would be invisible.
        let breakMin = max(500_000_000, (analysis.duration - start) / 3_000)
        for time in answers.moments {
            let continues = self.served.last.map { time - $0.upperBound < breakMin } ?? false
            let start = continues ? self.served.removeLast().lowerBound : time
            self.served.append(start..<time)
        }
        self.served.removeAll { $0.upperBound < start }
    }
}
