struct Watcher: Sendable {
    /// The stream it belongs to, and its id there.
    var stream: UInt64
    var id: Int64
    /// The keys it watches: one key when `end` is empty, up to the last when it is one zero byte.
    var key: [UInt8]
    var end: [UInt8]
    /// The first revision that it has not been told.
    ///
    /// Invariant: everything before has been handed over, or does not concern it, and nothing from
    /// it on has: so that each event comes once, in order, also after the watcher fell behind.
    var next: Int64
    /// The requested start revision, below which it gets no progress notification.
    var start: Int64 = 0
    var skipsPuts: Bool
    var skipsDeletions: Bool
    var wantsPrevious: Bool
    var fragments: Bool
    var wantsProgress: Bool
    /// Whether it was told something since the last round of progress reports.
    var wasTold = false
    /// Whether it stands in the index, which events reach it through as they happen.
    ///
    /// Otherwise it is behind and reads the store.
    var isSynced: Bool
    /// Whether it is behind because a turn had too many events, through no fault of its client.
    ///
    /// It may then read compacted revisions whose rows are not deleted yet.
    var isDeferred = false
    /// Whether it is behind and waits in its stream's list until the stream has room.
    var isParked = false
    /// Its place in the list of its group, of those behind or of those parked.
    var place = 0
    /// Its group in the index, when it is synced.
    var group = WatchIndex.Group.none
    /// Its group in the batch that is being read, when it takes part.
    var batchGroup: Int?

    func skips(isDeletion: Bool) -> Bool {
        isDeletion ? self.skipsDeletions : self.skipsPuts
    }
}

struct WatchStream: Sendable {
    var watchers: [Int64: UInt32] = [:]
    /// The id that the next watcher gets whose client chose none, if it is free.
    var nextID: Int64 = 0
    /// How many of its watchers are behind.
    var behind = 0
    var isBlocked = false
    /// Those of them that were set aside while it is blocked, so that they cost no time.
    var parked: [UInt32] = []
    /// Whether progress was asked for and is to be told once no watcher is behind.
    var owesProgress = false
}
