/// One client of the workload: at most one operation open, always through the same member.
struct Client {
    /// The process number of its operations; another one after each unknown outcome, because the
    /// old process may still have that operation in flight.
    var process: Int32
    var node: Int
    /// When it may begin: every `interval` from `offset` on.
    var offset: Int64
    var interval: Int64
    /// The stream of the watch in each of its slots.
    var streams: [Int: Int] = [:]
    /// The token of each user that it is logged in as.
    var tokens: [String: String] = [:]
    var isOpen = false
}
