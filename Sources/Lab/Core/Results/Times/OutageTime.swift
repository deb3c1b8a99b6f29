/// A period in which writes or reads were tried, and none was acknowledged.
package struct OutageTime: Sendable, Hashable {
    package var period: MeasuredPeriod
    /// From its first to its last time with a quorum.
    package let withQuorum: Range<Int64>
    /// Whether it ended before the requests did.
    package let isClosed: Bool
    /// The parts of it that are unknown, by their cause.
    package var forSomeKeys: Int64 = 0
    package var whileClientsStarted: Int64 = 0
    package var withoutRequest: Int64 = 0
    /// The positions of the other steps that were active during it, ascending.
    package var otherSteps: [Int] = []

    package init(_ period: MeasuredPeriod, withQuorum: Range<Int64>, isClosed: Bool) {
        self.period = period
        self.withQuorum = withQuorum
        self.isClosed = isClosed
    }

    /// Whether it stands for a period with requests and no outage.
    package var isEmpty: Bool { self.period.time.isEmpty }
}

extension Sequence<OutageTime> {
    /// The longest gap that clients saw.
    package var widest: OutageTime? { self.max { $0.period.time.count < $1.period.time.count } }
}
