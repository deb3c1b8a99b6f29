import EtcdAPI

/// Some keys of a prefix, in their order.
public struct EtcdPage: Hashable, Sendable {
    /// The keys with their values.
    public let entries: [EtcdEntry]
    /// The revision at which all pages are read; the changes since it are what they lack.
    public let revision: Int64
}

/// The keys of a prefix as they were at one revision, a request for each page.
///
/// There is always a first page, if only an empty one. When the revision is compacted before the last
/// page is read, the error `isCompacted`.
public struct EtcdPages: AsyncSequence, Sendable {
    let client: EtcdClient
    let request: RangeRequest

    /// Begins with the first page.
    public func makeAsyncIterator() -> Iterator {
        Iterator(client: self.client, request: self.request)
    }

    /// Reads one page after the other.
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

/// The same keys one by one.
public struct EtcdEntries: AsyncSequence, Sendable {
    let pages: EtcdPages

    /// Begins with the first key.
    public func makeAsyncIterator() -> Iterator { Iterator(pages: self.pages.makeAsyncIterator()) }

    /// Reads a page whenever the last one is used up.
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
    /// The keys that begin with a prefix, page by page.
    ///
    /// - Parameters:
    ///   - prefix: What they begin with; empty for all keys.
    ///   - revision: The revision to read at; nil for the newest when the first page is read.
    ///   - size: The most keys of a page, at least 1.
    /// - Returns: A sequence that asks nothing until it is read.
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

    /// The keys that begin with a prefix, one by one; they are read as `pages(prefix:at:size:)` does.
    public func entries(prefix: some EtcdBytes, at revision: Int64? = nil) -> EtcdEntries {
        EtcdEntries(pages: self.pages(prefix: prefix, at: revision))
    }
}
