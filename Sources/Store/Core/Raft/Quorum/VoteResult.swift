public enum VoteResult: Hashable, Sendable {
    case pending
    case lost
    case won
}
