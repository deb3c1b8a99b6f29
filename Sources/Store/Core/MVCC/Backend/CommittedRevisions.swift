/// A view of a backend's committed revisions, which one other thread may read later.
///
/// No commit, defragmentation or installed snapshot changes it.
///
/// It must stay bound to classes. With an opaque existential in `RowDeferral`, the optimiser of Swift 6.3
/// retains that struct's rows only after it has destroyed the struct.
public protocol CommittedRevisions: AnyObject, Sendable {
    /// It has every row that the backend had below this revision.
    var end: Int64 { get }

    /// Copies each row to its place in `response`; the rows are in revision order.
    func copy(_ rows: [DeferredRow], into response: UnsafeMutableRawBufferPointer)
}

/// A stored KeyValue that a response leaves to be fetched later.
public struct DeferredRow: BitwiseCopyable, Sendable {
    public let revision: Revision
    /// Its place in the complete response.
    public let offset: Int
    public let count: Int
}
