import Histories

/// Answers which steps were active at a time, each from its request to an end of the caller's choice.
struct ActiveSteps {
    struct Step {
        /// Its position in `RunAnalysis.faults`.
        var position: Int
        var time: ClosedRange<Int64>
    }

    /// In order of their starts.
    private let steps: [Step]
    /// For each step, the index of the last earlier one that ends later; -1 if there is none.
    private var outlasting: [Int] = []

    init(_ steps: [Step]) {
        self.steps = steps
        for (index, step) in steps.enumerated() {
            var earlier = index - 1
            while earlier >= 0, steps[earlier].time.upperBound <= step.time.upperBound {
                earlier = self.outlasting[earlier]
            }
            self.outlasting.append(earlier)
        }
    }

    /// The last step begun that was active during a period.
    func last(during time: ClosedRange<Int64>) -> Int? {
        let begun = self.steps.countInFront { $0.time.lowerBound <= time.upperBound }
        return self.index(before: begun, lastingUntil: time.lowerBound).map {
            self.steps[$0].position
        }
    }

    /// All steps that were active during a period, in order.
    func all(during time: Range<Int64>) -> [Int] {
        var positions: [Int] = []
        var limit = self.steps.countInFront { $0.time.lowerBound < time.upperBound }
        while let index = self.index(before: limit, lastingUntil: time.lowerBound + 1) {
            positions.append(self.steps[index].position)
            limit = index
        }
        return positions.reversed()
    }

    private func index(before limit: Int, lastingUntil time: Int64) -> Int? {
        var index = limit - 1
        while index >= 0, self.steps[index].time.upperBound < time {
            index = self.outlasting[index]
        }
        return index >= 0 ? index : nil
    }
}
