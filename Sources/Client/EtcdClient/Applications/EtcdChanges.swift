import EtcdAPI
import GRPCTransport

/// A key that was written or deleted.
public struct EtcdChange: Hashable, Sendable {
    /// The key's bytes.
    public let keyBytes: [UInt8]
    /// What it is from then on; nil when it was deleted.
    public let entry: EtcdEntry?
    /// The revision that changed it; the changes of one transaction share theirs.
    public let revision: Int64

    /// The key as text; what is not UTF-8 becomes U+FFFD.
    public var key: String { String(decoding: self.keyBytes, as: UTF8.self) }
}

/// The changes of some keys in their order, each once, for as long as they are read.
///
/// When its member is lost the watch goes on at another one, from where it was. It never ends in silence,
/// but throws: with `isCompacted` when what it has yet to tell is gone, so that the keys have to be read
/// anew; when its user may no longer read them; when no member could be had for a minute; and when its task
/// is cancelled.
public struct EtcdChanges: AsyncSequence, Sendable {
    let client: EtcdClient
    let request: WatchCreateRequest

    /// Begins a watch, when its first change is asked for.
    public func makeAsyncIterator() -> Iterator { Iterator(changes: self) }

    /// Reads one change after the other; dropping it ends the watch.
    public struct Iterator: AsyncIteratorProtocol {
        let changes: EtcdChanges
        var watch: WatchStream?
        var rest: ArraySlice<EtcdChange> = []

        /// Waits for the next change; nil only after it has thrown.
        public mutating func next(
            isolation actor: isolated (any Actor)? = #isolation
        ) async throws -> EtcdChange? {
            if self.watch == nil {
                self.watch = try await self.changes.client.watch(self.changes.request)
            }
            while self.rest.isEmpty, let watch = self.watch, let response = try await watch.next() {
                if response.canceled { throw Self.end(response, at: watch.endpoint) }
                self.rest = response.events.compactMap(Self.change)[...]
            }
            return self.rest.popFirst()
        }

        private static func change(_ event: Event) -> EtcdChange? {
            event.kv.map {
                EtcdChange(
                    keyBytes: $0.key,
                    entry: event.type == .delete ? nil : EtcdEntry($0),
                    revision: $0.modRevision
                )
            }
        }

        private static func end(_ response: WatchResponse, at endpoint: Endpoint) -> EtcdClientError
        {
            let isCompacted = response.compactRevision != 0
            let isDenied = Pass.denies(response.cancelReason)
            return EtcdClientError(
                endpoint: endpoint,
                operation: RPCShape.watch.name,
                code: isCompacted ? .outOfRange : isDenied ? .permissionDenied : .aborted,
                message: isCompacted
                    ? EtcdError.compacted.message
                    : isDenied ? EtcdError.permissionDenied.message : response.cancelReason,
                origin: .server,
                outcome: .definite,
                reason: isCompacted
                    ? "the changes before revision \(response.compactRevision) are gone"
                    : "the member has ended the watch",
                isTransient: false
            )
        }
    }
}

extension EtcdClient {
    /// The changes of the keys that begin with a prefix.
    ///
    /// - Parameters:
    ///   - prefix: What they begin with; empty for all keys.
    ///   - revision: The last revision that is known already, such as that of a page; 0 for all changes there
    ///     ever were, nil for those after the sequence is first read.
    /// - Returns: A sequence that asks nothing until it is read.
    public func changes(prefix: some EtcdBytes, since revision: Int64? = nil) -> EtcdChanges {
        let keys = Prefixed(prefix)
        return self.changes(keys.key, keys.end, since: revision)
    }

    /// The changes of one key; see `changes(prefix:since:)`.
    public func changes(of key: some EtcdBytes, since revision: Int64? = nil) -> EtcdChanges {
        self.changes(key.etcdBytes, [], since: revision)
    }

    private func changes(_ key: [UInt8], _ end: [UInt8], since revision: Int64?) -> EtcdChanges {
        let request = WatchCreateRequest(
            key: key,
            rangeEnd: end,
            startRevision: revision.map { min(max($0, 0), .max - 1) + 1 } ?? 0,
            // So that a watch of quiet keys does not fall behind compactions.
            progressNotify: true,
            fragment: true
        )
        return EtcdChanges(client: self, request: request)
    }
}
