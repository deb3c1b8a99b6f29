/// Translates the times that the kernel has given files into those of a member's clock.
struct FileTimes {
    private struct Step {
        /// On the true clock, in nanoseconds since 1970.
        let time: Int64
        let offset: Int64
    }

    private static let chosenMax = 100_000

    private var steps: [Step] = []
    /// The times that the member has set itself, which are on its clock already.
    private var chosen: Set<Int64> = []

    mutating func step(to offset: Int64, at time: Int64) {
        self.steps.append(Step(time: time, offset: offset))
    }

    mutating func choose(_ time: Int64) {
        if self.chosen.count == Self.chosenMax { self.chosen = [] }
        self.chosen.insert(time)
    }

    /// What the member's clock showed at a true time.
    func shifted(_ time: Int64) -> Int64 {
        time + (self.steps.last { $0.time <= time }?.offset ?? 0)
    }

    /// Like `shifted`, for a time that `utimensat` can set.
    func shiftedUnlessChosen(_ time: Int64) -> Int64 {
        self.chosen.contains(time) ? time : self.shifted(time)
    }
}
