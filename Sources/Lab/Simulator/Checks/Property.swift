/// What a simulation checks, under names that stay: tests match planted bugs to them.
public enum Property: String, CaseIterable, Hashable, Sendable {
    /// At most one leader a term (Ongaro and Ousterhout, figure 3).
    case electionSafety = "election-safety"
    /// A member votes for one candidate a term, across restarts.
    case singleVote = "single-vote"
    /// A candidate's log has at most one unapplied membership change: majorities of configurations that are
    /// two changes apart need not overlap.
    case candidateConfiguration = "candidate-configuration"
    /// Logs with an entry of the same index and term are equal up to it (figure 3).
    case logMatching = "log-matching"
    /// A leader has every entry that was committed before its term (figure 3).
    case leaderCompleteness = "leader-completeness"
    /// No two members apply different entries at one index (figure 3).
    case stateMachineSafety = "state-machine-safety"
    /// A member acknowledges only entries that are durable there.
    case durableAcknowledgement = "durable-acknowledgement"
    /// What a process knows to be committed, applied or current never falls.
    case monotonicity = "monotonicity"
    /// The history is linearizable; `Violation.Kind` of the checkers follows in the sentence.
    case linearizability = "linearizability"
    /// An acknowledged write is still there.
    case acknowledgedWrites = "acknowledged-writes"
    /// An answer can be decoded and has a header.
    case answers = "answers"
    /// Encoding and decoding a message gives the same message.
    case messageCoding = "message-coding"
    /// What two threads do to files at the same time concerns different files.
    case separateThreads = "separate-threads"
    /// A member starts on a disk that lost nothing it had synced.
    case start = "start"
    /// A member that nobody removed goes on.
    case running = "running"
    /// A healed quorum elects a leader in time.
    case election = "liveness-election"
    /// A healed quorum answers linearizable requests in time.
    case progress = "liveness-progress"
    /// Healed members apply the same entries in time.
    case convergence = "liveness-convergence"
    /// A leader whose WAL is stalled hands leadership over in time if a quorum of its followers is healthy.
    case handover = "liveness-handover"
    /// A healthy member that its leader can reach catches up in time, also under steady writes.
    case catchUp = "liveness-catch-up"
    /// Every kind of request succeeds at steady latencies of up to a third of the election timeout.
    case distance = "liveness-distance"
    /// Members that applied the same have the same rows.
    case equalReplicas = "equal-replicas"
    /// What watches tell is what happened, in order and without gaps; `Violation.Kind` of the checkers
    /// follows in the sentence.
    case watches = "watch-guarantees"
    /// A lease does not end before its time, and its keys end with it, all at once; the sentence
    /// begins like that of `watches`.
    case leases = "lease-guarantees"
    /// A lease loses no time while the leader's WAL is stalled, and does not expire while its renewal waits.
    case leaseRenewal = "lease-renewal"
    /// Users are served exactly as far as their roles allow; the sentence begins like that of `watches`.
    case rights = "user-rights"
    /// The log in memory and on disk stays within its bounds.
    case boundedLog = "bounded-log"
    /// The entries that wait in memory for a stalled WAL or backend stay within their bound.
    case boundedMemory = "bounded-memory"
    /// A member that lost its data does not start on an empty or a restored directory.
    case lostDataRefused = "lost-data-refused"
    /// Requests are answered or fail within their time.
    case answeredInTime = "answered-in-time"
}

extension Property {
    package var breach: String {
        switch self {
        case .electionSafety: "Two members were leader in the same term."
        case .singleVote: "A member voted for two candidates in the same term."
        case .candidateConfiguration: "A member campaigned under an outdated configuration."
        case .logMatching: "Two Raft logs differ before an entry that they share."
        case .leaderCompleteness: "A leader lacked an entry committed in an earlier term."
        case .stateMachineSafety: "Two members applied different entries at the same index."
        case .durableAcknowledgement: "A member acknowledged an entry that was not durable."
        case .monotonicity: "A member's term, commit index or applied index decreased."
        case .linearizability: "The history is not linearizable."
        case .acknowledgedWrites: "An acknowledged write was lost."
        case .answers: "A response was malformed."
        case .messageCoding: "A message changed when it was encoded and decoded."
        case .separateThreads: "Two threads modified the same file concurrently."
        case .start: "A member failed to start although its data was intact."
        case .running: "A member exited although it had not been removed."
        case .election: "A healed quorum did not elect a leader in time."
        case .progress: "A healed quorum did not serve a request in time."
        case .convergence: "Healed members did not converge in time."
        case .handover: "A leader with a stalled disk did not hand over to a healthy follower."
        case .catchUp: "A reachable member did not catch up with its leader."
        case .distance: "A request failed among healthy but distant members."
        case .equalReplicas: "Members that applied the same entries have different data."
        case .watches: "A watch guarantee was violated."
        case .leases: "A lease guarantee was violated."
        case .leaseRenewal: "A lease lost time while the leader could not serve renewals."
        case .rights: "A request was served without permission, or denied despite permission."
        case .boundedLog: "A member's Raft log or WAL exceeded its size limit."
        case .boundedMemory: "A member with a stalled file held too many entries in memory."
        case .lostDataRefused: "A member that had lost its data took part in its cluster again."
        case .answeredInTime: "A request neither succeeded nor failed in time."
        }
    }
}

/// The first broken property of a run.
public struct SimulationViolation: Hashable, Sendable {
    public var property: Property
    public var sentence: String
    /// When, in nanoseconds of simulated time.
    public var time: Int64
}
