struct Watcher: Sendable {
    /// The stream it belongs to, and its id there.
    var stream: UInt64
    var id: Int64
    /// The watched range: only `key` if `end` is empty, and all keys from `key` on if `end` is
    /// `\0`.
    var key: [UInt8]
    var end: [UInt8]
    /// The next revision to deliver, like etcd's `minRev`.
    ///
    /// Invariant: every matching event below it has been sent, and none at or above it. So each
    /// event is delivered once and in order, even if the watcher becomes unsynced.
    var next: Int64
    /// The requested start revision, below which it gets no progress notification.
    var start: Int64 = 0
    var skipsPuts: Bool
    var skipsDeletions: Bool
    var wantsPrevious: Bool
    var fragments: Bool
    var wantsProgress: Bool
    /// Whether it was sent an event in the current progress interval.
    var wasTold = false
    /// Whether it is in the `WatchIndex` and receives events as they are applied.
    ///
    /// An unsynced watcher catches up from the backend instead.
    var isSynced: Bool
    /// Whether it was synced until its stream was blocked or events exceeded the limits in
    /// `WatchSettings`.
    ///
    /// It may then read compacted revisions whose rows have not been deleted yet.
    var isDeferred = false
    /// Whether it is unsynced and waits in `WatchStream.parked` until its stream is unblocked.
    var isParked = false
    /// Its index in the list that holds it: its group, `WatchTable.behind` or `WatchStream.parked`.
    var place = 0
    /// Its group in the index, when it is synced.
    var group = WatchIndex.Group.none
    /// Its group in the current catch-up batch; nil if it is not in that batch.
    var batchGroup: Int?

    /// Whether it is entitled to go on from one of these revisions although they are compacted.
    func needs(_ revisions: ClosedRange<Int64>) -> Bool {
        self.isDeferred && revisions.contains(self.next)
    }

    func skips(isDeletion: Bool) -> Bool {
        isDeletion ? self.skipsDeletions : self.skipsPuts
    }
}

struct WatchStream: Sendable {
    var watchers: [Int64: UInt32] = [:]
    /// The next ID to try for a watcher whose client did not choose one.
    var nextID: Int64 = 0
    /// The number of unsynced watchers on this stream.
    var behind = 0
    var isBlocked = false
    /// Whether `WatchTable.messageBytesMax` does not apply to it.
    var isExempt = false
    /// Unsynced watchers that are set aside while the stream is blocked, so that catch-up skips
    /// them.
    var parked: [UInt32] = []
    /// Whether a progress request is waiting for all watchers to be synced.
    var owesProgress = false
}
