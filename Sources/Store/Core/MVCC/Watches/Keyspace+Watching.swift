import Basics
public import EtcdAPI
import StoreBasics

#if PlantedBugs
import PlantedBugs
#endif

/// Creating and cancelling watchers.
///
/// Responses are appended to `watchMessages`, and the caller sends each stream's in order. The
/// caller signals backpressure with `blockStream`, and calls `watchStep` while `hasWatchersBehind`
/// is true.
extension Keyspace {
    /// Whether any unsynced watcher is waiting for `watchStep`.
    public var hasWatchersBehind: Bool { !self.watches.behind.isEmpty }

    public func hasWatchersBehind(on stream: UInt64) -> Bool {
        self.watches.streams[stream]?.behind ?? 0 > 0
    }

    /// The number of watchers on all streams, and how many of them are unsynced.
    public var watcherCounts: (all: Int, behind: Int) {
        (self.watches.count, self.watches.behind.count + self.watches.parkedCount)
    }

    public func watcherCount(_ stream: UInt64) -> Int {
        self.watches.streams[stream]?.watchers.count ?? 0
    }

    /// Creates a watcher, or responds with the reason for rejecting it.
    public func watch(_ stream: UInt64, _ request: WatchCreateRequest) {
        if self.watches.streams[stream] == nil { self.watches.streams[stream] = WatchStream() }
        let key = request.key.isEmpty ? [0] : request.key
        let end = request.rangeEnd
        if let refusal = self.refusal(stream, request, key, end) {
            return self.refuseWatch(stream, because: refusal)
        }
        let isSynced = request.startRevision == 0 || request.startRevision > self.currentRevision
        let watcher = Watcher(
            stream: stream,
            id: self.newWatchID(stream, request.watchID),
            key: key,
            end: end,
            next: request.startRevision == 0 ? self.currentRevision + 1 : request.startRevision,
            start: request.startRevision,
            skipsPuts: request.filters.contains(.noPut),
            skipsDeletions: request.filters.contains(.noDelete),
            wantsPrevious: request.prevKV,
            fragments: request.fragment,
            wantsProgress: request.progressNotify,
            isSynced: isSynced
        )
        self.tell(stream, watcher.id) { $0.bool(3, true) }
        self.watches.add(watcher)
    }

    /// Rejects a create request, with a response that has both `created` and `canceled` set.
    public func refuseWatch(_ stream: UInt64, because reason: String) {
        self.tell(stream, -1) { writer in
            writer.bool(3, true)
            writer.bool(4, true)
            writer.string(6, reason)
        }
    }

    /// Cancels every watcher for which `reason` returns a cancel reason.
    public func cancelWatches(
        _ reason: (_ stream: UInt64, _ key: [UInt8], _ rangeEnd: [UInt8]) -> String?
    ) {
        for slot in self.watches.watchers.indices {
            guard let watcher = self.watches.watchers[slot],
                let reason = reason(watcher.stream, watcher.key, watcher.end)
            else { continue }
            self.cancelWatch(watcher.stream, watcher.id, because: reason)
        }
    }

    /// Cancels a watcher; an unknown ID is ignored, as in etcd.
    public func cancelWatch(_ stream: UInt64, _ id: Int64, because reason: String = "") {
        guard let slot = self.watches.streams[stream]?.watchers[id] else { return }
        self.watches.remove(slot)
        self.tell(stream, id) { writer in
            writer.bool(4, true)
            writer.string(6, reason)
        }
        self.payProgress(stream)
    }

    /// Removes all watchers of a closed stream, without sending responses.
    public func closeStream(_ stream: UInt64) {
        guard let closed = self.watches.streams[stream] else { return }
        for id in closed.watchers.keys.sorted() {
            if let slot = closed.watchers[id] { self.watches.remove(slot) }
        }
        self.watches.streams[stream] = nil
        self.watches.awaitedStreams.remove(stream)
    }

    /// Turns backpressure on or off for a stream.
    ///
    /// Watchers that miss events while it is blocked catch up from the backend afterwards. With
    /// `delaysCompaction`, a compaction keeps those events until the caller unblocks the stream or
    /// blocks it without this option.
    public func blockStream(_ stream: UInt64, _ isBlocked: Bool, delaysCompaction: Bool = false) {
        if isBlocked, delaysCompaction {
            self.watches.awaitedStreams.insert(stream)
        } else {
            self.watches.awaitedStreams.remove(stream)
        }
        // A stream may be full before its first watcher is opened.
        if isBlocked {
            self.watches.streams[stream, default: WatchStream()].isBlocked = true
        } else {
            self.watches.unblock(stream)
        }
    }

    /// Limits the events that a watcher gets at once.
    ///
    /// One that would get more gets none. Its stream is blocked and listed in `WatchMessages.withheld`,
    /// and the caller unblocks it when it has lifted the limit or exempted the stream.
    public func limitWatchMessages(to bytes: Int) { self.watches.messageBytesMax = bytes }

    public func exemptFromLimit(_ stream: UInt64, _ isExempt: Bool) {
        self.watches.streams[stream]?.isExempt = isExempt
    }

    /// Sends a progress notification as soon as all of the stream's watchers are synced.
    ///
    /// It never overtakes an event at or below its revision (cf. etcd #15220).
    public func requestProgress(_ stream: UInt64) {
        self.watches.streams[stream]?.owesProgress = true
        self.payProgress(stream)
    }

    /// Advances the progress timer, and notifies idle watchers that set `progress_notify`.
    public func advanceWatches(ticks: UInt64) {
        self.watches.ticks += ticks
        guard self.watches.ticks >= self.watches.settings.progressTicks else { return }
        // After a pause of several intervals, send only one notification.
        self.watches.ticks = 0
        guard self.watches.progressCount > 0 else { return }
        for slot in self.watches.watchers.indices {
            guard let watcher = self.watches.watchers[slot], watcher.wantsProgress else { continue }
            let isBlocked = self.watches.streams[watcher.stream]?.isBlocked ?? true
            #if PlantedBugs
            let isAhead = PlantedBug.progressAheadOfEvents.isAlive && !watcher.isSynced
            if isAhead, !isBlocked { self.tell(watcher.stream, watcher.id) { _ in } }
            #endif
            if !watcher.wasTold, watcher.isSynced, !isBlocked, watcher.start <= self.currentRevision
            {
                self.tell(watcher.stream, watcher.id) { _ in }
            }
            self.watches.watchers[slot]?.wasTold = false
        }
    }

    private func refusal(
        _ stream: UInt64,
        _ request: WatchCreateRequest,
        _ key: [UInt8],
        _ end: [UInt8]
    ) -> String? {
        if request.startRevision < 0 { return EtcdError.compacted.message }
        if !end.isEmpty, !Self.isOpen(end), !ByteOrder.precedes(key, end) {
            return "mvcc: watcher range is empty"
        }
        let isTaken = self.watches.streams[stream]?.watchers[request.watchID] != nil
        return request.watchID != 0 && isTaken
            ? "mvcc: duplicate watch ID provided on the WatchStream" : nil
    }

    private func newWatchID(_ stream: UInt64, _ asked: Int64) -> Int64 {
        guard asked == 0, var known = self.watches.streams[stream] else { return asked }
        while known.watchers[known.nextID] != nil { known.nextID += 1 }
        let id = known.nextID
        known.nextID += 1
        self.watches.streams[stream] = known
        return id
    }

    func payProgress(_ stream: UInt64) {
        #if PlantedBugs
        if PlantedBug.progressAheadOfEvents.isAlive { return self.payProgressAtOnce(stream) }
        #endif
        guard let known = self.watches.streams[stream], known.owesProgress, known.behind == 0
        else { return }
        self.watches.streams[stream]?.owesProgress = false
        // A stream without watchers gets no progress notification.
        guard !known.watchers.isEmpty else { return }
        // As in etcd, drop the request if a watcher starts at a future revision: its client would
        // resume below that revision.
        let startsLater = known.watchers.values.contains {
            self.watches.watchers[Int($0)]?.start ?? 0 > self.currentRevision
        }
        if startsLater { return }
        self.tell(stream, -1) { _ in }
    }

    /// Writes a response with the current revision.
    func tell(_ stream: UInt64, _ id: Int64, _ body: (inout WireWriter) -> Void) {
        let (header, revision) = (self.watchHeader, self.currentRevision)
        self.watchMessages.add(stream) { writer in
            Self.write(header, at: revision, into: &writer)
            writer.int64(2, id)
            body(&writer)
        }
    }
}

#if PlantedBugs

extension Keyspace {
    /// Sends a progress notification at the current revision, even if watchers are unsynced.
    private func payProgressAtOnce(_ stream: UInt64) {
        guard let known = self.watches.streams[stream], known.owesProgress else { return }
        self.watches.streams[stream]?.owesProgress = false
        guard !known.watchers.isEmpty else { return }
        self.tell(stream, -1) { _ in }
    }
}

#endif
