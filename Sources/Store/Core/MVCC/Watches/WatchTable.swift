import Basics
import EtcdAPI

#if PlantedBugs
import PlantedBugs
#endif

public struct WatchSettings: Sendable {
    /// The size from which a response is cut into fragments, for watchers that take them.
    public var fragmentBytes: Int
    /// After how many ticks without an event a watcher that asked for it is told of progress.
    public var progressTicks: UInt64
    /// How many events, summed over its watchers, a transaction may send as it is applied.
    public var liveEventsMax = 8192
    /// How many bytes of events a transaction may send as it is applied, and at which cost of the pending
    /// messages further transactions send none.
    public var liveBytesMax = 8 << 20

    /// Makes settings; etcd's defaults at ten ticks a second.
    public init(fragmentBytes: Int = 1_572_864, progressTicks: UInt64 = 6000) {
        self.fragmentBytes = fragmentBytes
        self.progressTicks = progressTicks
    }
}

/// All watchers of a member.
///
/// A watcher is synced or behind. Synced ones are told a revision when it is made. One that starts
/// in the past is behind, and so is one whose stream took nothing when there was something to tell,
/// or whose events were too many for one turn. Nothing is kept for it but the revision to go on with,
/// and it reads the store when its stream has room. So a slow client costs no memory and loses nothing,
/// unless compaction overtakes it.
struct WatchTable: Sendable {
    var settings: WatchSettings
    var watchers: [Watcher?] = []
    private var free: [UInt32] = []
    var streams: [UInt64: WatchStream] = [:]
    var index = WatchIndex()
    /// Those behind that are not parked, in the order in which they are served.
    var behind: [UInt32] = []
    private(set) var parkedCount = 0
    /// Where in `behind` the next step begins.
    var turn = 0
    /// A batch that takes more than one step.
    var batch: CatchUpBatch?
    /// Whether the current batch belongs to the sweep, which every second one does.
    private var isSweeping = true
    /// The revision that the sweep has reached; 0 after it has reached the current one.
    private var sweptTo: Int64 = 0
    /// How many watchers want progress reports.
    private(set) var progressCount = 0
    var ticks: UInt64 = 0

    init(_ settings: WatchSettings) {
        self.settings = settings
    }

    var count: Int { self.watchers.count - self.free.count }
    var isEmpty: Bool { self.count == 0 }

    /// Adds a watcher whose `isSynced` says where it belongs.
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

    /// Moves a synced watcher to those behind.
    mutating func delay(_ slot: UInt32) {
        self.leave(slot)
        self.fallBehind(slot)
    }

    /// Has every watcher that was told everything up to `told` read what came until `current`.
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

    /// Moves a watcher that has read everything to the synced ones.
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

    /// Takes a watcher that is behind off its list, whose last one takes its place.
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

    /// Up to `limit` watchers that are behind and whose streams take something, in turn.
    ///
    /// The same ones get both kinds of batch before the next have their turn.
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

    /// Begins a batch for some of the chosen watchers, if there are any.
    ///
    /// Every second batch begins with the oldest watcher, which collects the others on its way, so that they
    /// share the reads. The batches in between sweep from the oldest revision to the newest and start over, so
    /// that a watcher far behind does not hold up those that have missed little.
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

    /// Notes the revision before which a batch ended; nil if it has reached the current one.
    mutating func endBatch(before next: Int64?) {
        self.sweptTo = next.map { self.isSweeping ? $0 : max(self.sweptTo, $0) } ?? 0
    }
}
