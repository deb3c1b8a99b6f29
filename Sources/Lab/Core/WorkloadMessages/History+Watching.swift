public import EtcdAPI
public import Histories
public import Workloads

extension History {
    /// Records that a watch is about to be asked for.
    @discardableResult
    public mutating func open(
        _ request: Workloads.WatchRequest,
        _ order: WatchOrder,
        at time: Int64
    ) -> WatchOpening {
        let opening = WatchOpening(
            process: Int32(order.client),
            member: order.member,
            watch: order.number,
            time: time,
            key: request.key,
            rangeEnd: request.rangeEnd,
            startRevision: request.startRevision,
            filter: request.filter,
            wantsPrevious: request.wantsPrevious,
            wantsProgress: request.wantsProgress,
            allowsFragments: request.allowsFragments
        )
        self.open(watch: opening)
        return opening
    }

    /// Records a message of a watch that arrived at `time`.
    ///
    /// - Returns: What the workload is told of it; nothing for a part that others follow.
    public mutating func receive(
        _ response: WatchResponse,
        _ order: WatchOrder,
        at time: Int64
    ) -> WatchNotice? {
        let events = response.events.compactMap { self.symbols.watchEvent($0) }
        let kind: WatchBatch.Kind =
            response.canceled
            ? .cancelled : response.created ? .created : events.isEmpty ? .progress : .events
        let revision = response.header?.revision ?? 0
        self.receive(
            process: Int32(order.client),
            member: order.member,
            watch: order.number,
            kind: kind,
            revision: revision,
            events: events,
            isFragment: response.fragment,
            compactRevision: response.compactRevision,
            reason: self.label(response.cancelReason),
            at: time
        )
        if response.fragment { return nil }
        if kind == .cancelled { return .cancelled(compactRevision: response.compactRevision) }
        return .message(
            revision: revision,
            newest: events.last?.keyValue.modRevision,
            isProgress: kind == .progress
        )
    }

    /// Records that a watch was lost, or could not be opened.
    public mutating func lose(_ order: WatchOrder, because error: String, at time: Int64) {
        self.receive(
            process: Int32(order.client),
            member: order.member,
            watch: order.number,
            kind: .broken,
            revision: 0,
            reason: self.label(error),
            at: time
        )
    }
}

extension WatchCreateRequest {
    public init(_ watch: Workloads.WatchRequest, symbols: SymbolTable) {
        self.init()
        self.key = symbols.bytes(of: watch.key)
        self.rangeEnd = watch.rangeEnd.map { symbols.bytes(of: $0) } ?? []
        self.startRevision = watch.startRevision
        if watch.filter.contains(.noPut) { self.filters.append(.noPut) }
        if watch.filter.contains(.noDelete) { self.filters.append(.noDelete) }
        self.prevKV = watch.wantsPrevious
        self.progressNotify = watch.wantsProgress
        self.fragment = watch.allowsFragments
    }
}

extension SymbolTable {
    /// An event of the store as the history holds it; nil for one without a key.
    fileprivate mutating func watchEvent(_ event: Event) -> WatchEvent? {
        guard let keyValue = event.kv else { return nil }
        return WatchEvent(
            isDelete: event.type == .delete,
            keyValue: self.keyValue(keyValue),
            previous: event.prevKV.map { self.keyValue($0) }
        )
    }
}
