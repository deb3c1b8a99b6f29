/// Which kinds of events a watch leaves out: etcd's `FilterType`s.
public struct WatchFilter: OptionSet, Hashable, Sendable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) {
        self.rawValue = rawValue
    }

    public static let noPut = WatchFilter(rawValue: 1)
    public static let noDelete = WatchFilter(rawValue: 2)

    public func passes(isDelete: Bool) -> Bool {
        !self.contains(isDelete ? .noDelete : .noPut)
    }
}

/// A watch as its client asked for it: one watcher on a stream of its own.
///
/// A watch that is resumed after a break is another one, with a start of its own.
public struct WatchOpening: Hashable, Sendable {
    public var process: Int32
    /// The member it watches through, an index into `History.members`; -1 when unknown.
    public var member: Int16
    /// Which of the process's watches, from 0.
    public var watch: Int32
    /// When the request was recorded, before it left: nanoseconds on the run's clock.
    public var time: Int64
    /// The first key watched.
    public var key: Symbol
    /// The end of the range, exclusive; nil for the single key.
    public var rangeEnd: Symbol?
    /// The first revision whose events are wanted; 0 for those after the watch was made.
    public var startRevision: Int64
    public var filter: WatchFilter
    public var wantsPrevious: Bool
    public var wantsProgress: Bool
    public var allowsFragments: Bool

    public init(
        process: Int32,
        member: Int16,
        watch: Int32,
        time: Int64,
        key: Symbol,
        rangeEnd: Symbol? = nil,
        startRevision: Int64 = 0,
        filter: WatchFilter = [],
        wantsPrevious: Bool = false,
        wantsProgress: Bool = false,
        allowsFragments: Bool = false
    ) {
        self.process = process
        self.member = member
        self.watch = watch
        self.time = time
        self.key = key
        self.rangeEnd = rangeEnd
        self.startRevision = startRevision
        self.filter = filter
        self.wantsPrevious = wantsPrevious
        self.wantsProgress = wantsProgress
        self.allowsFragments = allowsFragments
    }
}

public struct WatchEvent: Hashable, Sendable {
    public var isDelete: Bool
    /// The key after the event; for a delete only `key` and `modRevision` mean something.
    public var keyValue: KeyValue
    /// The key before the event, if the watch asked for it and it was there.
    public var previous: KeyValue?

    public init(isDelete: Bool, keyValue: KeyValue, previous: KeyValue? = nil) {
        self.isDelete = isDelete
        self.keyValue = keyValue
        self.previous = previous
    }
}

/// One message of a watch, or its end.
public struct WatchBatch: Sendable {
    public enum Kind: UInt8, Sendable, CaseIterable {
        case events
        case created
        /// How far the watch has come: nothing up to the header's revision is still to come.
        case progress
        /// The member closed it.
        case cancelled
        /// The stream was lost, or never stood.
        case broken
    }

    public var process: Int32
    /// The member it watches through, an index into `History.members`.
    public var member: Int16
    /// Which of the process's watches, from 0.
    public var watch: Int32
    /// When it was recorded: nanoseconds on the run's clock.
    public var time: Int64
    /// The header's revision; 0 without one.
    public var revision: Int64
    /// Its events, in `History.watchEvents`.
    public var events: Range<Int>
    public var kind: Kind
    /// Whether the rest of this message follows in the watch's next one.
    public var isFragment: Bool
    /// The revision up to which the store was compacted, when that is why it was closed; 0 otherwise.
    public var compactRevision: Int64
    /// The label of why it was closed or lost, an index into `History.labels`; 0 for none.
    public var reason: UInt16
}

extension History {
    /// Appends a watch as the request for it is about to leave.
    public mutating func open(watch: WatchOpening) {
        self.watches.append(watch)
    }

    /// Appends one message of a watch, or its end; without a kind it tells of events, or without
    /// events of progress.
    public mutating func receive(
        process: Int32,
        member: Int16,
        watch: Int32,
        kind: WatchBatch.Kind? = nil,
        revision: Int64,
        events: [WatchEvent] = [],
        isFragment: Bool = false,
        compactRevision: Int64 = 0,
        reason: UInt16 = 0,
        at time: Int64
    ) {
        let start = self.watchEvents.count
        self.watchEvents += events
        self.watchBatches.append(
            WatchBatch(
                process: process,
                member: member,
                watch: watch,
                time: time,
                revision: revision,
                events: start..<self.watchEvents.count,
                kind: kind ?? (events.isEmpty ? .progress : .events),
                isFragment: isFragment,
                compactRevision: compactRevision,
                reason: reason
            )
        )
    }
}
