import EtcdAPI
import GRPCTransport

/// A key that was written or deleted.
public struct EtcdChange: Hashable, Sendable {
    /// The key's bytes.
    public let keyBytes: [UInt8]
    /// The new entry; nil if the key was deleted.
    public let entry: EtcdEntry?
    /// The revision of the change; all changes of one transaction have the same revision.
    public let revision: Int64

    /// The key as text; invalid UTF-8 becomes U+FFFD.
    public var key: String { String(decoding: self.keyBytes, as: UTF8.self) }
}

/// A watch: the changes to a set of keys, in order and without gaps or duplicates.
///
/// If its member fails, the watch resumes at another from the same position. It never ends
/// silently. It throws when undelivered changes were compacted (`isCompacted`; read the keys
/// again), when the user loses read permission, when no member is reachable for a minute, and when
/// its task is cancelled.
public struct EtcdChanges: AsyncSequence, Sendable {
    let client: EtcdClient
    let request: WatchCreateRequest

    /// Creates an iterator; the watch starts when the first change is requested.
    public func makeAsyncIterator() -> Iterator { Iterator(changes: self) }

    /// An iterator over the changes; releasing it cancels the watch.
    public struct Iterator: AsyncIteratorProtocol {
        let changes: EtcdChanges
        var watch: WatchStream?
        var rest: ArraySlice<EtcdChange> = []

        /// Waits for the next change; returns nil only after it has thrown.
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
            let isDenied = CallCredentials.denies(response.cancelReason)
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
                    ? """
                    the changes before revision \(response.compactRevision) have been \
                    compacted
                    """
                    : "the member has ended the watch",
                isTransient: false
            )
        }
    }
}

extension EtcdClient {
    /// Watches the keys with a prefix.
    ///
    /// - Parameters:
    ///   - prefix: The key prefix; empty for all keys.
    ///   - revision: The last revision already seen, such as that of a page; 0 for the whole
    ///     history, nil for changes after iteration starts.
    /// - Returns: A sequence that sends no request until it is iterated.
    public func changes(prefix: some EtcdBytes, since revision: Int64? = nil) -> EtcdChanges {
        let keys = Prefixed(prefix)
        return self.changes(keys.key, keys.end, since: revision)
    }

    /// Watches one key; see `changes(prefix:since:)`.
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
