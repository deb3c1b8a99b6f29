/// The times at which the lab noticed that a signal had interrupted a call before the lab received it.
struct InterruptedCalls {
    private static let distanceMin: Int64 = 100_000_000
    /// A cluster may run for weeks.
    private static let countMax = 100_000

    /// On the monotonic clock.
    private(set) var times: [Int64] = []

    mutating func note(at time: Int64) {
        if let last = self.times.last, time - last < Self.distanceMin { return }
        if self.times.count == Self.countMax { self.times.removeFirst(Self.countMax / 2) }
        self.times.append(time)
    }
}
