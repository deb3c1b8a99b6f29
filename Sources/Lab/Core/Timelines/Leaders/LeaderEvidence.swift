/// The leaders of a run, as the members' terms or roles show them.
protocol LeaderEvidence {
    /// The greatest error of a vacancy's length apart from unknown time, in nanoseconds.
    static var resolution: Int64 { get }
    /// The times with a leader, ascending.
    var spans: [LeaderSpan] { get }
    /// The times in which the lack of a leader may explain requests that wait, ascending.
    var impairments: [Range<Int64>] { get }
    /// Every time without a leader after the first one was seen, ascending.
    func vacancies(under majority: MajorityTime) -> [Election]
}
