import EtcdAPI

/// One page of the keys with a prefix, in key order.
public struct EtcdPage: Hashable, Sendable {
    /// The keys with their values.
    public let entries: [EtcdEntry]
    /// The revision at which all pages are read; watch from it to receive later changes.
    public let revision: Int64
}

/// The keys with a prefix at one revision, read with one request per page.
///
/// There is always a first page, which may be empty. If the revision is compacted before the last
/// page is read, the sequence throws an error with `isCompacted`.
public struct EtcdPages: AsyncSequence, Sendable {
    let client: EtcdClient
    let request: RangeRequest

    /// Creates an iterator that starts at the first page.
    public func makeAsyncIterator() -> Iterator {
        Iterator(client: self.client, request: self.request)
    }

    /// An iterator over the pages.
    public struct Iterator: AsyncIteratorProtocol {
        let client: EtcdClient
        var request: RangeRequest?

        /// The next page; nil after the last.
        ///
        /// - Throws: `EtcdClientError`. These sequences do not declare the type, since Swift 6.3 crashes on a
        ///   `catch` with a pattern around a loop over one that does.
        public mutating func next(
            isolation actor: isolated (any Actor)? = #isolation
        ) async throws -> EtcdPage? {
            guard var request = self.request else { return nil }
            let response = try await self.client.range(request)
            if request.revision <= 0 { request.revision = response.header?.revision ?? 0 }
            self.request = nil
            if response.more, let last = response.kvs.last {
                request.key = last.key + [0]
                self.request = request
            }
            return EtcdPage(entries: response.kvs.map(EtcdEntry.init), revision: request.revision)
        }
    }
}

/// The keys with a prefix at one revision, as individual entries.
public struct EtcdEntries: AsyncSequence, Sendable {
    let pages: EtcdPages

    /// Creates an iterator that starts at the first key.
    public func makeAsyncIterator() -> Iterator { Iterator(pages: self.pages.makeAsyncIterator()) }

    /// An iterator that fetches pages as needed.
    public struct Iterator: AsyncIteratorProtocol {
        var pages: EtcdPages.Iterator
        var rest: ArraySlice<EtcdEntry> = []

        /// The next key; nil after the last.
        public mutating func next(
            isolation actor: isolated (any Actor)? = #isolation
        ) async throws -> EtcdEntry? {
            if self.rest.isEmpty {
                self.rest = try await self.pages.next(isolation: actor)?.entries[...] ?? []
            }
            return self.rest.popFirst()
        }
    }
}

extension EtcdClient {
    /// Reads the keys with a prefix, page by page.
    ///
    /// - Parameters:
    ///   - prefix: The key prefix; empty for all keys.
    ///   - revision: The revision to read at; nil for the latest when the first page is read.
    ///   - size: The maximum number of keys per page, at least 1.
    /// - Returns: A sequence that sends no request until it is iterated.
    public func pages(
        prefix: some EtcdBytes,
        at revision: Int64? = nil,
        size: Int = 500
    ) -> EtcdPages {
        let keys = Prefixed(prefix)
        let request = RangeRequest(
            key: keys.key,
            rangeEnd: keys.end,
            limit: Int64(max(1, size)),
            revision: revision ?? 0
        )
        return EtcdPages(client: self, request: request)
    }

    /// Reads the keys with a prefix one by one, fetching them like `pages(prefix:at:size:)`.
    public func entries(prefix: some EtcdBytes, at revision: Int64? = nil) -> EtcdEntries {
        EtcdEntries(pages: self.pages(prefix: prefix, at: revision))
    }
}
