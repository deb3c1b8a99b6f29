package import Histories
import LabEvents

/// The progress that a history shows after its `progress` event.
///
/// A run waits until nothing is missing here, and the verdict asks the same of its file.
package struct FinalProgress: Sendable {
    package struct OpenWatch: Sendable {
        package let opening: WatchOpening
        package fileprivate(set) var isCreated = false
        /// The revision of the last of the lab's writes that it must deliver; nil if none matches.
        fileprivate(set) var due: Int64?
        fileprivate var delivered: Int64 = 0

        package var isBehind: Bool { !self.isCreated || self.delivered < self.due ?? 0 }
    }

    /// A run does not wait for leases with a longer TTL, in seconds.
    package static let ttlMax: Int64 = 10

    let plan: ProgressEvent
    /// The members through which a write has committed.
    package let writers: [String]
    /// The watches through these members that have not ended.
    package let watches: [OpenWatch]
    /// The short leases that had keys when the load was over.
    package let leases: Set<Int64>
    /// The leases that have keys in the last read; nil without that read.
    let survivors: Set<Int64>?
    /// The errors of the last write and the last read of the proof that failed.
    let writeError: String?
    let readError: String?

    package init?(of history: History) {
        guard let (start, plan) = history.events(of: ProgressEvent.self).last else { return nil }
        let own = history.operations.filter {
            history.labLabel(of: $0).map { $0 != History.retryLabel } ?? false
        }
        let writes = own.filter { $0.call >= start && history.wrote($0) }
        let reads = own.filter { $0.outcome == .ok && history.operationClass($0) == .read }
        let routes = Set(writes.map(\.member))
        self.plan = plan
        self.writers = plan.members.filter { name in
            history.members.firstIndex(of: name).map { routes.contains(Int16($0)) } ?? false
        }
        self.watches = Self.watches(plan.watches, in: history, writes: writes).filter {
            routes.contains($0.opening.member)
        }
        func leases(in read: Operation) -> Set<Int64> {
            Set(
                history.results[read.results].flatMap {
                    history.keyValues[$0.keyValues].map(\.lease)
                }
            )
        }
        var attached = reads.last { $0.call < start }.map(leases) ?? []
        for case .put(_, _, let lease, _) in writes.flatMap({ history.steps[$0.success] }) {
            attached.insert(lease)
        }
        self.leases = attached.intersection(
            history.leaseCalls.lazy.map(\.request).filter {
                $0.action == .grant && $0.ttl <= Self.ttlMax
            }.map(\.id)
        )
        self.survivors = reads.last { $0.call >= writes.last?.ret ?? start }.map(leases)
        // The final requests of a user-defined workload follow the proof, and are no part of it.
        let failures = own.filter {
            $0.call >= start && $0.error != 0 && history.labLabel(of: $0) != History.finalLabel
        }
        func lastError(isRead: Bool) -> String? {
            failures.last { (history.operationClass($0) == .read) == isRead }
                .map { history.labels[Int($0.error)].escapingControls }
        }
        self.writeError = lastError(isRead: false)
        self.readError = lastError(isRead: true)
    }

    private static func watches(
        _ names: [ProgressEvent.Watch],
        in history: History,
        writes: [Operation]
    ) -> [OpenWatch] {
        let wanted = Set(names)
        var open: [ProgressEvent.Watch: OpenWatch] = [:]
        for opening in history.watches {
            let name = ProgressEvent.Watch(process: opening.process, number: opening.watch)
            if wanted.contains(name) { open[name] = OpenWatch(opening: opening) }
        }
        for batch in history.watchBatches {
            let name = ProgressEvent.Watch(process: batch.process, number: batch.watch)
            guard var watch = open[name] else { continue }
            switch batch.kind {
            case .created:
                watch.isCreated = true
                watch.due =
                    writes.last {
                        history.write($0, matches: watch.opening, createdAt: batch.time)
                    }?.revision
            case .events where !batch.isFragment:
                watch.delivered =
                    history.watchEvents[batch.events].last?.keyValue.modRevision ?? watch.delivered
            case .cancelled, .broken:
                // One that ends after its last event has shown progress.
                if watch.due == nil || watch.isBehind { open[name] = nil }
                continue
            case .events, .progress: continue
            }
            open[name] = watch
        }
        return names.compactMap { open[$0] }
    }
}

extension History {
    package func watch(_ watch: WatchOpening, covers key: [UInt8]) -> Bool {
        let first = self.symbols.bytes(of: watch.key)
        guard let end = watch.rangeEnd.map({ self.symbols.bytes(of: $0) }) else {
            return key == first
        }
        return !key.lexicographicallyPrecedes(first)
            && (end == [0] || key.lexicographicallyPrecedes(end))
    }

    /// Whether a watch must deliver a put or a delete of one key.
    fileprivate func write(
        _ write: Operation,
        matches watch: WatchOpening,
        createdAt time: Int64
    ) -> Bool {
        guard watch.startRevision > 0 ? write.revision >= watch.startRevision : write.call >= time
        else { return false }
        return switch self.steps[write.success].first {
        case .put(let key, _, _, _) where watch.filter.passes(isDelete: false),
            .delete(let key, _, _) where watch.filter.passes(isDelete: true):
            self.watch(watch, covers: self.symbols.bytes(of: key))
        default: false
        }
    }
}
