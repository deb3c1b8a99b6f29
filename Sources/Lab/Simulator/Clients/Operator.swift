import EtcdAPI

struct Operator {
    /// The newest revision that any answer showed.
    var knownRevision: Int64 = 1
    /// What is still to be done before there are users.
    var setup: [CallMessage] = []
    var loginCount = 0
    var leases: [Int64] = []
    var leaseCount: Int64 = 0
    var isReconfiguring = false
    var change = Change.none
    /// Whom that change strikes, as seen when it was asked for; it may be refused.
    var sighting: Coverage.Sighting?
    /// The revision of the last compaction that was asked for.
    var compactedRevision: Int64 = 1
    /// The process number of the next compaction.
    var process: Int32 = 1_000_000

    /// A change of membership.
    enum Change: Hashable {
        case none
        case add(Int)
        case promote(UInt64)
        case remove(UInt64)
    }
}
