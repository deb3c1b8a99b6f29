import Basics
import EtcdAPI

#if PlantedBugs
import PlantedBugs
#endif

public struct WatchSettings: Sendable {
    /// The size at which a response is split, for watchers that set `fragment`.
    public var fragmentBytes: Int
    /// The interval between progress notifications to idle watchers that set `progress_notify`.
    public var progressTicks: UInt64
    /// How many events, summed over its watchers, a transaction may send as it is applied.
    public var liveEventsMax = 8192
    /// The limit on the event bytes that one transaction sends while it is applied.
    ///
    /// Once `WatchMessages.cost` reaches it, further transactions also leave their events to
    /// `watchStep`.
    public var liveBytesMax = 8 << 20

    /// The defaults are etcd's, at ten ticks per second.
    public init(fragmentBytes: Int = 1_572_864, progressTicks: UInt64 = 6000) {
        self.fragmentBytes = fragmentBytes
        self.progressTicks = progressTicks
    }
}

/// All watchers of a member.
///
/// Synced watchers are notified as each revision is applied. A watcher is unsynced ("behind") if it
/// starts at a past revision, if its stream was blocked when an event occurred, or if the events
/// exceeded the limits in `WatchSettings`. No events are queued for it: it keeps only its next
/// revision, and catches up from the backend when its stream has room. A slow client therefore
/// costs no memory and misses nothing, unless that revision is compacted.
struct WatchTable: Sendable {
    var settings: WatchSettings
    var watchers: [Watcher?] = []
    private var free: [UInt32] = []
    var streams: [UInt64: WatchStream] = [:]
    /// The blocked streams that may delay a compaction.
    var awaitedStreams: Set<UInt64> = []
    /// See `Keyspace.limitWatchMessages`.
    var messageBytesMax = Int.max
    var index = WatchIndex()
    /// The unsynced watchers, except those parked on a blocked stream, in the order in which they
    /// are served.
    var behind: [UInt32] = []
    private(set) var parkedCount = 0
    /// The round-robin cursor into `behind`.
    var turn = 0
    /// The catch-up batch in progress, kept between steps.
    var batch: CatchUpBatch?
    /// Whether the current batch is part of the sweep, as every second one is; see `beginBatch`.
    private var isSweeping = true
    /// The revision that the sweep has reached; 0 after it has reached the current one.
    private var sweptTo: Int64 = 0
    /// The number of watchers that set `progress_notify`.
    private(set) var progressCount = 0
    var ticks: UInt64 = 0

    init(_ settings: WatchSettings) {
        self.settings = settings
    }

    var count: Int { self.watchers.count - self.free.count }
    var isEmpty: Bool { self.count == 0 }

    /// Adds a watcher to the synced or the unsynced set, according to `isSynced`.
    mutating func add(_ watcher: Watcher) {
        let slot: UInt32
        if let reused = self.free.popLast() {
            slot = reused
            self.watchers[Int(slot)] = watcher
        } else {
            slot = UInt32(self.watchers.count)
            self.watchers.append(watcher)
        }
        self.streams[watcher.stream, default: WatchStream()].watchers[watcher.id] = slot
        if watcher.wantsProgress { self.progressCount += 1 }
        if watcher.isSynced { self.enter(slot) } else { self.fallBehind(slot) }
    }

    mutating func remove(_ slot: UInt32) {
        guard let watcher = self.watchers[Int(slot)] else { return }
        if watcher.isSynced { self.leave(slot) } else { self.catchUp(slot) }
        if watcher.wantsProgress { self.progressCount -= 1 }
        self.streams[watcher.stream]?.watchers[watcher.id] = nil
        self.watchers[Int(slot)] = nil
        self.free.append(slot)
        if self.behind.isEmpty { self.batch = nil }
    }

    /// Marks a synced watcher as unsynced.
    mutating func delay(_ slot: UInt32) {
        self.leave(slot)
        self.fallBehind(slot)
    }

    /// Marks synced watchers as unsynced after a snapshot has moved the revision from `told` to
    /// `current`.
    mutating func delayAll(told: Int64, current: Int64) {
        for slot in self.watchers.indices {
            guard let watcher = self.watchers[slot], watcher.isSynced else { continue }
            #if PlantedBugs
            let isEarly = PlantedBug.watchTellsTooEarly.isAlive
            let next = isEarly ? told + 1 : max(watcher.next, told + 1)
            #else
            let next = max(watcher.next, told + 1)
            #endif
            self.watchers[slot]?.next = next
            if next <= current { self.delay(UInt32(slot)) }
        }
    }

    /// Marks a watcher that has caught up as synced.
    mutating func sync(_ slot: UInt32) {
        self.catchUp(slot)
        self.enter(slot)
    }

    private mutating func enter(_ slot: UInt32) {
        guard let watcher = self.watchers[Int(slot)] else { return }
        let (group, place) = self.index.add(slot, watcher.key, watcher.end)
        self.watchers[Int(slot)]?.group = group
        self.watchers[Int(slot)]?.place = place
        self.watchers[Int(slot)]?.isSynced = true
        self.watchers[Int(slot)]?.isDeferred = false
    }

    private mutating func leave(_ slot: UInt32) {
        guard let watcher = self.watchers[Int(slot)] else { return }
        if let moved = self.index.remove(watcher.group, watcher.place) {
            self.watchers[Int(moved)]?.place = watcher.place
        }
    }

    private mutating func fallBehind(_ slot: UInt32) {
        guard let stream = self.watchers[Int(slot)]?.stream else { return }
        self.behind.append(slot)
        self.watchers[Int(slot)]?.isSynced = false
        self.watchers[Int(slot)]?.place = self.behind.count - 1
        self.streams[stream]?.behind += 1
    }

    private mutating func catchUp(_ slot: UInt32) {
        guard let stream = self.watchers[Int(slot)]?.stream else { return }
        self.unlist(slot)
        self.streams[stream]?.behind -= 1
    }

    /// Swap-removes an unsynced watcher from `behind` or from its stream's `parked` list.
    private mutating func unlist(_ slot: UInt32) {
        guard let watcher = self.watchers[Int(slot)] else { return }
        let moved =
            watcher.isParked
            ? WatchIndex.take(
                watcher.place,
                &self.streams[watcher.stream, default: WatchStream()].parked
            )
            : WatchIndex.take(watcher.place, &self.behind)
        if watcher.isParked { self.parkedCount -= 1 }
        if let moved { self.watchers[Int(moved)]?.place = watcher.place }
    }

    private mutating func park(_ slot: UInt32, in stream: UInt64) {
        self.unlist(slot)
        let place = self.streams[stream]?.parked.count ?? 0
        self.streams[stream]?.parked.append(slot)
        self.watchers[Int(slot)]?.isParked = true
        self.watchers[Int(slot)]?.place = place
        self.parkedCount += 1
    }

    mutating func unblock(_ stream: UInt64) {
        guard let parked = self.streams[stream]?.parked else { return }
        self.streams[stream]?.isBlocked = false
        self.streams[stream]?.parked = []
        self.parkedCount -= parked.count
        for slot in parked {
            self.watchers[Int(slot)]?.isParked = false
            self.watchers[Int(slot)]?.place = self.behind.count
            self.behind.append(slot)
        }
    }

    /// Chooses up to `limit` unsynced watchers round-robin, and parks those on blocked streams.
    ///
    /// The cursor advances on every second call, so the same watchers get one batch that continues
    /// the sweep over revisions, and one that starts at the watcher furthest behind; see `beginBatch`.
    mutating func chooseBehind(limit: Int) -> [UInt32] {
        var chosen: [UInt32] = []
        var blocked: [(slot: UInt32, stream: UInt64)] = []
        let count = self.behind.count
        guard count > 0 else { return [] }
        for step in 0..<count {
            guard chosen.count < limit else { break }
            let slot = self.behind[(self.turn + step) % count]
            guard let stream = self.watchers[Int(slot)]?.stream else { continue }
            if self.streams[stream]?.isBlocked == false {
                chosen.append(slot)
            } else {
                blocked.append((slot, stream))
            }
        }
        for (slot, stream) in blocked { self.park(slot, in: stream) }
        guard !chosen.isEmpty else { return [] }
        self.isSweeping.toggle()
        if self.isSweeping { self.turn = (self.turn + chosen.count) % count }
        return chosen
    }

    /// Starts a catch-up batch for some of the chosen watchers, if there are any.
    ///
    /// Two kinds of batch alternate. One starts at the watcher furthest behind, and others join as
    /// the scan reaches their revisions, so that they share reads. The other continues a repeating
    /// sweep from the oldest revision to the newest, so that a watcher far behind does not starve
    /// those that are nearly synced.
    mutating func beginBatch(_ chosen: [UInt32]) {
        let starts = chosen.compactMap { self.watchers[Int($0)]?.next }
        let ahead = self.isSweeping ? starts.filter { $0 > self.sweptTo }.min() : nil
        guard let first = ahead ?? starts.min() else { return }
        var batch = CatchUpBatch(from: first)
        for slot in chosen {
            guard let watcher = self.watchers[Int(slot)], watcher.next >= first else { continue }
            self.watchers[Int(slot)]?.batchGroup = batch.add(watcher, slot)
            if watcher.isDeferred { batch.hasDeferred = true }
        }
        self.batch = batch
    }

    /// Updates the sweep with a batch's first unread revision, which is nil if the batch fully
    /// caught up.
    mutating func endBatch(before next: Int64?) {
        self.sweptTo = next.map { self.isSweeping ? $0 : max(self.sweptTo, $0) } ?? 0
    }
}
