/// The events that are being read from the store for watchers that are behind.
///
/// A batch ends between two revisions, since a watcher gets a revision whole. A large revision takes many
/// steps, and is held once for all watchers of the batch.
struct CatchUpBatch: Sendable {
    /// What decides which bytes a watcher gets for a revision.
    struct Selection: Hashable, Sendable {
        var key: [UInt8]
        var end: [UInt8]
        var skipsPuts: Bool
        var skipsDeletions: Bool
        var wantsPrevious: Bool
    }

    /// The watchers of one selection, which share a list of events.
    struct Group: Sendable {
        var selection: Selection
        /// The first revision that one of them needs.
        var first: Int64
        var list = EventList()

        func wants(_ main: Int64, isDeletion: Bool) -> Bool {
            main >= self.first
                && !(isDeletion ? self.selection.skipsDeletions : self.selection.skipsPuts)
        }
    }

    /// A batch with few events goes on for this many steps, because indexing its watchers costs as much as a step.
    static let stepsMax = 16

    var steps = 0
    var eventBytes = 0
    /// The next row to read.
    var cursor: Revision
    /// The revision that must be read to its end before the batch is complete.
    var openRevision: Int64
    /// Whether the batch only goes on to the end of that revision.
    var isFull = false
    private(set) var slots: [UInt32] = []
    var groups: [Group] = []
    /// Finds the groups of a key.
    private(set) var index = WatchIndex()
    private var numbers: [Selection: Int] = [:]

    /// Whether one of its watchers is deferred.
    var hasDeferred = false

    init(from first: Int64) {
        self.cursor = Revision(first)
        self.openRevision = first
    }

    /// Adds a watcher, and returns the number of its group.
    mutating func add(_ watcher: Watcher, _ slot: UInt32) -> Int {
        self.slots.append(slot)
        let selection = Selection(
            key: watcher.key,
            end: watcher.end,
            skipsPuts: watcher.skipsPuts,
            skipsDeletions: watcher.skipsDeletions,
            wantsPrevious: watcher.wantsPrevious
        )
        if let number = self.numbers[selection] {
            self.groups[number].first = min(self.groups[number].first, watcher.next)
            return number
        }
        let number = self.groups.count
        self.numbers[selection] = number
        self.groups.append(Group(selection: selection, first: watcher.next))
        _ = self.index.add(UInt32(number), watcher.key, watcher.end)
        return number
    }
}
