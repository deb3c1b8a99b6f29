/// The leaders of a run, as the members' terms or roles show them.
protocol LeaderEvidence {
    /// The greatest error of a vacancy's length apart from unknown time, in nanoseconds.
    static var resolution: Int64 { get }
    /// The times with a leader, ascending.
    var spans: [LeaderSpan] { get }
    /// Every time without a leader after the first one was seen, ascending.
    var vacancies: [Vacancy] { get }
}

/// A time without a leader, before it has its part of the timeline.
struct Vacancy {
    var election: Election
    /// The earliest time at which the leader can have been lost.
    var start: Int64
    /// The parts in which a member may have led, ascending.
    var claimed: [Range<Int64>] = []
    /// The times before its end at which a poll first named a member that may have led.
    var sightings: [Int64] = []
}
