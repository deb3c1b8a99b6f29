/// What a simulation checks, under names that stay: tests match planted bugs to them.
public enum Property: String, CaseIterable, Hashable, Sendable {
    /// At most one leader a term (Ongaro and Ousterhout, figure 3).
    case electionSafety = "election-safety"
    /// A member votes for one candidate a term, across restarts.
    case singleVote = "single-vote"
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
    /// Requests are answered or fail within their time.
    case answeredInTime = "answered-in-time"
}

extension Property {
    package var breach: String {
        switch self {
        case .electionSafety: "Two members led in one term."
        case .singleVote: "A member voted for two candidates in one term."
        case .logMatching: "Two logs differ below an entry that they share."
        case .leaderCompleteness: "A leader lacked what had been committed before its term."
        case .stateMachineSafety: "Two members applied different entries at one place of the log."
        case .durableAcknowledgement: "A member acknowledged an entry that it could still lose."
        case .monotonicity: "A member knew less than it had known before."
        case .linearizability: "The answers to clients fit no order of their requests."
        case .acknowledgedWrites: "An acknowledged write was gone."
        case .answers: "An answer could not be read."
        case .messageCoding: "A message was another one after it had been sent."
        case .separateThreads: "Two threads worked on one file at the same time."
        case .start: "A member did not start although its disk had lost nothing."
        case .running: "A member ended although nobody had removed it."
        case .election: "A healed majority elected no leader in time."
        case .progress: "A healed majority answered no request in time."
        case .convergence: "Healed members did not come to the same entries in time."
        case .handover: "A leader with a stalled disk kept leading beside healthy followers."
        case .equalReplicas: "Members that applied the same hold different data."
        case .watches: "A watch broke its promise."
        case .leases: "A lease broke its promise."
        case .leaseRenewal: "Time counted against a lease while renewals could not be answered."
        case .rights: "A user was served beyond its rights, or denied within them."
        case .boundedLog: "A member's log outgrew its bounds."
        case .answeredInTime: "A request was neither answered nor refused in time."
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
