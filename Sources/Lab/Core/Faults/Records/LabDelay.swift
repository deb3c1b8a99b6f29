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

/// How late the lab was: of each second in which it was late the longest delay.
package struct DelayLog: Sendable {
    /// Shorter ones are as good as none: any machine has them all the time.
    package static let lengthMin: Int64 = 10_000_000
    private static let second: Int64 = 1_000_000_000
    /// A lab that is late in every second for almost three hours forgets the shortest delays.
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
        if let last = self.delays.last, time - last.time < Self.second {
            guard length > last.length else { return }
            self.delays.removeLast()
        } else if self.delays.count == Self.countMax {
            let shortest = self.delays.enumerated().min { $0.element.length < $1.element.length }
            if let shortest { self.delays.remove(at: shortest.offset) }
        }
        self.delays.append(LabDelay(place: place(), time: time, length: length))
    }
}
