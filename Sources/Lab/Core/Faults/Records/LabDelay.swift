/// For how long something waited for nobody but the lab.
///
/// Whatever members and clients say to each other passes the lab, so that a delay of its own looks
/// like one of the store's.
package struct LabDelay: Codable, Hashable, Sendable {
    /// Who waited: `link n1>n2`, `client c3`, or `observer of n1`.
    package var place: String
    /// When it was over, in nanoseconds.
    package var time: Int64
    /// How long it was, in nanoseconds.
    package var length: Int64

    package init(place: String, time: Int64, length: Int64) {
        self.place = place
        self.time = time
        self.length = length
    }
}

/// The lab's delays: each of at least 100 ms, and otherwise the longest of each second.
package struct DelayLog: Sendable {
    /// Shorter ones are as good as none: any machine has them all the time.
    package static let lengthMin: Int64 = 10_000_000
    /// A series of such delays looks like an outage, so one cannot stand for the others.
    private static let stallMin: Int64 = 100_000_000
    private static let second: Int64 = 1_000_000_000
    /// Beyond this number it forgets the shortest delays.
    private static let countMax = 10_000

    /// What was noted, by time.
    package private(set) var delays: [LabDelay] = []

    package init() {}

    /// Notes a delay that is over at `time`.
    package mutating func note(
        _ length: Int64,
        at time: Int64,
        of place: @autoclosure () -> String
    ) {
        guard length >= Self.lengthMin else { return }
        if let last = self.delays.last, Self.keepsOnlyLonger(of: last, length, at: time) {
            guard length > last.length else { return }
            self.delays.removeLast()
        } else if self.delays.count == Self.countMax {
            let longest = self.delays.sorted { $0.length > $1.length }.dropLast(Self.countMax / 10)
            self.delays = longest.sorted { $0.time < $1.time }
        }
        self.delays.append(LabDelay(place: place(), time: time, length: length))
    }

    private static func keepsOnlyLonger(of last: LabDelay, _ length: Int64, at time: Int64) -> Bool
    {
        let areStalls = min(last.length, length) >= self.stallMin
        // Many requests wait for the same stall, and their delays end together.
        return time - last.time < (areStalls ? self.lengthMin : self.second)
    }
}
