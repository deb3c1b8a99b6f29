/// What the comparisons of many runs covered, and their greatest errors in nanoseconds.
struct Tally: CustomStringConvertible {
    var elections = 0
    var vacancies = 0
    var outages = 0
    var quorumGaps = 0
    var exits = 0
    var recoveries = 0
    /// The pairs of a member's requests and failures, for the whole load or for one fault.
    var requestCounts = 0
    var memberShares = 0
    var applicationShares = 0
    /// The shares whose true value is known to be above zero.
    var positiveShares = 0
    var undecided = 0
    var limits = 0
    /// The number of Inconclusive results of each limit.
    var inconclusive: [String: Int] = [:]
    /// The times without a commit that a late acknowledgement of an earlier commit divides.
    var dividedOutages = 0
    /// With a quorum: the time without a leader, and the time in which the definition allows both answers.
    var leaderless: Int64 = 0
    var doubt: Int64 = 0
    /// The lab's length less the true one.
    var vacancyErrors: [Int64] = []
    var outageErrors: [Int64] = []
    /// The resolutions that the lab stated for writes.
    var resolutions: [Int64] = []

    var inconclusiveCount: Int { self.inconclusive.values.reduce(0, +) }

    var limitsText: String {
        let counts = self.inconclusive.map { "\($0): \($1)" }.sorted().joined(separator: ", ")
        return "\(self.inconclusiveCount) of \(self.limits) limits are Inconclusive (\(counts))"
    }

    var description: String {
        """
        \(self.elections) elections among \(self.vacancies) times without a leader \
        (errors \(Self.spread(self.vacancyErrors))), \(self.outages) outages \
        (errors \(Self.spread(self.outageErrors)); resolutions \(Self.spread(self.resolutions))), \
        \(self.dividedOutages) divided by late acknowledgements, \
        \(self.leaderless.milliseconds) without a leader, \(self.doubt.milliseconds) in doubt, \
        \(self.quorumGaps) times without a quorum, \(self.exits) unplanned exits, \
        \(self.recoveries) recovery times, \(self.requestCounts) counts of failed requests, \
        \(self.memberShares) shares of members and \(self.applicationShares) of an application \
        (\(self.positiveShares) surely above zero), \
        \(self.undecided) undecided runs
        """
    }

    private static func spread(_ times: [Int64]) -> String {
        let times = times.sorted()
        guard let least = times.first, let most = times.last else { return "none" }
        return "\(least.milliseconds) to \(most.milliseconds),"
            + " median \(times[times.count / 2].milliseconds)"
    }
}
