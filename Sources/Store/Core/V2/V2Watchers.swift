/// What a client waits for.
public struct V2Watch: Sendable {
    public let path: V2Path
    public let isRecursive: Bool
    /// The first index that counts.
    public let since: UInt64

    /// With `since` 0, whatever comes next.
    public init(_ path: V2Path, isRecursive: Bool, since: UInt64) {
        self.path = path
        self.isRecursive = isRecursive
        self.since = since
    }

    /// etcd looks through its history by other rules than it tells watchers by: here nothing is hidden, and a
    /// directory that goes takes with it all whose path begins like its own.
    func finds(_ event: V2Event) -> Bool {
        guard event.index >= self.since, !event.isRefresh else { return false }
        let path = event.node.path
        if self.isRecursive ? path.isWithin(self.path) : path == self.path { return true }
        return event.action.removes && event.previous?.isDirectory == true
            && self.path.bytes.starts(with: path.bytes)
    }
}

/// Who waits for what, by numbers that their owner gives them.
public struct V2Watchers: Sendable {
    private var watches: [V2Path: [UInt64: V2Watch]] = [:]

    public init() {}

    public mutating func add(_ id: UInt64, _ watch: V2Watch) {
        self.watches[watch.path, default: [:]][id] = watch
    }

    public mutating func remove(_ id: UInt64, _ watch: V2Watch) {
        self.watches[watch.path]?[id] = nil
        if self.watches[watch.path]?.isEmpty == true { self.watches[watch.path] = nil }
    }

    /// Who is to hear of a change, ascending; as in etcd, twice who watches the very node that goes.
    public func concerned(by change: V2Change) -> [UInt64] {
        let event = change.event
        guard !self.watches.isEmpty, !event.isRefresh else { return [] }
        var ids: [UInt64] = []
        func add(_ path: V2Path, isAbove: Bool) {
            for (id, watch) in self.watches[path] ?? [:]
            where event.index >= watch.since && (watch.isRecursive || !isAbove) {
                ids.append(id)
            }
        }
        var path = event.node.path
        for place in change.removed + [path] { add(place, isAbove: false) }
        while !path.isHidden, let parent = path.parent {
            add(parent, isAbove: true)
            path = parent
        }
        return ids.sorted()
    }
}
